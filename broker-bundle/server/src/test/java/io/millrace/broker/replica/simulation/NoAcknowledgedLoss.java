package io.millrace.broker.replica.simulation;

import io.millrace.broker.metadata.PartitionState;
import java.util.HashMap;
import java.util.Map;

/** Every replica in the ISR or the ELR has every acknowledged record on stable storage. */
final class NoAcknowledgedLoss implements Invariant {

    /**
     * How far a log was compared. That part needs no new comparison until the log loses records.
     *
     * @param truncations the log's truncation count at that time
     * @param seen how many of the acknowledged records it has
     */
    private record Compared(int truncations, int seen) {}

    private final Map<SimulatedLog, Compared> compared = new HashMap<>();

    @Override
    public void check(SimulatedCluster cluster, int partition) {
        PartitionState state = cluster.state(partition);
        ClientHistory history = cluster.history(partition);
        if (state == null || history.acknowledgedCount() == 0) {
            return;
        }
        for (Machine machine : cluster.machines) {
            boolean mayLead = state.isr().contains(machine.id) || state.elr().contains(machine.id);
            if (mayLead && !machine.hasUnreportedLoss) {
                check(machine, machine.model().logs[partition], history, partition);
            }
        }
    }

    private void check(Machine machine, SimulatedLog log, ClientHistory history, int partition) {
        if (log.hasHole()) {
            throw new Violation(
                    machine + " may lead partition " + partition + " and has a hole at offset " + log.corruptOffset());
        }
        Compared before = compared.get(log);
        int from = before != null && before.truncations == log.truncations() ? before.seen : 0;
        int count = history.acknowledgedCount();
        if (from == count && before != null && before.truncations == log.truncations()) {
            return;
        }
        for (int number = from; number < count; number++) {
            long offset = history.acknowledgedOffset(number);
            long record = history.acknowledged(offset);
            if (offset >= log.journaledEnd() || log.record(offset) != record) {
                throw new Violation(machine + " may lead partition " + partition + " but lacks record " + record
                        + ", acknowledged at offset " + offset + "; its log has " + log.journaledEnd() + " of "
                        + log.endOffset() + " on stable storage");
            }
        }
        compared.put(log, new Compared(log.truncations(), count));
    }
}
