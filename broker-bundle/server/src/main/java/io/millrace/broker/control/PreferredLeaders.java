package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Preferred leader election: moves leadership back to the preferred replicas, to rebalance after an outage. */
public final class PreferredLeaders {

    private PreferredLeaders() {}

    /** Returns the state with the preferred replica as leader; empty if it already is, or cannot be. */
    public static Optional<PartitionState> elected(ClusterImage image, PartitionState state) {
        int preferred = state.replicas().getFirst();
        boolean isEligible = state.hasLeader()
                && state.leader() != preferred
                && state.isr().contains(preferred)
                && image.isLive(preferred);
        return isEligible ? Optional.of(state.withLeader(preferred, state.isr(), state.elr())) : Optional.empty();
    }

    /** Returns the elections for all partitions in one batch. */
    public static List<MetadataRecord> next(ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                int partition = index;
                elected(image, image.partition(topic, index))
                        .ifPresent(state -> records.add(new MetadataRecord.PartitionSet(topic.id(), partition, state)));
            }
        }
        return records;
    }
}
