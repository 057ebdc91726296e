package io.millrace.broker.metadata;

import java.util.List;

/**
 * Who has a partition, and who leads it. Only the controller replaces it, as a whole. Immutable.
 *
 * @param replicas       nodes that have the partition or are to have it, the preferred leader first
 * @param adding         those of them that a reassignment brings
 * @param removing       those of them that go when it is done
 * @param isr            in sync: each has every acknowledged record on stable storage
 * @param elr            left the ISR when it was too small to acknowledge anything, so that they still have every acknowledged record (KIP-966)
 * @param lastKnownElr   were in the ISR or ELR before an unclean shutdown: they should have every acknowledged record, but cannot prove it (KIP-966)
 * @param leader         {@link #NO_LEADER} if none of those that have all is there
 * @param leaderEpoch    rises with every leader
 * @param partitionEpoch rises with every change
 */
public record PartitionState(List<Integer> replicas, List<Integer> adding, List<Integer> removing, List<Integer> isr, List<Integer> elr,
        List<Integer> lastKnownElr, int leader, int leaderEpoch, int partitionEpoch) {

    public static final int NO_LEADER = -1;

    public PartitionState {
        replicas = List.copyOf(replicas);
        adding = List.copyOf(adding);
        removing = List.copyOf(removing);
        isr = List.copyOf(isr);
        elr = List.copyOf(elr);
        lastKnownElr = List.copyOf(lastKnownElr);
    }

    /** Without a last known ELR. */
    public PartitionState(List<Integer> replicas, List<Integer> adding, List<Integer> removing, List<Integer> isr, List<Integer> elr, int leader,
            int leaderEpoch, int partitionEpoch) {
        this(replicas, adding, removing, isr, elr, List.of(), leader, leaderEpoch, partitionEpoch);
    }

    /** A new partition: all its replicas are in sync, and the first one leads. */
    public static PartitionState created(List<Integer> replicas) {
        return created(replicas, replicas);
    }

    /** As {@link #created(List)}, when some are not there; the others, at least one, are in sync. */
    public static PartitionState created(List<Integer> replicas, List<Integer> live) {
        return new PartitionState(replicas, List.of(), List.of(), live, List.of(), live.getFirst(), 0, 0);
    }

    /** The only replica there is. */
    static PartitionState alone(int node, int leaderEpoch) {
        List<Integer> only = List.of(node);
        return new PartitionState(only, List.of(), List.of(), only, List.of(), node, leaderEpoch, leaderEpoch);
    }

    public boolean hasLeader() {
        return leader != NO_LEADER;
    }

    /** Another leader, or the same one anew, which fences whoever knows the former epoch. */
    public PartitionState ledBy(int next, List<Integer> inSync, List<Integer> eligible) {
        return new PartitionState(replicas, adding, removing, inSync, eligible, lastKnownElrBeside(inSync), next, leaderEpoch + 1, partitionEpoch + 1);
    }

    /** The same leader with others in sync. */
    public PartitionState withIsr(List<Integer> inSync, List<Integer> eligible) {
        return new PartitionState(replicas, adding, removing, inSync, eligible, lastKnownElrBeside(inSync), leader, leaderEpoch, partitionEpoch + 1);
    }

    private List<Integer> lastKnownElrBeside(List<Integer> inSync) {
        return lastKnownElr.isEmpty() ? lastKnownElr : lastKnownElr.stream().filter(node -> !inSync.contains(node)).toList();
    }

    /** Amends a change, so the partition epoch stays. */
    public PartitionState withLastKnownElr(List<Integer> nodes) {
        return new PartitionState(replicas, adding, removing, isr, elr, nodes, leader, leaderEpoch, partitionEpoch);
    }

    /** Another assignment. Nodes that are not in it leave the ISR, the ELR and the last known ELR. */
    public PartitionState withReplicas(List<Integer> all, List<Integer> added, List<Integer> removed) {
        return new PartitionState(all, added, removed, among(isr, all), among(elr, all), among(lastKnownElr, all), leader, leaderEpoch, partitionEpoch + 1);
    }

    private static List<Integer> among(List<Integer> nodes, List<Integer> all) {
        return nodes.stream().filter(all::contains).toList();
    }

    /** The replicas that should have every acknowledged record: the ISR, the ELR and the last known ELR. */
    public List<Integer> presumedComplete() {
        return replicas.stream().filter(node -> isr.contains(node) || elr.contains(node) || lastKnownElr.contains(node)).toList();
    }

    /** How many replicas there are beside those that are still to come. */
    public int established() {
        return replicas.size() - (int) adding.stream().filter(node -> !isr.contains(node)).count();
    }

    /** As this one, while its leader cannot be reached. */
    public PartitionState withoutLeader() {
        return new PartitionState(replicas, adding, removing, isr, elr, lastKnownElr, NO_LEADER, leaderEpoch, partitionEpoch);
    }

    /** As this one, by a leader of that epoch. */
    public PartitionState withLeaderEpoch(int epoch) {
        return epoch == leaderEpoch ? this : new PartitionState(replicas, adding, removing, isr, elr, lastKnownElr, leader, epoch, partitionEpoch);
    }
}
