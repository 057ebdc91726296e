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
record Election(IntPredicate live, int minIsr) {

    /** Shrinks the ISR to the live nodes, and elects a leader if needed. Returns the same state if nothing changes. */
    PartitionState settled(PartitionState state) {
        List<Integer> complete = complete(state);
        List<Integer> inSync = new ArrayList<>(state.isr().stream().filter(live::test).toList());
        int leader = state.leader();
        if (!inSync.contains(leader)) {
            leader = first(state, inSync).or(() -> first(state, complete)).orElse(PartitionState.NO_LEADER);
            if (inSync.isEmpty() && leader != PartitionState.NO_LEADER) {
                inSync.add(leader);
            }
        }
        return changed(state, leader, inSync, eligible(complete, inSync));
    }

    /** Applies the ISR shrink or ISR expansion that the leader requested, and updates the ELR. */
    PartitionState withIsr(PartitionState state, List<Integer> inSync) {
        return state.withIsr(inSync, eligible(complete(state), inSync));
    }

    /** Like {@link #elect}, for a node that has lost records: it leaves the ISR, the ELR and the last known ELR. */
    PartitionState lost(PartitionState state, int node) {
        boolean had = state.presumedComplete().contains(node);
        return settled(had ? ineligible(state, node).withLastKnownElr(without(state.lastKnownElr(), node)) : state);
    }

    /** Like {@link #elect}, for a node that may have lost records undetected: it moves to the last known ELR. */
    PartitionState unverified(PartitionState state, int node) {
        if (!complete(state).contains(node)) {
            return settled(state);
        }
        return settled(ineligible(state, node).withLastKnownElr(Stream.concat(state.lastKnownElr().stream(), Stream.of(node)).toList()));
    }

    private static PartitionState ineligible(PartitionState state, int node) {
        return state.withIsr(without(state.isr(), node), without(state.elr(), node));
    }

    private static PartitionState changed(PartitionState state, int leader, List<Integer> inSync, List<Integer> eligible) {
        if (leader != state.leader()) {
            return state.ledBy(leader, inSync, eligible);
        }
        return inSync.equals(state.isr()) && eligible.equals(state.elr()) ? state : state.withIsr(inSync, eligible);
    }

    /** The ELR is empty once the ISR reaches the minimum: records are then acknowledged that other replicas lack. */
    private List<Integer> eligible(List<Integer> complete, List<Integer> inSync) {
        return inSync.size() >= minIsr ? List.of() : complete.stream().filter(node -> !inSync.contains(node)).toList();
    }

    /** Returns the replicas that have every acknowledged record. */
    private static List<Integer> complete(PartitionState state) {
        return state.replicas().stream().filter(node -> state.isr().contains(node) || state.elr().contains(node)).toList();
    }

    private Optional<Integer> first(PartitionState state, List<Integer> among) {
        return state.replicas().stream().filter(node -> among.contains(node) && live.test(node)).findFirst();
    }

    private static List<Integer> without(List<Integer> nodes, int node) {
        return nodes.stream().filter(other -> other != node).toList();
    }
}
