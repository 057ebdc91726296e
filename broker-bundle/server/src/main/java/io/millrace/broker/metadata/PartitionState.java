package io.millrace.broker.metadata;

import java.util.List;

/**
 * A partition's replicas, leader and ISR. Only the controller replaces it. Immutable.
 *
 * @param replicas the assigned nodes, preferred leader first
 * @param adding the replicas that a reassignment is adding
 * @param removing the replicas that are removed when the reassignment completes
 * @param isr the in-sync replicas: each has every acknowledged record on stable storage
 * @param elr the eligible leader replicas: they left the ISR when it was too small to acknowledge records, so they
 *     still have every acknowledged record (KIP-966)
 * @param lastKnownElr the replicas that were in the ISR or ELR before an unclean shutdown: they should have every
 *     acknowledged record, but cannot prove it (KIP-966)
 * @param leader the leader; {@link #NO_LEADER} if no replica with all acknowledged records is live
 * @param leaderEpoch increases with every leader change, and fences former leaders
 * @param partitionEpoch increases with every change
 */
public record PartitionState(
        List<Integer> replicas,
        List<Integer> adding,
        List<Integer> removing,
        List<Integer> isr,
        List<Integer> elr,
        List<Integer> lastKnownElr,
        int leader,
        int leaderEpoch,
        int partitionEpoch) {

    public static final int NO_LEADER = -1;

    public PartitionState {
        replicas = List.copyOf(replicas);
        adding = List.copyOf(adding);
        removing = List.copyOf(removing);
        isr = List.copyOf(isr);
        elr = List.copyOf(elr);
        lastKnownElr = List.copyOf(lastKnownElr);
    }

    /** Creates a state with an empty last known ELR. */
    public PartitionState(
            List<Integer> replicas,
            List<Integer> adding,
            List<Integer> removing,
            List<Integer> isr,
            List<Integer> elr,
            int leader,
            int leaderEpoch,
            int partitionEpoch) {
        this(replicas, adding, removing, isr, elr, List.of(), leader, leaderEpoch, partitionEpoch);
    }

    /** Returns the state of a new partition: all replicas are in the ISR, and the first is the leader. */
    public static PartitionState created(List<Integer> replicas) {
        return created(replicas, replicas);
    }

    /** Like {@link #created(List)}, with only the live replicas in the ISR. There must be at least one. */
    public static PartitionState created(List<Integer> replicas, List<Integer> live) {
        return new PartitionState(replicas, List.of(), List.of(), live, List.of(), live.getFirst(), 0, 0);
    }

    /** Returns the state of a partition on a standalone node. */
    static PartitionState standalone(int node, int leaderEpoch) {
        List<Integer> only = List.of(node);
        return new PartitionState(only, List.of(), List.of(), only, List.of(), node, leaderEpoch, leaderEpoch);
    }

    public boolean hasLeader() {
        return leader != NO_LEADER;
    }

    /**
     * Sets the leader, which may be the same node, and bumps the leader epoch. This is leader fencing: requests with
     * the former epoch are rejected from then on.
     */
    public PartitionState withLeader(int next, List<Integer> newIsr, List<Integer> newElr) {
        return new PartitionState(
                replicas,
                adding,
                removing,
                newIsr,
                newElr,
                lastKnownElrExcluding(newIsr),
                next,
                leaderEpoch + 1,
                partitionEpoch + 1);
    }

    /** Changes the ISR and ELR, and keeps the leader. */
    public PartitionState withIsr(List<Integer> newIsr, List<Integer> newElr) {
        return new PartitionState(
                replicas,
                adding,
                removing,
                newIsr,
                newElr,
                lastKnownElrExcluding(newIsr),
                leader,
                leaderEpoch,
                partitionEpoch + 1);
    }

    private List<Integer> lastKnownElrExcluding(List<Integer> newIsr) {
        return lastKnownElr.isEmpty()
                ? lastKnownElr
                : lastKnownElr.stream().filter(node -> !newIsr.contains(node)).toList();
    }

    /** Amends another change, so the partition epoch is not bumped. */
    public PartitionState withLastKnownElr(List<Integer> nodes) {
        return new PartitionState(replicas, adding, removing, isr, elr, nodes, leader, leaderEpoch, partitionEpoch);
    }

    /** Changes the assignment. Nodes that are not in it leave the ISR, the ELR and the last known ELR. */
    public PartitionState withReplicas(List<Integer> all, List<Integer> added, List<Integer> removed) {
        return new PartitionState(
                all,
                added,
                removed,
                intersect(isr, all),
                intersect(elr, all),
                intersect(lastKnownElr, all),
                leader,
                leaderEpoch,
                partitionEpoch + 1);
    }

    private static List<Integer> intersect(List<Integer> nodes, List<Integer> all) {
        return nodes.stream().filter(all::contains).toList();
    }

    /** Returns the replicas that should have every acknowledged record: the ISR, the ELR and the last known ELR. */
    public List<Integer> presumedComplete() {
        return replicas.stream()
                .filter(node -> isr.contains(node) || elr.contains(node) || lastKnownElr.contains(node))
                .toList();
    }

    /** Returns the number of replicas, excluding those being added that are not in the ISR yet. */
    public int establishedReplicaCount() {
        return replicas.size()
                - (int) adding.stream().filter(node -> !isr.contains(node)).count();
    }

    /** Returns this state without a leader, for when the leader is unreachable. */
    public PartitionState withoutLeader() {
        return new PartitionState(
                replicas, adding, removing, isr, elr, lastKnownElr, NO_LEADER, leaderEpoch, partitionEpoch);
    }

    /** Returns this state with another leader epoch. */
    public PartitionState withLeaderEpoch(int epoch) {
        return epoch == leaderEpoch
                ? this
                : new PartitionState(replicas, adding, removing, isr, elr, lastKnownElr, leader, epoch, partitionEpoch);
    }
}
