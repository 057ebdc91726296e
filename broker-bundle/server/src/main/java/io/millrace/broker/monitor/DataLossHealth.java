package io.millrace.broker.monitor;

import io.millrace.api.health.HealthCheck;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Reports partitions with a single replica in which startup found synced records missing. With more replicas, such a log
 * is repaired, or {@link ReplicationHealth} reports it.
 */
public record DataLossHealth(ClusterMetadata metadata) implements HealthCheck {

    @Override
    public List<Finding> findings() {
        ClusterImage image = metadata.image();
        List<String> partitions = metadata.store().incompleteLogs().stream()
                .filter(partition -> hasOneReplica(image, partition))
                .map(TopicPartition::toString)
                .sorted()
                .toList();
        return PartitionFinding.of(
                        "with lost records",
                        partitions,
                        "records that had been on this node's disk were missing or corrupt at startup, and there is no"
                                + " other replica; see the node's log, check the disk, and restore a backup or produce"
                                + " them again. A restart clears this finding")
                .stream()
                .toList();
    }

    private static boolean hasOneReplica(ClusterImage image, TopicPartition partition) {
        return image.topic(partition.topic())
                .filter(topic -> partition.partition() < topic.partitions())
                .map(topic ->
                        image.partition(topic, partition.partition()).replicas().size() == 1)
                .orElse(false);
    }
}
