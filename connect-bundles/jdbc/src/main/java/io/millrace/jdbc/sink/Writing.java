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
import java.util.function.UnaryOperator;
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
public final class Writing {

    private static final Logger LOG = LoggerFactory.getLogger(Writing.class);

    /** Far below the timeout after which a server is considered unreachable. */
    private static final long QUICK_NANOS = 5_000_000_000L;
    /** A batch of this size indicates a backlog, so throughput matters more than a synchronous result. */
    private static final int MANY = 500;
    /** How long buffered records wait for more. */
    private static final long LINGER_MS = 50;
    /** Rows of this size are not pipelined, which limits the memory to one batch. */
    private static final int LARGE_ROW = 4_000;

    private final SinkConfig config;
    private final String connector;
    private final SinkTaskContext context;
    private final UnaryOperator<String> topicIds;
    private final DriverPlugins drivers;
    private final Truncations truncations;
    private final Writer writer;
    private final Transactions transactions;
    /** Rejected records of the current batch. Each is reported once, however often the batch is retried. */
    private final Set<SinkRecord> reported = Collections.newSetFromMap(new IdentityHashMap<>());
    private Dialect dialect;
    private Changes changes;
    private Connection connection;
    /** Null until the first batch, and with at-least-once delivery. */
    private Positions positions;
    private boolean decided;
    private int failures;
    /** Incremented whenever the cached table metadata and offsets are invalidated. */
    private int readings;
    /** The batch that is being written or has failed, and the one queued behind it. */
    private Batch begun;
    private Batch waiting;
    private boolean lastWasLarge;

    /** @param topicIds maps a topic name to an id that changes when the topic is recreated */
    public Writing(Map<String, String> properties, SinkTaskContext context, UnaryOperator<String> topicIds, DriverPlugins drivers, ToIntFunction<String> partitionCounts) {
        this.config = new SinkConfig(properties);
        this.drivers = drivers;
        this.truncations = new Truncations(config, partitionCounts);
        this.connector = properties.getOrDefault("name", "");
        this.context = context;
        this.topicIds = topicIds;
        this.writer = new Writer(config.getInt("batch.size"), properties.containsKey("batch.size"));
        this.transactions = new Transactions("jdbc-sink-" + connector);
    }

    /** Returns warnings for the task's status. */
    public List<String> warnings() {
        return truncations.warnings();
    }

    /** Called when partitions are assigned. */
    public void opened(Collection<TopicPartition> partitions) {
        forget(partitions);
    }

    /** Called after a {@link #flush} when partitions are revoked. Their new owner gets the unwritten records. */
    public void closed(Collection<TopicPartition> partitions) {
        transactions.await();
        for (Batch batch : new Batch[] {begun, waiting}) {
            if (batch != null) {
                batch.drop(partitions);
            }
        }
        forget(partitions);
    }

    private void forget(Collection<TopicPartition> partitions) {
        transactions.await();
        if (positions != null) {
            positions.forget(partitions);
        }
        // The queued batch may contain records of partitions that another task now owns.
        readings++;
    }

    /**
     * Writes or buffers a batch.
     *
     * @throws RetriableException if the same records must be redelivered
     */
    public void put(Collection<SinkRecord> records) {
        if (records.isEmpty()) {
            settle();
            return;
        }
        // Each fetch ends with a small batch. Writing it synchronously would stall the pipeline.
        boolean flows = records.size() >= MANY || lastWasLarge && begun != null;
        lastWasLarge = records.size() >= MANY;
        Batch batch = flows ? read(records) : null;
        if (batch == null) {
            settle();
            complete(records);
            return;
        }
        if (batch.lettersOfARow() > LARGE_ROW) {
            settle();
        } else if (transactions.isDone() || waiting != null && waiting.isFull()) {
            settleBegun();
        }
        if (waiting == null) {
            waiting = batch;
        } else {
            waiting.add(batch);
        }
        if (begun == null) {
            begin();
        }
        context.timeout(LINGER_MS);
    }

    /** @return null if the records must be written synchronously */
    private Batch read(Collection<SinkRecord> records) {
        try {
            connect();
            int reading = readings;
            Positions.Rest rest = positions == null ? new Positions.Rest(records, Map.of()) : positions.unwritten(this::idle, records);
            Refusals refusals = new Refusals(true);
            Batch batch = new Batch(rest.records(), changes.of(this::idle, rest.records(), refusals), rest.ends(), reading);
            return refusals.all().isEmpty() ? batch : null;
        } catch (SQLException e) {
            // The synchronous write runs into the same error and handles it.
            return null;
        }
    }

    private Connection idle() throws SQLException {
        settle();
        connect();
        return connection;
    }

    /** Starts writing the queued batch. Errors surface when it is awaited, because its records were accepted. */
    private void begin() {
        Batch next = waiting;
        waiting = null;
        begun = next;
        Connection used = connection;
        boolean stale = used == null || next.reading() != readings;
        transactions.begin(() -> {
            if (stale) {
                throw new SQLException("the table metadata or the stored offsets may have changed");
            }
            writer.write(used, Run.ofTables(next.changes()));
            if (positions != null) {
                positions.store(used, next.ends());
            }
            used.commit();
        });
    }

