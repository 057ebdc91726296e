package io.millrace.jdbc.sink;

import io.millrace.jdbc.driver.DriverPlugins;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.ToIntFunction;
import java.util.function.ToLongBiFunction;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one task's records over one connection. A small batch is committed when {@link #put} returns, unless it
 * follows a large one. Large batches are pipelined: one is written while the next is converted, and each is buffered
 * until it is committed. Failures that the records did not cause are retried. Not thread-safe.
 */
public final class SinkPipeline implements SinkWriter {

    private static final Logger LOG = LoggerFactory.getLogger(SinkPipeline.class);

    /** Far below the timeout after which a server is considered unreachable. */
    private static final long FAST_WRITE_NANOS = 5_000_000_000L;
    /** A batch of this size indicates a backlog, so throughput matters more than a synchronous result. */
    private static final int LARGE_BATCH_RECORDS = 500;
    /** How long buffered records wait for more. */
    private static final long LINGER_MS = 50;
    /** Rows of this size are not pipelined, which limits the memory to one batch. */
    private static final int LARGE_ROW_LENGTH = 4_000;

    private final SinkConfig config;
    private final String connector;
    private final SinkTaskContext context;
    private final UnaryOperator<String> topicIds;
    private final ToLongBiFunction<String, Integer> endOffsets;
    private final DriverPlugins drivers;
    private final Truncations truncations;
    private final RunWriter writer;
    private final TransactionExecutor transactions;
    /** Rejected records of the current batch. Each is reported once, however often the batch is retried. */
    private final Set<SinkRecord> reported = Collections.newSetFromMap(new IdentityHashMap<>());

    private Dialect dialect;
    private Changes changes;
    private Connection connection;
    /** Null until the first batch, and with at-least-once delivery. */
    private SinkOffsetStore offsetStore;

    private boolean deliveryResolved;
    private int failures;
    /** Incremented whenever the cached table metadata and offsets are invalidated. */
    private int epoch;
    /** The batch that is being written or has failed, and the one queued behind it. */
    private Batch inFlight;

    private Batch queued;
    private boolean lastWasLarge;

    /** @param topicIds maps a topic name to an id that changes when the topic is recreated */
    public SinkPipeline(
            Map<String, String> properties,
            SinkTaskContext context,
            UnaryOperator<String> topicIds,
            ToLongBiFunction<String, Integer> endOffsets,
            DriverPlugins drivers,
            ToIntFunction<String> partitionCounts) {
        this.config = new SinkConfig(properties);
        this.drivers = drivers;
        this.truncations = new Truncations(config, partitionCounts);
        this.connector = properties.getOrDefault("name", "");
        this.context = context;
        this.topicIds = topicIds;
        this.endOffsets = endOffsets;
        this.writer = new RunWriter(config.getInt("batch.size"), properties.containsKey("batch.size"));
        this.transactions = new TransactionExecutor("jdbc-sink-" + connector);
    }

    /** Returns warnings for the task's status. */
    @Override
    public List<String> warnings() {
        return truncations.warnings();
    }

    /** Called when partitions are assigned. */
    @Override
    public void opened(Collection<TopicPartition> partitions) {
        invalidate(partitions);
    }

    /** Called after a {@link #flush} when partitions are revoked. Their new owner gets the unwritten records. */
    @Override
    public void closed(Collection<TopicPartition> partitions) {
        transactions.await();
        for (Batch batch : new Batch[] {inFlight, queued}) {
            if (batch != null) {
                batch.drop(partitions);
            }
        }
        invalidate(partitions);
    }

    private void invalidate(Collection<TopicPartition> partitions) {
        transactions.await();
        if (offsetStore != null) {
            offsetStore.invalidate(partitions);
        }
        // The queued batch may contain records of partitions that another task now owns.
        epoch++;
    }

    /**
     * Writes or buffers a batch.
     *
     * @throws RetriableException if the same records must be redelivered
     */
    @Override
    public void put(Collection<SinkRecord> records) {
        if (records.isEmpty()) {
            drain();
            return;
        }
        // Each fetch ends with a small batch. Writing it synchronously would stall the pipeline.
        boolean pipelined = records.size() >= LARGE_BATCH_RECORDS || lastWasLarge && inFlight != null;
        lastWasLarge = records.size() >= LARGE_BATCH_RECORDS;
        Batch batch = pipelined ? prepare(records) : null;
        if (batch == null) {
            drain();
            writeSynchronously(records);
            return;
        }
        if (batch.averageRowLength() > LARGE_ROW_LENGTH) {
            drain();
        } else if (transactions.isDone() || queued != null && queued.isFull()) {
            awaitInFlight();
        }
        if (queued == null) {
            queued = batch;
        } else {
            queued.add(batch);
        }
        if (inFlight == null) {
            startQueued();
        }
        context.timeout(LINGER_MS);
    }

