package io.millrace.broker.monitor;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Reports partitions with a single replica in which startup found synced records missing. With more replicas, such a log
 * is repaired, or {@link ReplicationHealth} reports it.
 */
public record DataLossHealth(ClusterMetadata metadata) implements HealthCheck {

    private static final Meter PARTITIONS = Meter.gauge(
            "millrace_log_incomplete_partitions", "Partitions whose only replica lacked synced records at startup.");
    private static final Meter JOURNALS = Meter.gauge(
            "millrace_log_incomplete_journals",
            "Log directories whose journal was missing or damaged after a crash, until the finding is cleared.");
    private static final Meter FAILED_JOURNALS = Meter.gauge(
            "millrace_log_failed_journals",
            "Log directories that sync each segment until a restart, because their journal failed or was removed.");

    void register(Meters meters) {
        meters.gauge(PARTITIONS, Tags.NONE, () -> partitions().size());
        meters.gauge(JOURNALS, Tags.NONE, () -> (double) metadata.store().incompleteJournals());
        meters.gauge(FAILED_JOURNALS, Tags.NONE, () -> (double) metadata.store().failedJournals());
    }

    private List<String> partitions() {
        ClusterImage image = metadata.image();
        return metadata.store().incompleteLogs().stream()
                .filter(partition -> hasOneReplica(image, partition))
                .map(TopicPartition::toString)
                .sorted()
                .toList();
    }

    @Override
    public List<Finding> findings() {
        metadata.store().markIncompleteLogsReported();
        Optional<Finding> lost = PartitionFinding.of(
                "with lost records",
                partitions(),
                "records that had been on this node's disk were missing or corrupt at startup, and there is no"
                        + " other replica; see the node's log, check the disk, and restore a backup or produce"
                        + " them again. For a table of a SQL source, run ALTER SOURCE ... REFRESH TABLE; for a view,"
                        + " create it again. If a transaction marker was lost, aborted records may become visible."
                        + " A clean restart clears this finding, unless the log still has a gap");
        return Stream.concat(lost.stream(), strays().stream()).toList();
    }

    /** In a cluster, stray logs are normal: a node may have missed the deletion of their topic. */
    private Optional<Finding> strays() {
        if (!metadata.image().nodes().isEmpty()) {
            return Optional.empty();
        }
        return PartitionFinding.of(
                "of unknown topics",
                metadata.store().strays().stream()
                        .map(TopicPartition::toString)
                        .sorted()
                        .toList(),
                "metadata.journal does not list these partitions, so it may be older than the logs; their directories"
                        + " were renamed to *-stray. Stop the node, restore the file and rename them back, or remove them");
    }

    private static boolean hasOneReplica(ClusterImage image, TopicPartition partition) {
        return image.topic(partition.topic())
                .filter(topic -> partition.partition() < topic.partitions())
                .map(topic ->
                        image.partition(topic, partition.partition()).replicas().size() == 1)
                .orElse(false);
    }
}