    /** Waits until all buffered records are written. */
    private void settle() {
        settleBegun();
        if (waiting != null) {
            complete(waiting.records());
            waiting = null;
        }
    }

    private void settleBegun() {
        if (begun == null) {
            return;
        }
        SQLException failure = transactions.await();
        if (failure != null) {
            recover(failure);
            complete(begun.records());
        } else if (positions != null) {
            positions.stored(begun.ends());
        }
        begun = null;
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

    /** @return whether all buffered records are written; the rest is retried with the next batch */
    public boolean flush() {
        try {
            settle();
            return true;
        } catch (RuntimeException e) {
            LOG.debug("buffered records are not written yet", e);
            return false;
        }
    }

    /** Writes the records and returns when they are committed. */
    private void complete(Collection<SinkRecord> records) {
        if (records.isEmpty()) {
            return;
        }
        long begin = System.nanoTime();
        try {
            write(records);
            failures = 0;
            if (System.nanoTime() - begin < QUICK_NANOS) {
                writer.speedUp();
            }
        } catch (SQLException e) {
            disconnect();
            throw later(records.size(), e);
        } catch (RuntimeException e) {
            disconnect();
            throw e;
        }
        reported.clear();
    }

    private void write(Collection<SinkRecord> records) throws SQLException {
        connect();
        Positions.Rest rest = positions == null ? new Positions.Rest(records, Map.of()) : positions.unwritten(() -> connection, records);
        if (rest.records().isEmpty()) {
            return;
        }
        ErrantRecordReporter reporter = context.errantRecordReporter();
        Refusals refusals = new Delivery(dialect, changes, writer, reporter != null, (written, refused) -> commit(written, refused, rest)).write(connection, rest.records());
        if (positions == null) {
            // Report after the commit, so that a redelivered batch reports its bad records only once.
            refusals.all().forEach(refusal -> reporter.report(refusal.record(), refusal.problem()));
        } else {
            positions.stored(rest.ends());
        }
    }

    /** Records below the stored offsets are never written again, so rejected ones are reported before the commit. */
    private void commit(Connection written, Refusals refusals, Positions.Rest rest) throws SQLException {
        if (positions != null) {
            report(refusals);
            positions.store(written, rest.ends());
        }
        written.commit();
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
                    throw new ConnectException("cannot report a rejected record: " + e.getCause().getMessage(), e.getCause());
                }
            }
        }
    }

    private void connect() throws SQLException {
        if (connection != null) {
            return;
        }
        connection = Targets.connect(config, drivers);
        try {
            if (dialect == null) {
                dialect = Targets.dialect(connection, config);
                changes = new Changes(config, dialect, truncations);
            }
            if (!decided) {
                positions = positions();
                decided = true;
            }
        } catch (SQLException | RuntimeException e) {
            // The connection must not be used until it is known whether offsets are stored in the database.
            disconnect();
            throw e;
        }
    }

    /** @return null for at-least-once delivery, including the fallback when the offsets table is unusable */
    private Positions positions() throws SQLException {
        if (!config.isExactlyOnce()) {
            return null;
        }
        try {
            return new Positions(connector, PositionTable.open(connection, dialect, config), topicIds);
        } catch (ConnectException e) {
            if (config.demandsExactlyOnce()) {
                throw e;
            }
            LOG.warn("connector {} may write duplicates after a crash: {}", connector, e.getMessage());
            return null;
        }
    }

    private ConnectException later(int records, SQLException e) {
        String address = config.endpoint().address();
        slowDownAfter(e);
        if (failures++ >= config.getInt("max.retries")) {
            failures = 0;
            return new ConnectException("cannot write " + records + " records to " + address + "; no record is skipped: " + e.getMessage(), e);
        }
        context.timeout(config.getInt("retry.backoff.ms"));
        return new RetriableException("the database at " + address + " is unreachable or not accepting writes: " + e.getMessage() + "; no record is skipped, retry "
                + failures + " of " + config.getInt("max.retries"), e);
    }

    private void slowDownAfter(SQLException failure) {
        if (failure.getCause() instanceof SocketTimeoutException) {
            LOG.warn("the database at {} did not respond in time; sending at most {} rows per round trip until it recovers", config.endpoint().address(), writer.slowDown());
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
        if (positions != null) {
            positions.clear();
        }
        readings++;
    }

    /** Discards unwritten records. */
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
        try (Connection connection = Targets.connect(config)) {
            PositionTable table = PositionTable.find(connection, Targets.dialect(connection, config), config);
            if (table != null) {
                Positions.reset(connection, table, properties.getOrDefault("name", ""), partitions);
            }
        } catch (SQLException e) {
            String problem = "cannot reset the offsets in the database at " + config.endpoint().address() + ": " + e.getMessage();
            if (config.isExactlyOnce()) {
                throw new ConnectException(problem, e);
            }
            LOG.warn("connector {}: {}; they will apply if it is switched to delivery=exactly-once", properties.get("name"), problem);
        }
    }
}
