package io.millrace.broker.control;

import io.millrace.broker.metadata.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Computes a partition's leader, ISR and eligible leader replicas (ELR) from the live nodes. A leader must have every
 * acknowledged record, so it comes from the ISR or, failing that, from the ELR: the replicas that left the ISR when it
 * was too small to acknowledge records (KIP-966).
 *
 * @param live the unfenced nodes
 * @param minIsr the effective {@code min.insync.replicas}, at most the number of replicas
 */
record LeaderElection(IntPredicate live, int minIsr) {

    /** Shrinks the ISR to the live nodes, and elects a leader if needed. Returns the same state if nothing changes. */
    PartitionState elect(PartitionState state) {
        List<Integer> complete = complete(state);
        List<Integer> isr =
                new ArrayList<>(state.isr().stream().filter(live::test).toList());
        int leader = state.leader();
        if (!isr.contains(leader)) {
            leader = firstLive(state, isr).or(() -> firstLive(state, complete)).orElse(PartitionState.NO_LEADER);
            if (isr.isEmpty() && leader != PartitionState.NO_LEADER) {
                isr.add(leader);
            }
        }
        return changed(state, leader, isr, computeElr(complete, isr));
    }

    /** Applies the ISR shrink or ISR expansion that the leader requested, and updates the ELR. */
    PartitionState shrinkOrExpandIsr(PartitionState state, List<Integer> isr) {
        return state.withIsr(isr, computeElr(complete(state), isr));
    }

    /** Like {@link #elect}, for a node that has lost records: it leaves the ISR, the ELR and the last known ELR. */
    PartitionState electAfterDataLoss(PartitionState state, int node) {
        boolean wasComplete = state.presumedComplete().contains(node);
        return elect(
                wasComplete
                        ? withoutIsrAndElr(state, node).withLastKnownElr(without(state.lastKnownElr(), node))
                        : state);
    }

    /** Like {@link #elect}, for a node that may have lost records undetected: it moves to the last known ELR. */
    PartitionState electAfterUncleanShutdown(PartitionState state, int node) {
        if (!complete(state).contains(node)) {
            return elect(state);
        }
        return elect(withoutIsrAndElr(state, node)
                .withLastKnownElr(Stream.concat(state.lastKnownElr().stream(), Stream.of(node))
                        .toList()));
    }

    private static PartitionState withoutIsrAndElr(PartitionState state, int node) {
        return state.withIsr(without(state.isr(), node), without(state.elr(), node));
    }

    private static PartitionState changed(PartitionState state, int leader, List<Integer> isr, List<Integer> elr) {
        if (leader != state.leader()) {
            return state.withLeader(leader, isr, elr);
        }
        return isr.equals(state.isr()) && elr.equals(state.elr()) ? state : state.withIsr(isr, elr);
    }

    /** The ELR is empty once the ISR reaches the minimum: records are then acknowledged that other replicas lack. */
    private List<Integer> computeElr(List<Integer> complete, List<Integer> isr) {
        return isr.size() >= minIsr
                ? List.of()
                : complete.stream().filter(node -> !isr.contains(node)).toList();
    }

    /** Returns the replicas that have every acknowledged record. */
    private static List<Integer> complete(PartitionState state) {
        return state.replicas().stream()
                .filter(node -> state.isr().contains(node) || state.elr().contains(node))
                .toList();
    }

    private Optional<Integer> firstLive(PartitionState state, List<Integer> candidates) {
        return state.replicas().stream()
                .filter(node -> candidates.contains(node) && live.test(node))
                .findFirst();
    }

    private static List<Integer> without(List<Integer> nodes, int node) {
        return nodes.stream().filter(other -> other != node).toList();
    }
}
