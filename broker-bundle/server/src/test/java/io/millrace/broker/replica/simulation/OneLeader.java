package io.millrace.broker.replica.simulation;

import java.util.HashMap;
import java.util.Map;

/** A leader epoch only ever has one leader, and only one node at a time serves a partition's clients. */
final class OneLeader implements Invariant {

    private final Map<Integer, Map<Integer, NodeProcess>> byEpoch = new HashMap<>();

    @Override
    public void check(SimulatedCluster cluster, int partition) {
        NodeProcess serving = null;
        for (Machine machine : cluster.machines) {
            SimulatedLeader leading = machine.process == null
                    ? null
                    : machine.model().replicas[partition].asLeader();
            if (leading == null) {
                continue;
            }
            int epoch = leading.state().leaderEpoch();
            NodeProcess before =
                    byEpoch.computeIfAbsent(partition, _ -> new HashMap<>()).putIfAbsent(epoch, machine.process);
            if (before != null && before != machine.process) {
                throw new Violation("partition " + partition + ": " + machine + " leads in epoch " + epoch
                        + ", in which " + before.machine + " has led");
            }
            if (leading.serves() && !machine.isPaused() && !cluster.quorum.wasHandedOver(partition, epoch)) {
                if (serving != null) {
                    throw new Violation(
                            "partition " + partition + ": both " + serving.machine + " and " + machine + " serve it");
                }
                serving = machine.process;
            }
        }
    }
}
