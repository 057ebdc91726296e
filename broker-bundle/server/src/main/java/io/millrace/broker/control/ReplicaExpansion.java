package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.PendingReplicationFactor;
import io.millrace.broker.metadata.PinnedPartitions;
import io.millrace.broker.metadata.Placement;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Adds replicas to topics that were created without a replication factor, up to the default for the cluster's size,
 * and to restored topics, up to their {@link PendingReplicationFactor}.
 * Works in batches, internal topics first.
 */
public final class ReplicaExpansion {

    private static final int BATCH_SIZE = 200;

    private ReplicaExpansion() {}

    /** Returns the next batch of reassignments. The new replicas join the ISR once they have caught up. */
    public static List<MetadataRecord> next(ClusterImage image) {
        int factor = Replication.defaultFactor(Placement.liveNodes(image).size());
        List<MetadataRecord> records = new ArrayList<>();
        if (factor == 1) {
            return records;
        }
        Placement placement = Placement.of(image);
        expand(image, placement, factor, true, records);
        expand(image, placement, factor, false, records);
        return records;
    }

    private static void expand(
            ClusterImage image,
            Placement placement,
            int defaultFactor,
            boolean internal,
            List<MetadataRecord> records) {
        int nodes = Placement.liveNodes(image).size();
        for (TopicImage topic : image.topics()) {
            OptionalInt pending = PendingReplicationFactor.of(image, topic.id());
            if (topic.isInternal() != internal || (!image.followsNodes(topic) && pending.isEmpty())) {
                continue;
            }
            int factor = pending.isPresent() ? Math.min(pending.getAsInt(), nodes) : defaultFactor;
            // An operator's reassignment since the restore takes precedence.
            BitSet pinned = pending.isPresent() ? PinnedPartitions.of(image, topic.id()) : new BitSet();
            if (pending.isPresent()
                    && IntStream.range(0, topic.partitions())
                            .allMatch(index -> pinned.get(index)
                                    || image.partition(topic, index).establishedReplicaCount() >= pending.getAsInt())) {
                records.add(PendingReplicationFactor.reached(topic.id()));
                continue;
            }
            for (int index = 0; index < topic.partitions() && records.size() < BATCH_SIZE; index++) {
                PartitionState state = image.partition(topic, index);
                if (state.replicas().size() < factor
                        && !pinned.get(index)
                        && !Reassignment.isInProgress(state)
                        && state.hasLeader()) {
                    records.add(new MetadataRecord.PartitionSet(
                            topic.id(),
                            index,
                            Reassignment.begin(state, state.replicas(), placement.expand(state.replicas(), factor))));
                }
            }
        }
    }
}
