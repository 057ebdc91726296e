package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataRecord.PartitionSet;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Rules that hold after every metadata change of a cluster, whichever node or request proposed it:
 *
 * <ol>
 *   <li>The leader epoch rises when a replica is removed. That replica deletes its log, so the progress that it
 *       reported must not count if it is added again.
 *   <li>The ELR and the last known ELR are empty when the ISR is large enough to acknowledge records, because their
 *       members will lack those (KIP-966). That size also changes with {@code min.insync.replicas} and with the
 *       number of replicas.
 * </ol>
 */
public final class PartitionInvariants {

    private record Partition(Uuid topic, int index) {}

    private PartitionInvariants() {}

    /** @return the records, followed by those that restore the rules; all of them must be committed atomically */
    public static List<MetadataRecord> enforce(ClusterImage before, List<MetadataRecord> records) {
        Set<Partition> affected = affected(before, records);
        if (affected.isEmpty()) {
            return records;
        }
        ClusterImage after = before.with(records);
        List<MetadataRecord> corrected = new ArrayList<>(records);
        for (Partition partition : affected) {
            after.topic(partition.topic()).ifPresent(topic -> {
                PartitionState proposed = after.partition(topic, partition.index());
                PartitionState previous = state(before, partition).orElseThrow();
                PartitionState next = enforce(
                        previous, proposed, Replication.minIsr(after, topic, proposed.establishedReplicaCount()));
                if (!next.equals(proposed)) {
                    corrected.add(new PartitionSet(topic.id(), partition.index(), next));
                }
            });
        }
        return corrected;
    }

    private static PartitionState enforce(PartitionState previous, PartitionState proposed, int minIsr) {
        PartitionState next = proposed;
        if (next.isr().size() >= minIsr && hasElr(next)) {
            next = next.withIsr(next.isr(), List.of()).withLastKnownElr(List.of());
        }
        if (!next.replicas().containsAll(previous.replicas()) && next.leaderEpoch() == previous.leaderEpoch()) {
            next = next.withLeader(next.leader(), next.isr(), next.elr());
        }
        return next;
    }

    private static boolean hasElr(PartitionState state) {
        return !state.elr().isEmpty() || !state.lastKnownElr().isEmpty();
    }

    /** Existing partitions for which the records may break a rule; a new one has no ELR and no former replicas. */
    private static Set<Partition> affected(ClusterImage before, List<MetadataRecord> records) {
        Set<Partition> affected = new LinkedHashSet<>();
        for (MetadataRecord record : records) {
            switch (record) {
                case PartitionSet set -> {
                    Partition partition = new Partition(set.topic(), set.index());
                    state(before, partition)
                            .filter(previous -> hasElr(set.state())
                                    || !set.state().replicas().containsAll(previous.replicas()))
                            .ifPresent(_ -> affected.add(partition));
                }
                case MetadataRecord.TopicConfigured configured ->
                    before.topic(configured.id()).ifPresent(topic -> addThoseWithElr(before, topic, affected));
                case MetadataRecord.ResourceConfigured _ ->
                    before.topics().forEach(topic -> addThoseWithElr(before, topic, affected));
                default -> {}
            }
        }
        return affected;
    }

    private static void addThoseWithElr(ClusterImage image, TopicImage topic, Set<Partition> partitions) {
        for (int index = 0; index < topic.partitions(); index++) {
            if (hasElr(image.partition(topic, index))) {
                partitions.add(new Partition(topic.id(), index));
            }
        }
    }

    private static Optional<PartitionState> state(ClusterImage image, Partition partition) {
        return image.topic(partition.topic())
                .filter(topic -> partition.index() < topic.partitions())
                .map(topic -> image.partition(topic, partition.index()));
    }
}
