package io.millrace.sql.backend;

import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.sql.metastore.CatalogEntry;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Finds the objects that read or write a partition without a leader. Their jobs report that only after a timeout, and a
 * read of its offsets would delay the checks of all other objects as long. Thread-safe.
 */
record OfflinePartitions(Resources resources) {

    Optional<Problem> problem(CatalogEntry entry) {
        return topics(entry)
                .flatMap(topic -> resources.node.logs().offlinePartitions(topic).stream()
                        .map(partition -> new TopicPartition(topic, partition)))
                .findFirst()
                .map(partition -> new Problem(
                        true,
                        "partition " + partition + " is offline",
                        "start a broker that has an in-sync replica of it"));
    }

    private static Stream<String> topics(CatalogEntry entry) {
        return entry.dataflow() == null
                ? entry.members().stream().map(Relations::resource)
                : Stream.concat(
                        entry.dataflow().topics().stream().sorted(),
                        Stream.of(entry.dataflow().output().topic()));
    }
}
