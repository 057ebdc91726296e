package io.millrace.broker.balance;

import io.millrace.broker.control.NodeRemoval;
import io.millrace.broker.control.PreferredLeaders;
import io.millrace.broker.control.Reassignment;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeMode;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.ReplicaMove;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides the next round of decommissioning, healing and balancing. It keeps no state: a round follows from the
 * metadata, so a new controller continues where the last one stopped.
 *
 * <p>Every move is a {@link Reassignment}, which drops the old replica only once the new one is in sync. The
 * replication factor never changes.
 */
public final class Balancer {

    private Balancer() {}

    /**
     * @param disks the usage of the nodes that have reported it
     * @return the records to commit atomically; none if there is nothing to do now
     */
    public static List<MetadataRecord> next(ClusterImage image, Conditions conditions, Map<Integer, DiskUsage> disks) {
        if (!MetadataVersion.isBalancing(image)) {
            return List.of();
        }
        List<MetadataRecord> records = new ArrayList<>();
        boolean isMoving = false;
        boolean hasCancelled = false;
        for (ReplicaMove move : ReplicaMove.all(image)) {
            PartitionState state =
                    move.state(image).filter(Reassignment::isInProgress).orElse(null);
            if (state == null) {
                records.add(move.ended());
            } else if (!state.adding().isEmpty() && isObsolete(image, conditions, move, state)) {
                TopicImage topic = image.topic(move.topic()).orElseThrow();
                records.add(new MetadataRecord.PartitionSet(
                        topic.id(), move.index(), Reassignment.cancelled(image, topic, move.index())));
                hasCancelled = true;
            } else {
                isMoving = true;
            }
        }
        if (hasCancelled) {
            return records;
        }
        Layout layout = new Layout(image, disks);
        for (NodeImage node : image.nodes().all()) {
            if (NodeMode.of(image, node.id()) == NodeMode.DECOMMISSIONING
                    && !layout.hosts.contains(node.id())
                    && !conditions.needed().contains(node.id())) {
                records.addAll(NodeRemoval.decommissioned(image, node));
                return records;
            }
        }
        evacuate(image, conditions, layout);
        BalancerMode mode = BalancerMode.of(image);
        if ((mode == BalancerMode.REQUESTED || mode == BalancerMode.AUTOMATIC && conditions.balancingDue())
                && Outages.againstBalancing(image, layout.hosts).isEmpty()) {
            balance(layout, isMoving, disks);
            if (mode == BalancerMode.REQUESTED && !isMoving && layout.changed.isEmpty()) {
                records.add(BalancerMode.AUTOMATIC.record());
            }
        }
        addChanges(image, layout, records);
        return records;
    }

    /** Returns whether the move cannot complete, or its reason has ceased. */
    private static boolean isObsolete(
            ClusterImage image, Conditions conditions, ReplicaMove move, PartitionState state) {
        if (state.adding().stream()
                .anyMatch(node ->
                        conditions.absent().contains(node) || NodeMode.of(image, node) == NodeMode.DECOMMISSIONING)) {
            return true;
        }
        return switch (move.reason()) {
            // An unregistered node's replica must be replaced in any case.
            case DECOMMISSION ->
                state.removing().stream()
                        .allMatch(node -> image.nodes().node(node).isPresent()
                                && NodeMode.of(image, node) != NodeMode.DECOMMISSIONING);
            case HEALING ->
                state.isr().containsAll(state.removing())
                        && state.removing().stream()
                                .noneMatch(node -> NodeMode.of(image, node) == NodeMode.DECOMMISSIONING);
            case RACK_SPREAD, REPLICA_COUNT, DISK_USAGE -> BalancerMode.of(image) == BalancerMode.PAUSED;
        };
    }

    private static void evacuate(ClusterImage image, Conditions conditions, Layout layout) {
        ReplicaPlanner planner = new ReplicaPlanner(layout);
        boolean mayHeal = Outages.againstHealing(image, layout.hosts).isEmpty();
        // Offline nodes come first, because their partitions lack a copy.
        for (boolean offline : List.of(true, false)) {
            for (NodeImage node : image.nodes().all()) {
                NodeMode mode = NodeMode.of(image, node.id());
                if (node.fenced() == offline && mode == NodeMode.DECOMMISSIONING) {
                    planner.evacuate(layout.node(node.id()), ReplicaMove.Reason.DECOMMISSION);
                } else if (offline
                        && node.fenced()
                        && mayHeal
                        && conditions.dead().contains(node.id())) {
                    planner.evacuate(layout.node(node.id()), ReplicaMove.Reason.HEALING);
                }
            }
        }
    }

    /** Plans for the first goal that is not met. Disk usage and leaders are judged only once all moves have ended. */
    static void balance(Layout layout, boolean isMoving, Map<Integer, DiskUsage> disks) {
        ReplicaPlanner planner = new ReplicaPlanner(layout);
        if (!planner.spreadOverRacks() || !planner.equalizeCounts() || isMoving) {
            return;
        }
        if (layout.targets.stream().allMatch(node -> disks.containsKey(node.id))) {
            planner.equalizeDisks();
        }
        if (layout.changed.isEmpty()) {
            LeaderPlanner.equalize(layout);
        }
    }

    private static void addChanges(ClusterImage image, Layout layout, List<MetadataRecord> records) {
        // Grouped by type, so that an image applies each group in one step.
        List<MetadataRecord> assignments = new ArrayList<>();
        for (Layout.Partition partition : layout.changed) {
            List<Integer> target =
                    Stream.of(partition.replicas).map(node -> node.id).toList();
            PartitionState next = Reassignment.begin(image, partition.topic, partition.index, target);
            if (partition.reason == null) {
                next = PreferredLeaders.elected(image, next).orElse(next);
            } else if (partition.isIdle) {
                records.add(new ReplicaMove(partition.topic.id(), partition.index, partition.reason).started());
            }
            assignments.add(new MetadataRecord.PartitionSet(partition.topic.id(), partition.index, next));
        }
        records.addAll(assignments);
    }
}
