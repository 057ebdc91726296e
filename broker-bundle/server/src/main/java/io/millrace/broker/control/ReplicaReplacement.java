package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Placement;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;

/**
 * Restores the replication factor after a node was unregistered. Its id stays in the assignment, as in Kafka, so the
 * partition shows as under-replicated and keeps its minimum ISR, until another node can take the replica.
 */
public final class ReplicaReplacement {

    private static final int BATCH_SIZE = 200;

    private ReplicaReplacement() {}

    /** Returns the next batch of reassignments that replace replicas of unregistered nodes. */
    public static List<MetadataRecord> next(ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        Placement placement = null;
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions() && records.size() < BATCH_SIZE; index++) {
                PartitionState state = image.partition(topic, index);
                if (state.hasLeader() && hasVacancy(image, state)) {
                    placement = placement == null ? Placement.of(image) : placement;
                    PartitionState next = replaced(image, topic, index, placement);
                    if (!next.equals(state)) {
                        records.add(new MetadataRecord.PartitionSet(topic.id(), index, next));
                    }
                }
            }
        }
        return records;
    }

    private static boolean hasVacancy(ClusterImage image, PartitionState state) {
        for (int node : state.replicas()) {
            if (image.nodes().node(node).isEmpty() && !state.removing().contains(node)) {
                return true;
            }
        }
        return false;
    }

    private static PartitionState replaced(ClusterImage image, TopicImage topic, int index, Placement placement) {
        PartitionState state = image.partition(topic, index);
        List<Integer> assigned = state.replicas().stream()
                .filter(node -> !state.removing().contains(node))
                .toList();
        List<Integer> staying = assigned.stream()
                .filter(node -> image.nodes().node(node).isPresent())
                .toList();
        List<Integer> target = new ArrayList<>(
                placement.expand(staying.isEmpty() ? List.of(state.leader()) : staying, assigned.size()));
        if (target.size() == staying.size()) {
            return state;
        }
        // Unregistered replicas stay in the assignment until a node is available to replace them.
        assigned.stream()
                .filter(node -> !staying.contains(node))
                .limit(assigned.size() - target.size())
                .forEach(target::add);
        return Reassignment.begin(image, topic, index, target);
    }
}
