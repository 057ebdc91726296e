package io.millrace.broker.replica.simulation;

import java.util.Map;
import java.util.WeakHashMap;

/** A replica's high watermark never decreases within one leader epoch. {@link Told} checks it across nodes. */
final class HighWatermarkRises implements Invariant {

    private final Map<Object, Long> before = new WeakHashMap<>();

    @Override
    public void check(SimulatedCluster cluster, int partition) {
        for (Machine machine : cluster.machines) {
            Replica replica = machine.process == null ? null : machine.process.replicas[partition];
            if (replica != null && replica.leading() != null) {
                check(machine, partition, replica.leading(), replica.leading().state().highWatermark());
            } else if (replica != null && replica.following() != null) {
                check(machine, partition, replica.following(), replica.following().readable().orElse(0));
            }
        }
    }

    private void check(Machine machine, int partition, Object role, long now) {
        Long last = before.put(role, now);
        if (last != null && now < last) {
            throw new Violation(machine + ", partition " + partition + ": the high watermark goes back from " + last + " to " + now);
        }
    }
}
