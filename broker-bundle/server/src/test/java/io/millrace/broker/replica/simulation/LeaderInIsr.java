package io.millrace.broker.replica.simulation;

import io.millrace.broker.metadata.PartitionState;

/** By the newest metadata the leader is live and in sync, and all who are in sync are live replicas. */
final class LeaderInIsr implements Invariant {

    @Override
    public void check(SimulatedCluster cluster, int partition) {
        PartitionState state = cluster.state(partition);
        if (state != null && (state.hasLeader() != state.isr().contains(state.leader()) || !state.replicas().containsAll(state.isr())
                || !state.isr().stream().allMatch(cluster.quorum.newest().nodes()::isLive))) {
            throw new Violation("partition " + partition + ": " + state + ", live are " + cluster.quorum.newest().nodes().live());
        }
    }
}
