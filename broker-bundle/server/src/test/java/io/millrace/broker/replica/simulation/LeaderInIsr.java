package io.millrace.broker.replica.simulation;

import io.millrace.broker.metadata.PartitionState;

/** In the latest metadata, the leader is in the ISR, and all ISR members are live replicas. */
final class LeaderInIsr implements Invariant {

    @Override
    public void check(SimulatedCluster cluster, int partition) {
        PartitionState state = cluster.state(partition);
        if (state != null
                && (state.hasLeader() != state.isr().contains(state.leader())
                        || !state.replicas().containsAll(state.isr())
                        || !state.isr().stream()
                                .allMatch(cluster.quorum.latest().nodes()::isLive))) {
            throw new Violation("partition " + partition + ": " + state + ", live nodes: "
                    + cluster.quorum.latest().nodes().live());
        }
    }
}
