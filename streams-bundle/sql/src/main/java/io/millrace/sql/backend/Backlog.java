package io.millrace.sql.backend;

import io.millrace.api.health.PipelineObject.Progress;
import io.millrace.database.event.CommitMarker;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.Topics;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/** Measures progress by committed offsets, which are right also while a job is stopped or has not committed yet. */
record Backlog(Topics topics) {

    /** The position of a sink is that of its connector, so it stands still while the database takes nothing. */
    Progress of(CatalogEntry entry) {
        if (entry.dataflow() == null) {
            List<String> own =
                    entry.members().stream().map(Relations::resource).distinct().toList();
            return new Progress(
                    partitions(own)
                            .mapToLong(partition -> reader(partition, 0).stableOffset())
                            .sum(),
                    0);
        }
        Map<TopicPartition, OffsetAndMetadata> committed = topics.committed(entry.jobName());
        List<Set<String>> stages = ViewJob.sources(entry.jobName(), entry.dataflow());
        long lag = partitions(stages.stream().flatMap(Set::stream).toList())
                .mapToLong(partition -> unread(partition, offset(committed.get(partition))))
                .sum();
        return entry.hasConnector()
                ? new Progress(offset(written(entry)), lag + unwritten(entry))
                : new Progress(
                        partitions(stages.getFirst())
                                .mapToLong(partition -> offset(committed.get(partition)))
                                .sum(),
                        lag);
    }

    /** The markers of transactions are not a backlog. */
    private long unread(TopicPartition partition, long from) {
        PartitionReader reader = reader(partition, from);
        long end = reader.stableOffset();
        var first = reader.next(end, new Cancellation());
        return first == null ? 0 : end - first.offset();
    }

    /** Counts from the first record that the sink's connector has not written, because it does not commit past markers. */
    long unwritten(CatalogEntry sink) {
        String topic = sink.dataflow().output().topic();
        if (!topics.exists(topic)) {
            return 0;
        }
        OffsetAndMetadata committed = written(sink);
        PartitionReader reader = reader(new TopicPartition(topic, 0), offset(committed));
        long end = reader.stableOffset();
        var first = reader.next(end, new Cancellation());
        boolean marked = sink.dataflow().isTransactional();
        if (marked
                && committed != null
                && first != null
                && first.hasKey()
                && Utils.utf8(first.key()).equals(CommitMarker.KEY)) {
            first = reader.next(end, new Cancellation());
        }
        return first == null ? 0 : Math.max(1, end - (marked ? 2 : 1) - first.offset());
    }

    /** Returns null if the sink's connector has committed nothing. */
    private OffsetAndMetadata written(CatalogEntry sink) {
        return topics.committed("connect-" + sink.workerName())
                .get(new TopicPartition(sink.dataflow().output().topic(), 0));
    }

    private static long offset(OffsetAndMetadata committed) {
        return committed == null ? 0 : committed.offset();
    }

    private PartitionReader reader(TopicPartition partition, long from) {
        return new PartitionReader(topics.reader(partition.topic(), partition.partition()), from);
    }

    private Stream<TopicPartition> partitions(Collection<String> names) {
        return names.stream()
                .filter(topics::exists)
                .flatMap(topic ->
                        IntStream.range(0, topics.partitions(topic)).mapToObj(i -> new TopicPartition(topic, i)));
    }
}
