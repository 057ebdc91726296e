package io.millrace.broker.control;

import io.millrace.broker.metadata.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * Who leads a partition and who is in sync, by who is there. A leader has every acknowledged record: it comes from the ISR, or else from those that
 * left it when nothing was acknowledged any more (KIP-966).
 *
 * @param live   the nodes that have a lease
 * @param minIsr how many replicas acknowledge, at most as many as there are
 */
record Election(IntPredicate live, int minIsr) {

    /** @return the state itself if nothing is to change */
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

    /** With a member in sync or without: the leader knows, and said so. */
    PartitionState withIsr(PartitionState state, List<Integer> inSync) {
        return state.withIsr(inSync, eligible(complete(state), inSync));
    }

    /** As {@link #settled}, when that node does not have any more what it had. */
    PartitionState lost(PartitionState state, int node) {
        boolean had = state.presumedComplete().contains(node);
        return settled(had ? ineligible(state, node).withLastKnownElr(without(state.lastKnownElr(), node)) : state);
    }

    /** As {@link #settled}, when that node may have lost records without noticing it: it moves to the last known ELR. */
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

    /** Once enough are in sync records are acknowledged again, which the others lack. */
    private List<Integer> eligible(List<Integer> complete, List<Integer> inSync) {
        return inSync.size() >= minIsr ? List.of() : complete.stream().filter(node -> !inSync.contains(node)).toList();
    }

    /** Those that have every acknowledged record. */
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
