package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;

/** Has any replica that is there lead a partition, since somebody would rather lose records than wait for those that have all. */
public final class UncleanElection {

    public static final String ENABLE = "unclean.leader.election.enable";

    private UncleanElection() {
    }

    /**
     * Elects leaders for the offline partitions of topics with {@code unclean.leader.election.enable}.
     *
     * @param byDefault the setting of the controller's node, for topics that have none
     */
    public static List<MetadataRecord> configured(ClusterImage image, boolean byDefault) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            String enabled = topic.config().get(ENABLE);
            if (enabled == null ? byDefault : Boolean.parseBoolean(enabled.strip())) {
                for (int partition = 0; partition < topic.partitions(); partition++) {
                    if (!image.partition(topic, partition).hasLeader()) {
                        records.addAll(of(image, topic, partition));
                    }
                }
            }
        }
        return records;
    }

    /** @return nothing if there is a leader, or nobody to lead */
    public static List<MetadataRecord> of(ClusterImage image, TopicImage topic, int partition) {
        PartitionState state = image.partition(topic, partition);
        PartitionState next = new Election(image.nodes()::isLive, Replication.minIsr(image, topic, state.established())).unclean(state);
        return next.equals(state) ? List.of() : List.of(new MetadataRecord.PartitionSet(topic.id(), partition, next));
    }
}
