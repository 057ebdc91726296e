package io.millrace.broker.replica.simulation;

import io.millrace.broker.metadata.PartitionState;
import java.util.HashMap;
import java.util.Map;

/** Epochs never decrease, and every change bumps one. */
final class MonotonicEpochs implements Invariant {

    private final Map<Integer, PartitionState> previous = new HashMap<>();

    @Override
    public void check(SimulatedCluster cluster, int partition) {
        PartitionState state = cluster.state(partition);
        PartitionState last = state == null ? null : previous.put(partition, state);
        if (last != null
                && last != state
                && !last.equals(state)
                && (state.partitionEpoch() <= last.partitionEpoch()
                        || state.leaderEpoch() < last.leaderEpoch()
                        || state.leader() != last.leader() && state.leaderEpoch() == last.leaderEpoch())) {
            throw new Violation("partition " + partition + ": state " + last + " is followed by " + state);
        }
    }
}
