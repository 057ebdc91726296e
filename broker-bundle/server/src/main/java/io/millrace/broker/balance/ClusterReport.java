package io.millrace.broker.balance;

import io.millrace.broker.control.Reassignment;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeMode;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.PinnedPartitions;
import io.millrace.broker.metadata.ReplicaMove;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Describes the nodes and the replica moves. Any node can make the report, because it needs no controller state. */
public final class ClusterReport {

    /**
     * @param transferableLeaders how many of its leaderships another node can still take over, if it is draining
     * @param bytes the size of its logs; -1 if it has not reported them, as is {@code freeBytes}
     * @param detail what happens to the node next, or what that waits for; empty if nothing
     */
    public record NodeStatus(
            int id,
            boolean live,
            NodeMode mode,
            int replicas,
            int leaders,
            int transferableLeaders,
            long bytes,
            long freeBytes,
            String detail) {}

    /**
     * @param reason empty if the balancer did not start the reassignment
     * @param bytes the size of the leader's log
     * @param copiedBytes the size of the shortest new replica
     */
    public record MoveStatus(
            TopicPartition partition,
            List<Integer> from,
            List<Integer> to,
            Optional<ReplicaMove.Reason> reason,
            long bytes,
            long copiedBytes) {}

    public enum State {
        BALANCED,
        /** Moves are needed, but automatic balancing is disabled or its delay has not passed. */
        UNBALANCED,
        MOVING,
        WAITING,
        PAUSED
    }

    public record Summary(State state, String detail) {}

    private final ClusterImage image;
    private final Map<Integer, DiskUsage> disks;
    private final Layout layout;
    private final Map<Integer, Integer> replicas = new HashMap<>();
    private final Map<Integer, Integer> leaders = new HashMap<>();
    private final Map<Integer, Integer> transferable = new HashMap<>();
    private final List<MoveStatus> moves = new ArrayList<>();
    private int pinned;

    /** @param disks the usage of the nodes that have reported it */
    public ClusterReport(ClusterImage image, Map<Integer, DiskUsage> disks) {
        this.image = image;
        this.disks = disks;
        this.layout = new Layout(image, disks);
        Set<Integer> draining = NodeMode.draining(image);
        for (TopicImage topic : image.topics()) {
            pinned += PinnedPartitions.of(image, topic.id()).cardinality();
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = image.partition(topic, index);
                state.replicas().forEach(node -> replicas.merge(node, 1, Integer::sum));
                leaders.merge(state.leader(), 1, Integer::sum);
                if (draining.contains(state.leader()) && !draining.containsAll(state.isr())) {
                    transferable.merge(state.leader(), 1, Integer::sum);
                }
                if (Reassignment.isInProgress(state)) {
                    moves.add(move(topic, index, state));
                }
            }
        }
    }

    private MoveStatus move(TopicImage topic, int index, PartitionState state) {
        TopicPartition partition = new TopicPartition(topic.name(), index);
        long bytes = DiskUsage.logBytes(disks, state.leader(), partition);
        long copied = state.adding().stream()
                .mapToLong(node -> DiskUsage.logBytes(disks, node, partition))
                .reduce(bytes, Math::min);
        return new MoveStatus(
                partition,
                state.removing(),
                state.adding(),
                ReplicaMove.of(image, topic.id(), index).map(ReplicaMove::reason),
                bytes,
                copied);
    }

    public List<MoveStatus> moves() {
        return moves;
    }

    public int pinnedPartitions() {
        return pinned;
    }

    public NodeStatus node(int id, boolean isVoter) {
        DiskUsage disk = disks.get(id);
        return new NodeStatus(
                id,
                image.isLive(id),
                NodeMode.of(image, id),
                replicas.getOrDefault(id, 0),
                leaders.getOrDefault(id, 0),
                transferable.getOrDefault(id, 0),
                disk == null ? -1 : disk.usedBytes(),
                disk == null ? -1 : disk.freeBytes(),
                image.nodes().node(id).map(node -> detail(node, isVoter)).orElse(""));
    }

    private String detail(NodeImage node, boolean isVoter) {
        int hosted = replicas.getOrDefault(node.id(), 0);
        int led = leaders.getOrDefault(node.id(), 0);
        return switch (NodeMode.of(image, node.id())) {
            case DECOMMISSIONING -> decommissionDetail(node.id(), hosted, isVoter);
            case MAINTENANCE -> {
                if (transferable.containsKey(node.id())) {
                    yield "transferring leadership";
                }
                yield led == 0 ? "" : "leads " + led + " partitions that no other node can lead";
            }
            case ACTIVE -> {
                if (!node.fenced()) {
                    yield "";
                }
                yield hosted == 0
                        ? "has no replicas; start it, or decommission it"
                        : Outages.againstHealing(image, layout.hosts)
                                .or(() -> layout.node(node.id()).partitions.stream()
                                        .filter(partition ->
                                                layout.targets.stream().noneMatch(partition::fitsOn))
                                        .findFirst()
                                        .map(partition -> "no other node can take " + partition.topic.name() + "-"
                                                + partition.index))
                                .map(reason -> "healing waits: " + reason)
                                .orElse("its replicas are rebuilt elsewhere after balancer.heal.after.ms");
            }
        };
    }

    private String decommissionDetail(int node, int hosted, boolean isVoter) {
        if (hosted > 0) {
            return hosted + " replicas left"
                    + ClusterOperations.obstacle(image, layout, node)
                            .map(reason -> "; waiting: " + reason)
                            .orElse("");
        }
        if (isVoter) {
            return "transferring its vote";
        }
        return NodeHistory.runsJobs(image, node) ? "moving its stream jobs" : "unregistering";
    }

    /** Returns the state of balancing. It plans a round to find out whether one is needed. */
    public Summary summary() {
        if (image.nodes().isEmpty()) {
            return new Summary(State.BALANCED, "");
        }
        if (!moves.isEmpty()) {
            return new Summary(State.MOVING, moves.size() + " partitions are moving");
        }
        if (!MetadataVersion.isBalancing(image)) {
            return new Summary(State.WAITING, "not all nodes are upgraded");
        }
        BalancerMode mode = BalancerMode.of(image);
        if (mode == BalancerMode.PAUSED) {
            return new Summary(State.PAUSED, "'millrace cluster rebalance' resumes balancing");
        }
        Optional<String> outage = Outages.againstBalancing(image, layout.hosts);
        if (outage.isPresent()) {
            return new Summary(State.WAITING, outage.get());
        }
        if (mode == BalancerMode.REQUESTED) {
            return new Summary(State.MOVING, "planning the next moves");
        }
        Layout planned = new Layout(image, disks);
        Balancer.balance(planned, false, disks);
        return planned.changed.isEmpty()
                ? new Summary(State.BALANCED, "")
                : new Summary(
                        State.UNBALANCED,
                        "balancing starts after balancer.delay.ms if balancer.enable is true, or with 'millrace"
                                + " cluster rebalance'");
    }
}
