package io.millrace.jdbc.sink;

import io.millrace.database.event.CommitMarker;
import io.millrace.database.sql.Sql;
import io.millrace.jdbc.driver.DriverPlugins;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongBiFunction;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the one partition of a SQL sink, and commits only at its {@link CommitPoints}. A database transaction spans any
 * number of batches, so after a failure the task seeks back instead of keeping them. Not thread-safe.
 */
public final class TransactionalWriter implements SinkWriter {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionalWriter.class);
    private static final long POLL_MILLIS = 50;
    private static final long MIN_COUNT_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Counting the table's rows takes at most one part in this many of the time. */
    private static final int COUNT_SHARE = 100;

    /** What the runtime knows of a topic's partition. */
    public record Log(
            UnaryOperator<String> topicIds,
            ToLongBiFunction<String, Integer> endOffsets,
            ToLongBiFunction<String, Integer> positions) {}

    private final SinkConfig config;
    private final String connector;
    private final SinkTaskContext context;
    private final DriverPlugins drivers;
    private final Log log;
    private final RunWriter writer;
    private final List<SinkRecord> unwritten = new ArrayList<>();
    private final Map<TopicPartition, Long> nextOffsets = new HashMap<>();
    private TopicPartition partition;
    private Connection connection;
    private Dialect dialect;
    private Changes changes;
    /** Null for rows with a key, which can be written twice. */
    private SinkOffsetStore offsetStore;

    private CommitPoints points;
    /** The offset of the last committed marker, or of the first record; -1 before that. */
    private long resumeOffset = -1;

    private long markerOffset;
    private long revisionOffset = -1;
    /** The last committed marker; null while a transaction is open. */
    private CommitMarker committed;

    private long nextCountNanos = System.nanoTime();
    /** How many rows the table lacked even after a refill, as when a trigger diverts some. */
    private long expectedDeficit;

    private boolean refilling;
    /** Whether the open transaction has rows of an earlier batch. */
    private boolean spansBatches;

    private int failures;
    private boolean rowByRow;

    public TransactionalWriter(
            Map<String, String> properties, SinkTaskContext context, DriverPlugins drivers, Log log) {
        this.config = new SinkConfig(properties);
        this.connector = properties.get("name");
        this.context = context;
        this.drivers = drivers;
        this.log = log;
        this.writer = new RunWriter(config.getInt("batch.size"), properties.containsKey("batch.size"));
    }

    @Override
    public void opened(Collection<TopicPartition> partitions) {
        for (TopicPartition opened : partitions) {
            if (opened.partition() == 0) {
                close();
                partition = opened;
                resumeOffset = -1;
            }
        }
    }

    @Override
    public void put(Collection<SinkRecord> records) {
        if (partition == null || (records.isEmpty() && connection == null)) {
            return;
        }
        resumeOffset = resumeOffset < 0 ? records.iterator().next().originalKafkaOffset() : resumeOffset;
        try {
            connect();
            for (SinkRecord record : records) {
                if (!add(record)) {
                    seek(resumeOffset);
                    return;
                }
            }
            write();
            commitIfPossible(log.positions.applyAsLong(partition.topic(), 0));
            if (committed == null) {
                context.timeout(POLL_MILLIS);
            } else {
                checkRowCount();
            }
        } catch (SQLException e) {
            throw failure(e);
        } catch (RuntimeException e) {
            seek(resumeOffset);
            throw e;
        }
    }

    /** Returns false if the transaction must be repeated with the table's present column types. */
    private boolean add(SinkRecord record) throws SQLException {
        long offset = record.originalKafkaOffset();
        // Not at every marker, so that a backlog is written in large transactions.
        if (spansBatches) {
            commitIfPossible(offset);
        }
        Header header = record.headers().lastWithName(CommitMarker.HEADER);
        committed = null;
        if (header == null) {
            points.row();
            unwritten.add(record);
            return true;
        }
        CommitMarker marker = CommitMarker.parse(header.value().toString());
        if (offset > revisionOffset && points.beginsRevision(marker)) {
            revisionOffset = offset;
            return false;
        }
        points.marker(marker, offset);
        markerOffset = offset;
        return true;
    }

    private void write() throws SQLException {
        Collection<SinkRecord> records = unwritten;
        if (offsetStore != null) {
            SinkOffsetStore.Unwritten fresh = offsetStore.unwritten(() -> connection, unwritten);
            records = fresh.records();
            nextOffsets.putAll(fresh.nextOffsets());
        }
        List<Change> rows = changes.of(() -> connection, records, new Refusals(false));
        writer.write(connection, rowByRow ? Run.single(rows) : Run.ofTables(rows));
        unwritten.clear();
        spansBatches = true;
    }

    private void commitIfPossible(long nextOffset) throws SQLException {
        CommitMarker marker = committed == null ? points.before(nextOffset) : null;
        if (marker != null) {
            write();
            if (offsetStore != null) {
                offsetStore.store(connection, nextOffsets);
            }
            connection.commit();
            if (offsetStore != null) {
                offsetStore.onCommitted(nextOffsets);
            }
            committed = marker;
            resumeOffset = markerOffset;
            spansBatches = false;
            failures = 0;
            rowByRow = false;
        }
    }

    /** Writes all rows again if others have deleted some. */
    private void checkRowCount() throws SQLException {
        long start = System.nanoTime();
        if (offsetStore != null || (start - nextCountNanos < 0 && !refilling)) {
            return;
        }
        long deficit = expectedDeficit;
        try {
            Table table = new Tables(config, dialect).find(connection, partition.topic());
            deficit = table == null
                    ? deficit
                    : committed.rows()
                            - Long.parseLong(new Sql(connection).text("SELECT count(*) FROM " + table.name()));
        } catch (SQLException | ConnectException e) {
            LOG.debug("connector {} cannot count its table's rows", connector, e);
        }
        nextCountNanos = System.nanoTime() + Math.max(MIN_COUNT_NANOS, COUNT_SHARE * (System.nanoTime() - start));
        connection.rollback();
        refilling = !refilling && deficit > expectedDeficit;
        if (refilling) {
            LOG.warn("connector {}: its table lacks {} rows, so it writes all rows again", connector, deficit);
            seek(0);
        } else {
            expectedDeficit = Math.max(0, deficit);
        }
    }

    private void connect() throws SQLException {
        if (connection == null) {
            connection = SinkConnections.connect(config, drivers);
            dialect = SinkConnections.dialect(connection, config);
            changes = new Changes(config, dialect, new Truncations(config, _ -> 1));
            offsetStore = config.requiresExactlyOnce()
                    ? new SinkOffsetStore(
                            connector, OffsetsTable.open(connection, dialect, config), log.topicIds, log.endOffsets)
                    : null;
            points = new CommitPoints(() -> log.endOffsets.applyAsLong(partition.topic(), 0));
        }
    }

    /** A rejected row is tried once more, alone and with fresh metadata. */
    private ConnectException failure(SQLException e) {
        boolean rejected = connection != null && dialect != null && dialect.classify(e) != Fault.SERVER;
        seek(resumeOffset);
        String problem =
                "cannot write to " + config.endpoint().redactedUrl() + "; no record is skipped: " + e.getMessage();
        if (rejected ? rowByRow : failures++ >= config.getInt("max.retries")) {
            return new ConnectException(problem, e);
        }
        rowByRow |= rejected;
        context.timeout(rejected ? POLL_MILLIS : config.getInt("retry.backoff.ms"));
        return new RetriableException(problem, e);
    }

    private void seek(long offset) {
        close();
        resumeOffset = offset;
        context.offset(partition, offset);
    }

    /** A restart reads the last marker again, which has the number of rows. */
    @Override
    public Map<TopicPartition, OffsetAndMetadata> preCommit(Map<TopicPartition, OffsetAndMetadata> delivered) {
        return partition == null || resumeOffset < 0
                ? Map.of()
                : Map.of(partition, new OffsetAndMetadata(resumeOffset));
    }

    @Override
    public void closed(Collection<TopicPartition> partitions) {
        if (partition != null && partitions.contains(partition)) {
            close();
            partition = null;
        }
    }

    @Override
    public List<String> warnings() {
        return expectedDeficit == 0
                ? List.of()
                : List.of("its table lacks " + expectedDeficit + " rows although they were written again");
    }

    /** Rolls back. */
    @Override
    public void close() {
        if (connection != null) {
            new Sql(connection).close();
        }
        connection = null;
        committed = null;
        unwritten.clear();
        nextOffsets.clear();
    }
}
