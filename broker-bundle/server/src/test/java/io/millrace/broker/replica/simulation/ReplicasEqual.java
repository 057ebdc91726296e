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
                Replica replica = machine.process.replicas[partition];
                if (replica.leading() != null) {
                    compare(cluster, replica, replica.leading(), replica.leading().state().leaderEpoch(), replica.leading().state().highWatermark());
                } else if (replica.following() != null) {
                    compare(cluster, replica, replica.following(), replica.following().leaderEpoch(), replica.following().readable().orElse(0));
                }
            }
        }
        // This follows all comparisons: a record that is committed now was not yet when it replaced a lost one.
        for (Machine machine : cluster.machines) {
            Leading leading = machine.process == null ? null : machine.process.replicas[partition].leading();
            // The last records of a leader that has handed over are compared only when its successor exposes them.
            if (leading != null && !cluster.quorum.wasHandedOver(partition, leading.state().leaderEpoch())) {
                cluster.told(partition).committed(leading.state().committed());
            }
        }
    }

    private void compare(SimulatedCluster cluster, Replica replica, Object role, int leaderEpoch, long highWatermark) {
        boolean isNewest = leaderEpoch == cluster.state(replica.partition).leaderEpoch();
        long from = compared.getOrDefault(role, 0L);
        for (long offset = from; offset < highWatermark; offset++) {
            cluster.told(replica.partition).visible(offset, replica.log.record(offset), isNewest, replica.process.machine.toString());
        }
        if (highWatermark > from) {
            compared.put(role, highWatermark);
        }
    }
}
