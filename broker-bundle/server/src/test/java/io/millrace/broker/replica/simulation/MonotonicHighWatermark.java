package io.millrace.broker.replica.simulation;

import java.util.Map;
import java.util.WeakHashMap;

/** A replica's high watermark never decreases within one leader epoch. {@link ClientHistory} checks it across nodes. */
final class MonotonicHighWatermark implements Invariant {

    private final Map<Object, Long> previous = new WeakHashMap<>();

    @Override
    public void check(SimulatedCluster cluster, int partition) {
        for (Machine machine : cluster.machines) {
            Replica replica = machine.process == null ? null : machine.model().replicas[partition];
            if (replica != null && replica.asLeader() != null) {
                check(
                        machine,
                        partition,
                        replica.asLeader(),
                        replica.asLeader().state().highWatermark());
            } else if (replica != null && replica.asFollower() != null) {
                check(
                        machine,
                        partition,
                        replica.asFollower(),
                        replica.asFollower().readable().orElse(0));
            }
        }
    }

    private void check(Machine machine, int partition, Object role, long current) {
        Long last = previous.put(role, current);
        if (last != null && current < last) {
            throw new Violation(machine + ", partition " + partition + ": the high watermark goes back from " + last
                    + " to " + current);
        }
    }
}
