package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gives partitions back to the nodes that are to lead them, so that the work is spread again after nodes were away. */
public final class PreferredLeaders {

    private PreferredLeaders() {
    }

    /** @return the state in which the preferred node leads; empty if it does, or cannot */
    public static Optional<PartitionState> elected(ClusterImage image, PartitionState state) {
        int preferred = state.replicas().getFirst();
        boolean can = state.hasLeader() && state.leader() != preferred && state.isr().contains(preferred) && image.isLive(preferred);
        return can ? Optional.of(state.ledBy(preferred, state.isr(), state.elr())) : Optional.empty();
    }

    /** All at once. */
    public static List<MetadataRecord> next(ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                int partition = index;
                elected(image, image.partition(topic, index)).ifPresent(state -> records.add(new MetadataRecord.PartitionSet(topic.id(), partition, state)));
            }
        }
        return records;
    }
}
