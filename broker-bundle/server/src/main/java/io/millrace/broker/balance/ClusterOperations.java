package io.millrace.broker.balance;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeMode;
import io.millrace.broker.metadata.PinnedPartitions;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * Validates an operator's requests, and returns the records that start or end them. The {@link Balancer} does the work.
 * Repeating a request changes nothing.
 *
 * <p>All methods throw {@link BrokerIdNotRegisteredException} for an unknown node, and {@link InvalidRequestException}
 * with the reason for any other refusal.
 */
public final class ClusterOperations {

    private ClusterOperations() {}

    public static List<MetadataRecord> decommission(ClusterImage image, int node, Map<Integer, DiskUsage> disks) {
        if (mode(image, node) == NodeMode.DECOMMISSIONING) {
            return List.of();
        }
        MetadataRecord record = NodeMode.DECOMMISSIONING.record(node);
        ClusterImage after = image.with(record);
        obstacle(after, new Layout(after, disks), node).ifPresent(reason -> {
            throw new InvalidRequestException("cannot decommission node " + node + ": " + reason);
        });
        return List.of(record);
    }

    /** Returns why the replicas of a node that is being decommissioned cannot all move; empty if they can. */
    static Optional<String> obstacle(ClusterImage image, Layout layout, int id) {
        if (layout.targets.isEmpty()) {
            return Optional.of("no other node is active");
        }
        Layout.Node node = layout.node(id);
        for (Layout.Partition partition : node.partitions) {
            String name = partition.topic.name() + "-" + partition.index;
            long leaving = Stream.of(partition.replicas)
                    .filter(replica -> NodeMode.of(image, replica.id) == NodeMode.DECOMMISSIONING)
                    .count();
            long spare = layout.targets.stream()
                    .filter(target -> partition.indexOf(target) < 0)
                    .count();
            if (spare < leaving) {
                return Optional.of(name + " has " + partition.replicas.length
                        + " replicas, and no other active node is left to take this one; add or start a node first");
            }
            if (!image.partition(partition.topic, partition.index).hasLeader()) {
                return Optional.of(name + " has no leader to copy it from; see 'millrace status'");
            }
            if (layout.targets.stream().noneMatch(partition::fitsOn)) {
                return Optional.of("no other node has the disk space for " + name);
            }
        }
        // As a double, because the space of a node that has not reported it is nearly the largest long.
        double available = layout.targets.stream()
                .mapToDouble(target -> Math.max(0, target.availableBytes))
                .sum();
        return node.bytes > available
                ? Optional.of("its replicas have " + node.bytes + " bytes, but the other nodes have space for only "
                        + (long) available)
                : Optional.empty();
    }

    /** Replicas that have moved stay where they are, until balancing gives the node its share again. */
    public static List<MetadataRecord> cancelDecommission(ClusterImage image, int node) {
        return mode(image, node) == NodeMode.DECOMMISSIONING ? List.of(NodeMode.ACTIVE.record(node)) : List.of();
    }

    public static List<MetadataRecord> startMaintenance(ClusterImage image, int node) {
        NodeMode mode = mode(image, node);
        if (mode == NodeMode.DECOMMISSIONING) {
            throw new InvalidRequestException("node " + node + " is being decommissioned; cancel that first");
        }
        if (mode == NodeMode.MAINTENANCE) {
            return List.of();
        }
        if (image.nodes().live().stream()
                .noneMatch(other -> other != node && NodeMode.of(image, other) == NodeMode.ACTIVE)) {
            throw new InvalidRequestException("cannot put node " + node + " into maintenance: no other node is active");
        }
        return List.of(NodeMode.MAINTENANCE.record(node));
    }

    public static List<MetadataRecord> endMaintenance(ClusterImage image, int node) {
        return mode(image, node) == NodeMode.MAINTENANCE ? List.of(NodeMode.ACTIVE.record(node)) : List.of();
    }

    /** @param unpinned the topics whose explicit assignments are given up */
    public static List<MetadataRecord> rebalance(ClusterImage image, Collection<TopicImage> unpinned) {
        requireBalancer(image);
        Outages.againstBalancing(image, new Layout(image, Map.of()).hosts).ifPresent(reason -> {
            throw new InvalidRequestException("cannot rebalance while " + reason);
        });
        List<MetadataRecord> records = new ArrayList<>();
        unpinned.forEach(topic -> records.addAll(PinnedPartitions.unpin(image, topic.id())));
        records.add(BalancerMode.REQUESTED.record());
        return records;
    }

    /** Cancels the moves for balance, and starts none before the next {@link #rebalance}. */
    public static List<MetadataRecord> pauseBalancing(ClusterImage image) {
        requireBalancer(image);
        return List.of(BalancerMode.PAUSED.record());
    }

    private static NodeMode mode(ClusterImage image, int node) {
        requireBalancer(image);
        if (image.nodes().node(node).isEmpty()) {
            throw new BrokerIdNotRegisteredException("node " + node + " is not registered");
        }
        return NodeMode.of(image, node);
    }

    private static void requireBalancer(ClusterImage image) {
        if (image.nodes().isEmpty()) {
            throw new InvalidRequestException("this is a single node; add nodes with 'millrace start --join' first");
        }
        if (!MetadataVersion.isBalancing(image)) {
            throw new InvalidRequestException("this requires metadata version " + MetadataVersion.BALANCING_AND_GROUPS
                    + ", but the cluster is at " + image.nodes().metadataVersion() + "; upgrade all nodes first");
        }
    }
}