    /** @return null if the records must be written synchronously */
    private Batch prepare(Collection<SinkRecord> records) {
        try {
            connect();
            int batchEpoch = epoch;
            SinkOffsetStore.Unwritten unwritten = offsetStore == null
                    ? new SinkOffsetStore.Unwritten(records, Map.of())
                    : offsetStore.unwritten(this::idleConnection, records);
            Refusals refusals = new Refusals(true);
            Batch batch = new Batch(
                    unwritten.records(),
                    changes.of(this::idleConnection, unwritten.records(), refusals),
                    unwritten.nextOffsets(),
                    batchEpoch);
            return refusals.all().isEmpty() ? batch : null;
        } catch (SQLException e) {
            // The synchronous write runs into the same error and handles it.
            return null;
        }
    }

    private Connection idleConnection() throws SQLException {
        drain();
        connect();
        return connection;
    }

    /** Starts writing the queued batch. Errors surface when it is awaited, because its records were accepted. */
    private void startQueued() {
        Batch next = queued;
        queued = null;
        inFlight = next;
        Connection current = connection;
        boolean stale = current == null || next.epoch() != epoch;
        transactions.begin(() -> {
            if (stale) {
                throw new SQLException("the table metadata or the stored offsets may have changed");
            }
            writer.write(current, Run.ofTables(next.changes()));
            if (offsetStore != null) {
                offsetStore.store(current, next.nextOffsets());
            }
            current.commit();
        });
    }

    /** Waits until all buffered records are written. */
    private void drain() {
        awaitInFlight();
        if (queued != null) {
            startQueued();
            awaitInFlight();
        }
    }

    private void awaitInFlight() {
        if (inFlight == null) {
            return;
        }
        SQLException failure = transactions.await();
        if (failure != null) {
            recover(failure);
            writeSynchronously(inFlight.records());
        } else if (offsetStore != null) {
            offsetStore.onCommitted(inFlight.nextOffsets());
        }
        inFlight = null;
    }

