package io.millrace.sql.backend;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.database.event.CommitMarker;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.database.RowComparison;
import io.millrace.sql.database.SinkDatabase;
import io.millrace.sql.database.SinkRows;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.state.State;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.Secrets;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Notices rows that others change in the tables of sinks, and has them written again where that is safe. Thread-safe. */
final class SinkVerifier implements AutoCloseable {

    /** The connector setting that says that others may add rows to the table. */
    static final String SHARED = "millrace.owner.shared.table";

    /** Emptying the table would be no advice: after its input's retention, it can be the only copy of older rows. */
    static final String RECREATE =
            "create the sink again with a new table, which gets only the rows that its input still has";

    private static final Logger LOG = LoggerFactory.getLogger(SinkVerifier.class);
    /** Comparing a sink takes at most one part in this many of the time. */
    private static final int SHARE = 100;
    /** That is an average over this time, so one slow comparison of a small table does not put off the next. */
    private static final long MAX_UNUSED_NANOS = TimeUnit.MINUTES.toNanos(10);
    /** Of its own, so that a comparison never pushes the state of a view to disk. */
    private static final long HEAP_BYTES = 8 << 20;

    private static final int MAX_FAILURES = 2;

    /** What is known of one sink. The verifier's thread has the fields that are not volatile. */
    private static final class Progress {
        volatile boolean queued;
        volatile long dueNanos = System.nanoTime() - MAX_UNUSED_NANOS;
        volatile String problem;
        int failures;
        /** The difference that the last refill was to remove, and the offset at which that refill is complete. */
        long refilledFingerprint;

        long refilledAt;
    }

    private record Result(RowComparison.Difference difference, Optional<String> narrowedColumn) {}

    private final Resources resources;
    private final Cancellation cancellation = new Cancellation();
    private final ExecutorService thread = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().name("sql-sink-verifier").daemon().factory());
    /** By the id of the sink. */
    private final Map<String, Progress> sinks = new ConcurrentHashMap<>();

    SinkVerifier(Resources resources) {
        this.resources = resources;
    }

    /** Starts a comparison if one is due. */
    void offer(CatalogEntry sink, JsonNode config) {
        Progress progress = sinks.computeIfAbsent(sink.id(), _ -> new Progress());
        if (!progress.queued && System.nanoTime() - progress.dueNanos >= 0) {
            progress.queued = true;
            thread.execute(() -> run(sink, config, progress));
        }
    }

    private void run(CatalogEntry sink, JsonNode config, Progress progress) {
        long start = System.nanoTime();
        Optional<Result> result = Optional.empty();
        try {
            long written = written(sink);
            if (written >= progress.refilledAt) {
                try {
                    result = compare(sink, config, written);
                } finally {
                    long unused = Math.min(start - progress.dueNanos, MAX_UNUSED_NANOS);
                    progress.dueNanos = start - unused + SHARE * (System.nanoTime() - start);
                }
                progress.problem = result.flatMap(found -> resolve(sink, config, progress, found.difference(), written)
                                .or(found::narrowedColumn))
                        .orElse(null);
            }
            progress.failures = 0;
        } catch (RuntimeException e) {
            if (++progress.failures == MAX_FAILURES && !cancellation.isCancelled()) {
                LOG.warn("cannot compare the table of {}: {}", sink.describe(), Secrets.mask(e.toString()));
                progress.problem = "its table cannot be compared; the node's log has the reason";
            }
        } finally {
            progress.queued = false;
        }
    }

    /** Returns the offset before which all records are in the table. */
    private long written(CatalogEntry sink) {
        OffsetAndMetadata committed = resources
                .topics
                .committed("connect-" + sink.workerName())
                .get(new TopicPartition(sink.dataflow().output().topic(), 0));
        return committed == null ? 0 : committed.offset();
    }

    private Optional<Result> compare(CatalogEntry sink, JsonNode config, long writtenBefore) {
        RowFormat format = sink.dataflow().output();
        StateSpace space = new StateSpace(resources.node.dataDirectory().resolve("sql/comparison"), HEAP_BYTES);
        try (State state = new State(space, null)) {
            SinkRows rows = new SinkRows(format, new RowComparison(state, format.isKeyed()));
            if (!rows.readTable(SinkDatabase.ofConnector(config, resources::resolve))) {
                return Optional.empty();
            }
            // Another node may have begun a refill meanwhile.
            long settled = Math.min(writtenBefore, written(sink));
            PartitionReader reader = new PartitionReader(resources.topics.reader(format.topic(), 0), 0);
            // The second pass has the records in whose favour compaction has removed others during the first.
            for (int pass = 0; pass < 2; pass++) {
                long end = reader.settledOffset(cancellation);
                for (Record record = reader.next(end, cancellation);
                        record != null;
                        record = reader.next(end, cancellation)) {
                    if (!isMarker(record)) {
                        rows.readRecord(record, record.offset() < settled);
                    }
                }
            }
            return Optional.of(new Result(rows.difference(), rows.narrowedColumn()));
        }
    }

    private static boolean isMarker(Record record) {
        return Stream.of(record.headers()).anyMatch(header -> header.key().equals(CommitMarker.HEADER));
    }

    /** Returns what remains wrong. Only a transactional sink refills, because another would show its old rows again. */
    private Optional<String> resolve(
            CatalogEntry sink, JsonNode config, Progress progress, RowComparison.Difference found, long written) {
        boolean isNew = found.fingerprint() != progress.refilledFingerprint;
        if (found.wrong() == 0) {
            progress.refilledFingerprint = 0;
        } else if (isNew
                && !found.reused()
                && sink.dataflow().output().isKeyed()
                && sink.dataflow().isTransactional()
                && resources.rest.connectorStatus(sink.workerName()).state().equals("RUNNING")) {
            LOG.warn("{}: {} rows were changed in its table, so it writes all again", sink.describe(), found.wrong());
            resources.rest.rewindConnector(sink.workerName(), Map::of);
            progress.refilledFingerprint = found.fingerprint();
            progress.refilledAt = written;
        } else if (!found.reused()) {
            return Optional.of(found.wrong() + " of its rows are missing or changed in its table; "
                    + (isNew ? "correct them, or " + RECREATE : "a refill did not help"));
        }
        if (found.reused() && found.wrong() > 0) {
            return Optional.of(found.wrong() + " of its rows are missing or changed in its table, and a refill would"
                    + " delete rows of others; remove the " + found.foreign() + " rows that are not the sink's");
        }
        return found.foreign() == 0 || config.path(SHARED).asBoolean()
                ? Optional.empty()
                : Optional.of("its table has " + found.foreign() + " rows that it did not write; delete them, or set "
                        + SHARED + "=true in its connector");
    }

    Optional<String> problem(CatalogEntry sink) {
        return Optional.ofNullable(sinks.get(sink.id())).map(progress -> progress.problem);
    }

    void forgetAllExcept(Collection<String> ids) {
        sinks.keySet().retainAll(ids);
    }

    @Override
    public void close() {
        cancellation.cancel("the node is stopping");
        thread.shutdownNow();
    }
}
