package io.millrace.broker.balance;

import io.millrace.broker.control.Reassignment;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeMode;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.PinnedPartitions;
import io.millrace.broker.metadata.ReplicaMove;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The planners' mutable model of a cluster, for one round. It shows the assignment as it will be once all reassignments
 * have completed, so a later round never plans the same move again.
 */
final class Layout {

    /** The limit on the balancer's concurrent moves to one node. */
    static final int MAX_INCOMING = 32;

    static final class Node {
        final int id;
        /** The position in {@link Layout#nodes}. */
        final int position;
        /** Equal for the nodes of one rack. A node without a rack has a number of its own. */
        final int rack;
        /** The partitions that it had at the start of the round. */
        final List<Partition> partitions = new ArrayList<>();

        int replicas;
        int preferredLeaders;
        int incoming;
        long bytes;
        long availableBytes = Long.MAX_VALUE / 2;

        private Node(int id, int position, int rack) {
            this.id = id;
            this.position = position;
            this.rack = rack;
        }

        boolean isSaturated() {
            return incoming >= MAX_INCOMING;
        }
    }

    static final class Partition {
        final TopicImage topic;
        final int index;
        /** The preferred leader is first. */
        final Node[] replicas;

        long bytes;
        /** Whether it has a leader and is not being reassigned. */
        boolean isIdle;
        /** The new replicas of a reassignment that has a leader and that the balancer did not start. */
        List<Integer> addedByOthers = List.of();
        /** Whether balancing may change it: it is idle, fully in sync, not pinned, and unchanged in this round. */
        boolean isMovable;
        /** Why a replica moves in this round; null if none does. */
        ReplicaMove.Reason reason;

        private final List<Partition> siblings;

        private Partition(TopicImage topic, int index, Node[] replicas, List<Partition> siblings) {
            this.topic = topic;
            this.index = index;
            this.replicas = replicas;
            this.siblings = siblings;
        }

        int indexOf(Node node) {
            for (int i = 0; i < replicas.length; i++) {
                if (replicas[i] == node) {
                    return i;
                }
            }
            return -1;
        }

        /** Returns how many replicas other than {@code leaving} are in the rack. */
        int inRack(int rack, Node leaving) {
            int count = 0;
            for (Node replica : replicas) {
                count += replica != leaving && replica.rack == rack ? 1 : 0;
            }
            return count;
        }

        boolean fitsOn(Node node) {
            return bytes <= node.availableBytes && indexOf(node) < 0;
        }
    }

    /** The registered nodes by id, then any unregistered ones that are still assigned. */
    final List<Node> nodes = new ArrayList<>();
    /** The nodes that may receive replicas. */
    final List<Node> targets = new ArrayList<>();

    final List<Partition> partitions = new ArrayList<>();
    /** The partitions that this round has changed, in that order. */
    final List<Partition> changed = new ArrayList<>();
    /** The ids of the nodes that have replicas, including those that a reassignment is removing. */
    final Set<Integer> hosts = new HashSet<>();

    private final Map<Integer, Node> byId = new HashMap<>();
    private final Map<String, int[]> replicasByTopic = new HashMap<>();

    Layout(ClusterImage image, Map<Integer, DiskUsage> disks) {
        Map<String, Integer> racks = new HashMap<>();
        for (NodeImage registered : image.nodes().all()) {
            int rack = registered.rack() == null
                    ? nodes.size()
                    : racks.computeIfAbsent(registered.rack(), _ -> nodes.size());
            Node node = add(registered.id(), rack);
            if (disks.containsKey(node.id)) {
                node.availableBytes = disks.get(node.id).availableBytes();
            }
            if (!registered.fenced() && NodeMode.of(image, node.id) == NodeMode.ACTIVE) {
                targets.add(node);
            }
        }
        for (TopicImage topic : image.topics()) {
            addTopic(image, topic, disks);
        }
        for (ReplicaMove move : ReplicaMove.all(image)) {
            move.state(image).ifPresent(state -> state.adding().forEach(id -> node(id).incoming++));
        }
    }

    private Node add(int id, int rack) {
        Node node = new Node(id, nodes.size(), rack);
        nodes.add(node);
        byId.put(id, node);
        return node;
    }

    Node node(int id) {
        Node known = byId.get(id);
        return known != null ? known : add(id, nodes.size());
    }

    private void addTopic(ClusterImage image, TopicImage topic, Map<Integer, DiskUsage> disks) {
        BitSet pinned = PinnedPartitions.of(image, topic.id());
        List<Partition> siblings = new ArrayList<>(topic.partitions());
        for (int index = 0; index < topic.partitions(); index++) {
            PartitionState state = image.partition(topic, index);
            Partition partition = new Partition(topic, index, finalReplicas(state), siblings);
            TopicPartition name = new TopicPartition(topic.name(), index);
            partition.bytes = DiskUsage.logBytes(disks, state.leader(), name);
            partition.isIdle = state.hasLeader() && !Reassignment.isInProgress(state);
            if (state.hasLeader()
                    && !partition.isIdle
                    && ReplicaMove.of(image, topic.id(), index).isEmpty()) {
                partition.addedByOthers = state.adding();
            }
            partition.isMovable = partition.isIdle
                    && !pinned.get(index)
                    && state.isr().size() == state.replicas().size();
            for (Node node : partition.replicas) {
                node.partitions.add(partition);
                node.replicas++;
                node.bytes += partition.bytes;
            }
            partition.replicas[0].preferredLeaders++;
            for (int id : state.adding()) {
                node(id).availableBytes -= Math.max(0, partition.bytes - DiskUsage.logBytes(disks, id, name));
            }
            hosts.addAll(state.replicas());
            siblings.add(partition);
        }
        partitions.addAll(siblings);
    }

    private Node[] finalReplicas(PartitionState state) {
        Node[] replicas = new Node[Reassignment.targetFactor(state)];
        int count = 0;
        for (Integer id : state.replicas()) {
            if (!state.removing().contains(id)) {
                replicas[count++] = node(id);
            }
        }
        return replicas;
    }

    /** Returns how many replicas of the partition's topic each node has, by node position. */
    int[] topicReplicas(Partition partition) {
        return replicasByTopic.computeIfAbsent(partition.topic.name(), _ -> {
            int[] counts = new int[nodes.size()];
            for (Partition sibling : partition.siblings) {
                for (Node node : sibling.replicas) {
                    counts[node.position]++;
                }
            }
            return counts;
        });
    }

    /** Moves a replica. The new one takes the old one's place in the order of preference. */
    void move(Partition partition, Node from, Node to, ReplicaMove.Reason reason) {
        int[] ofTopic = topicReplicas(partition);
        ofTopic[from.position]--;
        ofTopic[to.position]++;
        int slot = partition.indexOf(from);
        partition.replicas[slot] = to;
        if (slot == 0) {
            from.preferredLeaders--;
            to.preferredLeaders++;
        }
        from.replicas--;
        from.bytes -= partition.bytes;
        to.replicas++;
        to.bytes += partition.bytes;
        to.availableBytes -= partition.bytes;
        to.incoming++;
        if (partition.reason == null) {
            partition.reason = reason;
            changed.add(partition);
        }
        partition.isMovable = false;
    }

    /** Makes one of the partition's replicas the preferred leader. */
    void prefer(Partition partition, Node leader) {
        Node former = partition.replicas[0];
        partition.replicas[partition.indexOf(leader)] = former;
        partition.replicas[0] = leader;
        former.preferredLeaders--;
        leader.preferredLeaders++;
        partition.isMovable = false;
        changed.add(partition);
    }
}
