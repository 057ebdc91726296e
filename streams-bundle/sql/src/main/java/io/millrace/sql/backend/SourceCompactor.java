package io.millrace.sql.backend;

import io.millrace.api.log.LogReader;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.source.RowEvent;
import io.millrace.sql.source.SourceTable;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the topics of a source. It repeats each row whose last event is older than the history, and then deletes the
 * old events that all views have read. Kafka's compaction would lose the large values that updates omit, keep the events
 * of deleted rows, and reject the keyless event of a TRUNCATE.
 */
final class SourceCompactor implements Runnable {

    /** The connector setting with the history. Without it, or with -1, the topics keep everything. */
    static final String HISTORY = "millrace.owner.history.ms";
    /** Only whole segments free disk space. */
    static final Map<String, Integer> TOPIC_SETTINGS = Map.of("segment.bytes", 32 << 20, "file.delete.delay.ms", 5_000);

    private static final Logger LOG = LoggerFactory.getLogger(SourceCompactor.class);
    /** Also the time that running queries get to pass the old events. */
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final long MIN_RECORDS = 1000;
    /** A round must remove this many records for each that it repeats. A commit marker counts as one. */
    private static final int MIN_GAIN = 3;
    /** A round reads the whole topic, so at least one of this many records must have expired. */
    private static final int MAX_READ_RATIO = 4;

    private final Resources resources;
    private final SourceSession session;
    private final CatalogEntry source;
    private final long historyMillis;
    private final Cancellation cancellation;
    /** By topic, how many records must have expired for the next round. */
    private final Map<String, Long> thresholds = new HashMap<>();

    private final Map<String, String> failures = new TreeMap<>();

    SourceCompactor(
            Resources resources,
            SourceSession session,
            CatalogEntry source,
            long historyMillis,
            Cancellation cancellation) {
        this.resources = resources;
        this.session = session;
        this.source = source;
        this.historyMillis = historyMillis;
        this.cancellation = cancellation;
    }

    @Override
    public void run() {
        while (session.pause(INTERVAL)) {
            for (String topic : source.topics().keySet()) {
                try {
                    resources
                            .tables
                            .find(topic)
                            .filter(table -> table.phase() == SourceTable.Phase.CURRENT)
                            .ifPresent(table -> {
                                deleteBefore(
                                        new TopicPartition(topic, 0),
                                        table.offsets().start());
                                compact(topic, table);
                            });
                    failures.remove(topic);
                } catch (RuntimeException e) {
                    if (!session.pause(Duration.ZERO)) {
                        return;
                    }
                    if (failures.put(topic, "topic " + topic + " cannot be compacted; the node's log has the reason")
                            == null) {
                        LOG.warn("cannot compact topic {}: {}", topic, e.toString());
                    }
                }
            }
            session.reportCompaction(failures.values().stream().findFirst().orElse(null));
        }
    }

    private void deleteBefore(TopicPartition partition, long start) {
        long first = resources.topics.reader(partition.topic(), 0).startOffset();
        long unread = start;
        for (CatalogEntry entry : resources.catalog.read().all().stream()
                .flatMap(CatalogEntry::versions)
                .toList()) {
            if (unread > first
                    && entry.dataflow() != null
                    && entry.dataflow().topics().contains(partition.topic())) {
                OffsetAndMetadata read =
                        resources.topics.committed(entry.jobName()).get(partition);
                unread = Math.min(unread, read == null ? 0 : read.offset());
            }
        }
        if (unread > first) {
            resources.topics.deleteBefore(partition, unread);
        }
    }

    private void compact(String topic, SourceTable table) {
        long start = table.offsets().start();
        long end = resources.topics.reader(topic, 0).endOffset(LogReader.Isolation.READ_COMMITTED);
        long threshold = Math.max(thresholds.getOrDefault(topic, MIN_RECORDS), (end - start) / MAX_READ_RATIO);
        long expired = end - start < threshold
                ? start
                : Math.min(
                        end,
                        resources
                                .topics
                                .offsetAt(
                                        new TopicPartition(topic, 0),
                                        Math.max(0, System.currentTimeMillis() - historyMillis))
                                .orElse(end));
        if (expired - start < threshold) {
            return;
        }
        if (table.layout().key().isEmpty()) {
            compactKeyless(topic, table, expired);
            return;
        }
        try (TopicRewrite rewrite = new TopicRewrite(resources, topic, table, cancellation)) {
            rewrite.catchUp();
            if (rewrite.rows.firstUnreadable() < expired) {
                throw new IllegalStateException("the record at offset " + rewrite.rows.firstUnreadable()
                        + " cannot be read; refresh the table with ALTER SOURCE");
            }
            Predicate<RowEvent> needed = row -> row.firstNeeded() < expired;
            long repeats = rewrite.rows.count(needed);
            thresholds.put(topic, Math.max(MIN_RECORDS, (MIN_GAIN + 1) * repeats));
            if (MIN_GAIN * repeats <= expired - start && repeat(topic, table, rewrite, needed)) {
                session.advanceStart(topic, table, expired);
            }
        }
    }

    /** Repeating a row would add a copy, so such a table starts again from a snapshot. */
    private void compactKeyless(String topic, SourceTable table, long expired) {
        SourceTable.Offsets at = table.offsets();
        SourceTable next = at.start() < at.snapshot() && at.snapshot() <= expired
                ? table.with(new SourceTable.Offsets(at.snapshot(), at.snapshot(), at.validFrom()))
                : expired - at.validFrom() > MIN_GAIN * (at.validFrom() - at.snapshot())
                        ? table.with(SourceTable.Phase.SNAPSHOT, 0)
                        : table;
        if (!next.equals(table)) {
            session.betweenCommits(topic, table, () -> {
                resources.tables.store(topic, next);
                return next;
            });
        }
    }

    /** Returns false if the table has changed meanwhile. */
    private boolean repeat(String topic, SourceTable table, TopicRewrite rewrite, Predicate<RowEvent> needed) {
        Optional<Boolean> more = Optional.of(true);
        while (more.orElse(false)) {
            rewrite.catchUp();
            more = session.betweenCommits(topic, table, () -> rewrite.appendBatch(needed, RowEvent::repeated));
        }
        return more.isPresent();
    }
}
