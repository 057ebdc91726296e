package io.millrace.broker.replica.simulation;

import java.util.Map;
import java.util.WeakHashMap;

/** All replicas have the same records up to their high watermarks. */
final class ReplicasEqual implements Invariant {

    /** How far a leader's or follower's log was compared. A follower truncates before its high watermark advances. */
    private final Map<Object, Long> compared = new WeakHashMap<>();

    @Override
    public void check(SimulatedCluster cluster, int partition) {
        for (Machine machine : cluster.machines) {
            if (machine.process != null) {
                Replica replica = machine.model().replicas[partition];
                if (replica.asLeader() != null) {
                    compare(
                            cluster,
                            replica,
                            replica.asLeader(),
                            replica.asLeader().state().leaderEpoch(),
                            replica.asLeader().state().highWatermark());
                } else if (replica.asFollower() != null) {
                    compare(
                            cluster,
                            replica,
                            replica.asFollower(),
                            replica.asFollower().leaderEpoch(),
                            replica.asFollower().readable().orElse(0));
                }
            }
        }
        // This follows all comparisons: a record that is committed now was not yet when it replaced a lost one.
        for (Machine machine : cluster.machines) {
            SimulatedLeader leading = machine.process == null
                    ? null
                    : machine.model().replicas[partition].asLeader();
            // The last records of a leader that has handed over are compared only when its successor exposes them.
            if (leading != null
                    && !cluster.quorum.wasHandedOver(partition, leading.state().leaderEpoch())) {
                cluster.history(partition).committed(leading.state().committed());
            }
        }
    }

    private void compare(SimulatedCluster cluster, Replica replica, Object role, int leaderEpoch, long highWatermark) {
        boolean isNewest = leaderEpoch == cluster.state(replica.partition).leaderEpoch();
        long from = compared.getOrDefault(role, 0L);
        for (long offset = from; offset < highWatermark; offset++) {
            cluster.history(replica.partition)
                    .visible(offset, replica.log.record(offset), isNewest, replica.process.machine.toString());
        }
        if (highWatermark > from) {
            compared.put(role, highWatermark);
        }
    }
}
