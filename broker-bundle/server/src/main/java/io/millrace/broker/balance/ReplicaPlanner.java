package io.millrace.broker.balance;

import io.millrace.broker.balance.Layout.Node;
import io.millrace.broker.balance.Layout.Partition;
import io.millrace.broker.metadata.ReplicaMove.Reason;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Plans replica moves. The goals are, in this order: the spread of each partition over racks, equal replica counts, and
 * equal disk usage. Each step improves one goal and worsens no earlier one, so the steps end and never form a cycle.
 *
 * <p>If the best node for a replica is saturated with moves, the replica waits for a later round. On the second best
 * node it would have to move again.
 */
final class ReplicaPlanner {

    /** Smaller differences come and go as retention deletes segments. */
    static final long MIN_DISK_GAP_BYTES = 4L << 30;

    /** The number of partitions that are compared for one move. */
    private static final int SAMPLE_SIZE = 64;

    /** A prime above any list size, so that stepping by it visits each element once, in a scattered order. */
    private static final long STRIDE = 2_654_435_761L;

    private static final Comparator<Node> BY_LOAD = Comparator.<Node>comparingInt(node -> node.replicas)
            .thenComparing(Node::isSaturated)
            .thenComparingLong(node -> node.bytes)
            .thenComparingInt(node -> node.id);

    private final Layout layout;

    ReplicaPlanner(Layout layout) {
        this.layout = layout;
    }

    /** Moves all replicas off a node, including pinned ones. A reassignment to that node gets another target. */
    void evacuate(Node node, Reason reason) {
        for (Partition partition : node.partitions) {
            if (partition.isIdle || partition.addedByOthers.contains(node.id)) {
                bestTarget(partition, node)
                        .filter(target -> !target.isSaturated())
                        .ifPresent(target -> layout.move(partition, node, target, reason));
            }
        }
    }

    private Optional<Node> bestTarget(Partition partition, Node leaving) {
        return layout.targets.stream()
                .filter(partition::fitsOn)
                .min(Comparator.<Node>comparingInt(node -> partition.inRack(node.rack, leaving))
                        .thenComparing(BY_LOAD));
    }

    /** @return whether no partition needed a move */
    boolean spreadOverRacks() {
        int racks = (int)
                layout.targets.stream().mapToInt(node -> node.rack).distinct().count();
        boolean isSpread = true;
        for (Partition partition : layout.partitions) {
            Node crowded = partition.isMovable && racks > 1 ? mostCrowded(partition) : null;
            Node target =
                    crowded == null ? null : bestTarget(partition, crowded).orElse(null);
            if (target != null && partition.inRack(target.rack, crowded) < partition.inRack(crowded.rack, crowded)) {
                isSpread = false;
                if (!target.isSaturated()) {
                    layout.move(partition, crowded, target, Reason.RACK_SPREAD);
                }
            }
        }
        return isSpread;
    }

    /** Returns the most loaded replica in the rack that has the most replicas; null if no rack has two. */
    private static Node mostCrowded(Partition partition) {
        Node worst = null;
        int most = 0;
        for (Node node : partition.replicas) {
            int others = partition.inRack(node.rack, node);
            if (others > most || others == most && worst != null && node.replicas > worst.replicas) {
                worst = node;
                most = others;
            }
        }
        return worst;
    }

    /** @return whether no node needed a move */
    boolean equalizeCounts() {
        // Pairs of nodes between which nothing can move, as when racks differ in size. Searching them takes longest.
        BitSet exhausted = new BitSet();
        boolean isEqual = true;
        for (Move move = nextByCount(exhausted); move != null; move = nextByCount(exhausted)) {
            isEqual = false;
            if (move.to.isSaturated()) {
                break;
            }
            layout.move(move.partition, move.from, move.to, Reason.REPLICA_COUNT);
        }
        return isEqual;
    }

    private record Move(Partition partition, Node from, Node to) {}

    private Move nextByCount(BitSet exhausted) {
        List<Node> byLoad = layout.targets.stream().sorted(BY_LOAD).toList();
        for (Node to : byLoad) {
            for (Node from : byLoad.reversed()) {
                if (from.replicas - to.replicas < 2) {
                    break;
                }
                int pair = from.position * layout.nodes.size() + to.position;
                Partition partition = exhausted.get(pair) ? null : choose(from, to);
                if (partition != null) {
                    return new Move(partition, from, to);
                }
                exhausted.set(pair);
            }
        }
        return null;
    }

    /**
     * Prefers a topic of which the source has more replicas, because a topic's partitions tend to have the same
     * traffic. Then prefers the size that closes the gap in bytes along with the gap in replicas.
     */
    private Partition choose(Node from, Node to) {
        long idealBytes = (from.bytes - to.bytes) / (from.replicas - to.replicas);
        int size = from.partitions.size();
        Partition best = null;
        int bestSurplus = 0;
        int sampled = 0;
        for (int i = 0; i < size && sampled < SAMPLE_SIZE; i++) {
            Partition partition = from.partitions.get((int) (((long) to.replicas * SAMPLE_SIZE + i) * STRIDE % size));
            if (canMove(partition, from, to)) {
                sampled++;
                int[] ofTopic = layout.topicReplicas(partition);
                int surplus = Math.min(ofTopic[from.position] - ofTopic[to.position], 1);
                if (best == null
                        || surplus > bestSurplus
                        || surplus == bestSurplus
                                && Math.abs(partition.bytes - idealBytes) < Math.abs(best.bytes - idealBytes)) {
                    best = partition;
                    bestSurplus = surplus;
                }
            }
        }
        return best;
    }

    private static boolean canMove(Partition partition, Node from, Node to) {
        return partition.isMovable
                && partition.fitsOn(to)
                && partition.inRack(to.rack, from) <= partition.inRack(from.rack, from);
    }

    /** Swaps large replicas for small ones between nodes whose usage differs by a fifth of the mean or more. */
    void equalizeDisks() {
        long mean = layout.targets.stream().mapToLong(node -> node.bytes).sum() / Math.max(1, layout.targets.size());
        long tolerated = Math.max(MIN_DISK_GAP_BYTES, mean / 5);
        List<Node> byBytes = layout.targets.stream()
                .sorted(Comparator.<Node>comparingLong(node -> node.bytes).thenComparingInt(node -> node.id))
                .toList();
        // One swap per node and round: sizes change while large replicas move.
        for (Node full : byBytes.reversed()) {
            for (Node empty : byBytes) {
                if (full.incoming == 0 && empty.incoming == 0 && full.bytes - empty.bytes > tolerated) {
                    swap(full, empty);
                }
            }
        }
    }

    private void swap(Node full, Node empty) {
        long gap = full.bytes - empty.bytes;
        Optional<Partition> smallest = empty.partitions.stream()
                .filter(partition -> canMove(partition, empty, full))
                .min(Comparator.comparingLong(partition -> partition.bytes));
        smallest.ifPresent(small -> full.partitions.stream()
                .filter(partition -> canMove(partition, full, empty))
                .min(Comparator.comparingLong(partition -> Math.abs(gap - 2 * (partition.bytes - small.bytes))))
                // A swap that hardly narrows the gap is not worth its copies, and a little growth would reverse it.
                .filter(large -> Math.abs(gap - 2 * (large.bytes - small.bytes)) <= gap - gap / 50)
                .filter(large -> large.bytes - small.bytes <= gap - gap / 4)
                .ifPresent(large -> {
                    layout.move(large, full, empty, Reason.DISK_USAGE);
                    layout.move(small, empty, full, Reason.DISK_USAGE);
                }));
    }
}
