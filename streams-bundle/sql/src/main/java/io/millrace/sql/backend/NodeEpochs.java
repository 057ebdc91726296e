package io.millrace.sql.backend;

import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.epoch.Epochs;
import io.millrace.sql.epoch.Timeline;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.type.RelationName;
import io.millrace.streams.flow.BuiltInJobs;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/** The epochs of this node's topics. Thread-safe. */
record NodeEpochs(Resources resources) implements Epochs {

    static final String COMPACTION_LAG = "min.compaction.lag.ms";
    /** How long a replaced row stays in the topic of a table or transactional view, for the readers of earlier epochs. */
    static final long COMPACTION_LAG_MILLIS = 60_000;

    private static final long CLOCK_SKEW_MILLIS = 10_000;

    /** A partition had every row at an offset, and so at all later ones. That saves most lookups a read of the log. */
    record Intact(long end, long checkedAt) {

        boolean isRecent() {
            return System.nanoTime() - checkedAt < TimeUnit.SECONDS.toNanos(1);
        }
    }

    @Override
    public Timeline timeline() {
        return resources.log.timeline();
    }

    @Override
    public Timeline syncedTimeline() {
        return resources.log.sync();
    }

    /** As {@link Resources#resultKey}, for a view or sink. */
    String resultKey(CatalogEntry view) {
        String topic = view.dataflow().output().topic();
        return view.topics().containsKey(topic) ? id(topic) : view.jobName();
    }

    @Override
    public String id(String topic) {
        return resources.topics.id(topic).orElseThrow(() -> Topics.missing(topic));
    }

    @Override
    public void offer(EpochRecord record) {
        resources.log.offer(record);
    }

    /** Whether a relation has epochs. */
    boolean covers(Catalog catalog, RelationName name) {
        return catalog.owner(name)
                .filter(entry -> switch (entry.kind()) {
                    case TABLE -> resources.topics.partitions(entry.resource()) == 1;
                    case SOURCE -> entry.hasConnector() && areSupported();
                    case MATERIALIZED_VIEW -> entry.dataflow().isTransactional();
                    default -> false;
                })
                .isPresent();
    }

    boolean areSupported() {
        return resources.node.require(BuiltInJobs.class).allNodesSupportEpochs();
    }

    @Override
    public void requestEpoch(String topic) {
        resources
                .catalog
                .read()
                .topicOwner(topic)
                .filter(entry -> entry.kind() == ObjectKind.TABLE)
                .ifPresent(table -> offer(commit(table, reader(topic, 0).stableOffset())));
    }

    /** Ends an epoch after all statements on a table that have returned. Its stable offset is always between two. */
    Map<String, Long> endEpoch(CatalogEntry table, Cancellation cancellation) {
        EpochRecord.Commit commit = commit(table, reader(table.resource(), 0).settledOffset(cancellation));
        resources.log.append(commit);
        return commit.ends();
    }

    private EpochRecord.Commit commit(CatalogEntry table, long end) {
        return new EpochRecord.Commit(table.id(), 0, Map.of(id(table.resource()), end), null);
    }

    static boolean hasTransactionalReader(Catalog catalog, CatalogEntry table) {
        return catalog.entries().values().stream()
                .anyMatch(entry ->
                        entry.dataflow() != null && entry.dataflow().isTransactional() && entry.dependsOn(table));
    }

    PartitionReader reader(String topic, int partition) {
        return new PartitionReader(resources.topics.reader(topic, partition), 0);
    }

    @Override
    public List<Long> ends(String topic) {
        return IntStream.range(0, resources.topics.partitions(topic))
                .mapToObj(partition -> reader(topic, partition).highWatermark())
                .toList();
    }

    @Override
    public boolean endsBefore(String topic, int partition, long offset) {
        return reader(topic, partition).endsBefore(offset);
    }

    @Override
    public Iterator<Record> read(String topic) {
        List<Long> ends = ends(topic);
        Cancellation never = new Cancellation();
        Supplier<Record> next = new Supplier<>() {
            private int partition;
            private PartitionReader reader = reader(topic, 0);

            @Override
            public Record get() {
                Record record = reader.next(ends.get(partition), never);
                if (record != null || partition == ends.size() - 1) {
                    return record;
                }
                reader = reader(topic, ++partition);
                return get();
            }
        };
        return Stream.generate(next).takeWhile(Objects::nonNull).iterator();
    }

    @Override
    public boolean mayBeCompacted(String topic, long ageMillis) {
        long age = ageMillis + CLOCK_SKEW_MILLIS;
        return age > COMPACTION_LAG_MILLIS && age > Long.parseLong(resources.topics.setting(topic, COMPACTION_LAG));
    }

    /** Whether a partition still has every row that it had at the offset. */
    boolean isIntact(TopicFormat format, int partition, long end) {
        if (!format.own() || format.isAppendOnly()) {
            return true;
        }
        TopicPartition key = new TopicPartition(format.topic(), partition);
        Intact known = resources.intact.get(key);
        if (known != null && known.end <= end && known.isRecent()) {
            return true;
        }
        Intact checked = new Intact(end, System.nanoTime());
        PartitionReader later = new PartitionReader(resources.topics.reader(format.topic(), partition), end);
        Record first = later.next(later.stableOffset(), new Cancellation());
        if (first != null && mayBeCompacted(format.topic(), System.currentTimeMillis() - first.timestamp())) {
            return false;
        }
        resources.intact.put(key, checked);
        return true;
    }
}