    /** Rolls back for a retry, or closes the connection if that fails. */
    private void recover(SQLException failure) {
        slowDownAfter(failure);
        try {
            if (connection != null) {
                connection.rollback();
            }
        } catch (SQLException _) {
            disconnect();
        }
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> preCommit(Map<TopicPartition, OffsetAndMetadata> delivered) {
        return flush() ? delivered : Map.of();
    }

    /** @return whether all buffered records are written; the rest is retried with the next batch */
    public boolean flush() {
        try {
            drain();
            return true;
        } catch (RuntimeException e) {
            LOG.debug("buffered records are not written yet", e);
            return false;
        }
    }

    /** Writes the records and returns when they are committed. */
    private void writeSynchronously(Collection<SinkRecord> records) {
        if (records.isEmpty()) {
            return;
        }
        long startNanos = System.nanoTime();
        try {
            write(records);
            failures = 0;
            if (System.nanoTime() - startNanos < FAST_WRITE_NANOS) {
                writer.speedUp();
            }
        } catch (SQLException e) {
            disconnect();
            throw retryOrFail(records.size(), e);
        } catch (RuntimeException e) {
            disconnect();
            throw e;
        }
        reported.clear();
    }

    private void write(Collection<SinkRecord> records) throws SQLException {
        connect();
        SinkOffsetStore.Unwritten unwritten = offsetStore == null
                ? new SinkOffsetStore.Unwritten(records, Map.of())
                : offsetStore.unwritten(() -> connection, records);
        if (unwritten.records().isEmpty()) {
            return;
        }
        ErrantRecordReporter reporter = context.errantRecordReporter();
        Refusals refusals = new Delivery(
                        dialect,
                        changes,
                        writer,
                        reporter != null,
                        (target, rejected) -> commit(target, rejected, unwritten))
                .write(connection, unwritten.records());
        if (offsetStore == null) {
            // Report after the commit, so that a redelivered batch reports its bad records only once.
            refusals.all().forEach(refusal -> reporter.report(refusal.record(), refusal.problem()));
        } else {
            offsetStore.onCommitted(unwritten.nextOffsets());
        }
    }

    /** Records below the stored offsets are never written again, so rejected ones are reported before the commit. */
    private void commit(Connection target, Refusals refusals, SinkOffsetStore.Unwritten unwritten) throws SQLException {
        if (offsetStore != null) {
            report(refusals);
            offsetStore.store(target, unwritten.nextOffsets());
        }
        target.commit();
    }

    private void report(Refusals refusals) {
        for (Refusals.Refusal refusal : refusals.all()) {
            if (reported.add(refusal.record())) {
                Future<Void> report = context.errantRecordReporter().report(refusal.record(), refusal.problem());
                try {
                    if (report != null) {
                        report.get();
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new ConnectException("interrupted while reporting a rejected record", e);
                } catch (ExecutionException e) {
                    throw new ConnectException(
                            "cannot report a rejected record: " + e.getCause().getMessage(), e.getCause());
                }
            }
        }
    }

    private void connect() throws SQLException {
        if (connection != null) {
            return;
        }
        connection = SinkConnections.connect(config, drivers);
        try {
            if (dialect == null) {
                dialect = SinkConnections.dialect(connection, config);
                changes = new Changes(config, dialect, truncations);
            }
            if (!deliveryResolved) {
                offsetStore = openOffsetStore();
                deliveryResolved = true;
            }
        } catch (SQLException | RuntimeException e) {
            // The connection must not be used until it is known whether offsets are stored in the database.
            disconnect();
            throw e;
        }
    }

    /** @return null for at-least-once delivery, including the fallback when the offsets table is unusable */
    private SinkOffsetStore openOffsetStore() throws SQLException {
        if (!config.isExactlyOnce()) {
            return null;
        }
        try {
            return new SinkOffsetStore(connector, OffsetsTable.open(connection, dialect, config), topicIds, endOffsets);
        } catch (ConnectException e) {
            if (config.requiresExactlyOnce()) {
                throw e;
            }
            LOG.warn("connector {} may write duplicates after a crash: {}", connector, e.getMessage());
            return null;
        }
    }

    private ConnectException retryOrFail(int records, SQLException e) {
        String address = config.endpoint().redactedUrl();
        slowDownAfter(e);
        if (failures++ >= config.getInt("max.retries")) {
            failures = 0;
            return new ConnectException(
                    "cannot write " + records + " records to " + address + "; no record is skipped: " + e.getMessage(),
                    e);
        }
        context.timeout(config.getInt("retry.backoff.ms"));
        return new RetriableException(
                "the database at " + address + " is unreachable or not accepting writes: " + e.getMessage()
                        + "; no record is skipped, retry " + failures + " of " + config.getInt("max.retries"),
                e);
    }

    private void slowDownAfter(SQLException failure) {
        if (failure.getCause() instanceof SocketTimeoutException) {
            LOG.warn(
                    "the database at {} did not respond in time; sending at most {} rows per round trip until it"
                            + " recovers",
                    config.endpoint().redactedUrl(),
                    writer.slowDown());
        }
    }

    /** Also ends the transaction. Never throws, so that it cannot mask the original error. */
    private void disconnect() {
        if (connection != null) {
            try {
                connection.close();
            } catch (SQLException e) {
                LOG.debug("cannot close the connection", e);
            }
            connection = null;
        }
        if (changes != null) {
            changes.clear();
        }
        if (offsetStore != null) {
            offsetStore.clear();
        }
        epoch++;
    }

    /** Discards unwritten records. */
    @Override
    public void close() {
        transactions.close(connection);
        disconnect();
    }

    /**
     * Deletes a stopped connector's offsets from the database, so that it resumes from its consumer group's offsets.
     *
     * @param partitions empty means all
     * @throws ConnectException if the database is unreachable and delivery is exactly-once
     */
    public static void reset(Map<String, String> properties, Collection<TopicPartition> partitions) {
        SinkConfig config = new SinkConfig(properties);
        try (Connection connection = SinkConnections.connect(config)) {
            OffsetsTable table = OffsetsTable.find(connection, SinkConnections.dialect(connection, config), config);
            if (table != null) {
                SinkOffsetStore.reset(connection, table, properties.getOrDefault("name", ""), partitions);
            }
        } catch (SQLException e) {
            String problem = "cannot reset the offsets in the database at "
                    + config.endpoint().redactedUrl() + ": " + e.getMessage();
            if (config.isExactlyOnce()) {
                throw new ConnectException(problem, e);
            }
            LOG.warn(
                    "connector {}: {}; they will apply if it is switched to delivery=exactly-once",
                    properties.get("name"),
                    problem);
        }
    }
}
