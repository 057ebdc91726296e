package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Partition reassignment (KIP-455). The partition first has both the old and the new replicas; the old ones are removed
 * once the new ones are in the ISR. No record has fewer copies during the move than before it.
 */
public final class Reassignment {

    private Reassignment() {}

    /**
     * Starts a reassignment, after cancelling any that is in progress.
     *
     * @param target the new replicas, preferred leader first
     */
    public static PartitionState begin(ClusterImage image, TopicImage topic, int index, List<Integer> target) {
        PartitionState state = image.partition(topic, index);
        return begin(state, cancelled(image, topic, index).replicas(), target);
    }

    /** @param current the replicas that stay at least until the new ones are in sync */
    static PartitionState begin(PartitionState state, List<Integer> current, List<Integer> target) {
        List<Integer> adding =
                target.stream().filter(node -> !current.contains(node)).toList();
        List<Integer> removing =
                current.stream().filter(node -> !target.contains(node)).toList();
        List<Integer> all = Stream.concat(target.stream(), removing.stream()).toList();
        return state.withReplicas(all, adding, removing);
    }

    public static boolean isInProgress(PartitionState state) {
        return !state.adding().isEmpty() || !state.removing().isEmpty();
    }

    /** Returns the replication factor that the partition will have once any reassignment completes. */
    public static int targetFactor(PartitionState state) {
        return state.replicas().size() - state.removing().size();
    }

    /**
     * Returns the partition to its original replicas. New replicas that lead, or hold records that too few original
     * ones have, become removing replicas: they stay until the original ones have caught up.
     */
    public static PartitionState cancelled(ClusterImage image, TopicImage topic, int index) {
        PartitionState state = image.partition(topic, index);
        List<Integer> original = state.replicas().stream()
                .filter(node -> !state.adding().contains(node))
                .toList();
        List<Integer> complete = state.presumedComplete();
        boolean needed = state.adding().contains(state.leader())
                || original.stream()
                                .filter(node -> state.isr().contains(node)
                                        || state.elr().contains(node))
                                .count()
                        < Replication.minIsr(image, topic, original.size());
        // If no replica is known to be complete, any of them may have the longest log.
        List<Integer> retained = state.replicas().stream()
                .filter(node -> original.contains(node) || needed && (complete.isEmpty() || complete.contains(node)))
                .toList();
        return begin(state, retained, original);
    }

    /** Returns the records that complete the reassignments whose new replicas are in the ISR. */
    public static List<MetadataRecord> completed(ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = image.partition(topic, index);
                if (isInProgress(state) && state.isr().containsAll(state.adding()) && state.hasLeader()) {
                    complete(image, topic, state).ifPresent(addRecord(records, topic, index));
                }
            }
        }
        return records;
    }

    private static Consumer<PartitionState> addRecord(List<MetadataRecord> records, TopicImage topic, int index) {
        return state -> records.add(new MetadataRecord.PartitionSet(topic.id(), index, state));
    }

    private static Optional<PartitionState> complete(ClusterImage image, TopicImage topic, PartitionState state) {
        List<Integer> retained = state.replicas().stream()
                .filter(node -> !state.removing().contains(node))
                .toList();
        List<Integer> isr = state.isr().stream().filter(retained::contains).toList();
        if (isr.size() < Replication.minIsr(image, topic, retained.size())) {
            return Optional.empty();
        }
        boolean keepsLeader = retained.contains(state.leader());
        int leader = keepsLeader
                ? state.leader()
                : retained.stream()
                        .filter(isr::contains)
                        .filter(image::isLive)
                        .findFirst()
                        .orElse(PartitionState.NO_LEADER);
        PartitionState done = state.withReplicas(retained, List.of(), List.of());
        return leader == PartitionState.NO_LEADER
                ? Optional.empty()
                : Optional.of(keepsLeader ? done : done.withLeader(leader, done.isr(), done.elr()));
    }
}
