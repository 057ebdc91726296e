package io.millrace.jdbc.source;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Polls one task's tables in turn over one connection. One thread polls; any thread may stop it. */
public final class TablePoller {

    private static final Logger LOG = LoggerFactory.getLogger(TablePoller.class);
    /** A poll must return regularly, so that the runtime can pause the task, for example. */
    private static final long MAX_WAIT_MS = 500;

    private static final long STOP_TIMEOUT_MS = 1_000;

    private final SourceConfig config;
    private final Connections connections;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final List<ScheduledTable> tables = new ArrayList<>();
    private final ReentrantLock polling = new ReentrantLock();
    /** Written under the lock; read without it to abort a slow statement. */
    private volatile Connection connection;

    private Dialect dialect;

    /** A table and the time of its next poll. */
    private static final class ScheduledTable {

        private final TableReader reader;
        private long dueNanos = System.nanoTime();

        ScheduledTable(TableReader reader) {
            this.reader = reader;
        }
    }

    /** @param offsets returns the last committed offset of a partition, or null */
    public TablePoller(
            Map<String, String> properties,
            Connections connections,
            Function<Map<String, String>, Map<String, Object>> offsets) {
        this.config = new SourceConfig(properties);
        this.connections = connections;
        String prefix = config.getString(SourceConfig.PREFIX);
        List<Origin> origins = config.hasQuery()
                ? List.of(Origin.of(config.query(), prefix))
                : TableId.split(properties.getOrDefault(SourceConfig.TABLES, "")).stream()
                        .map(table -> Origin.of(table, prefix))
                        .toList();
        Semaphore readAheadPermit = new Semaphore(1);
        origins.forEach(origin -> tables.add(new ScheduledTable(
                new TableReader(config, origin, offsets.apply(origin.partition()), connections, readAheadPermit))));
    }

    /**
     * @return new rows, null if there are none yet
     * @throws RetriableException if the database is unreachable or returns an error; the next call retries
     */
    public List<SourceRecord> poll() throws InterruptedException {
        ScheduledTable next = null;
        for (ScheduledTable scheduled : tables) {
            next = next == null || scheduled.dueNanos - next.dueNanos < 0 ? scheduled : next;
        }
        long waitNanos = next == null ? TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MS) : next.dueNanos - System.nanoTime();
        if (waitNanos > 0
                && (stopping.await(
                                Math.min(waitNanos, TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MS)), TimeUnit.NANOSECONDS)
                        || waitNanos > TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MS))) {
            return null;
        }
        polling.lock();
        try {
            return stopping.getCount() == 0 ? null : read(next);
        } finally {
            polling.unlock();
        }
    }

    private List<SourceRecord> read(ScheduledTable next) {
        try {
            connect();
            if (next == null) {
                throw new RetriableException("no readable table exists yet at " + connections.redactedUrl()
                        + new TableFilter(config) + "; reading starts as soon as one is created");
            }
            List<SourceRecord> records = next.reader.step(connection, dialect);
            endTransaction();
            next.dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(next.reader.pauseMs());
            return records.isEmpty() ? null : records;
        } catch (SQLException e) {
            disconnect();
            if (next != null) {
                // Postpone this table so that it does not block the others.
                next.dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(config.getLong("poll.interval.ms"));
            }
            throw new RetriableException(
                    (next == null ? "the database" : next.reader.origin()) + " at " + connections.redactedUrl()
                            + " cannot be read, will retry: " + SqlErrors.describe(e),
                    e);
        }
    }

    private void connect() throws SQLException {
        if (connection == null) {
            connection = connections.open();
            dialect = Dialect.of(connection, config);
            String problem = dialect.problem(connection);
            if (problem != null) {
                throw new SQLException(problem);
            }
            connection.commit();
        }
    }

    /** Ends the read-only transaction. The rows that were read stay valid even if this fails. */
    private void endTransaction() {
        try {
            connection.commit();
        } catch (SQLException e) {
            LOG.debug("cannot end the transaction", e);
            disconnect();
        }
    }

    private void disconnect() {
        tables.forEach(scheduled -> scheduled.reader.disconnected());
        closeQuietly(connection);
        connection = null;
    }

    /** Stops reading, and aborts a query that does not finish in time. */
    public void stop() throws InterruptedException {
        stopping.countDown();
        if (polling.tryLock(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
            try {
                disconnect();
            } finally {
                polling.unlock();
            }
        } else {
            Connection busy = connection;
            tables.forEach(scheduled -> scheduled.reader.abort());
            try {
                if (busy != null) {
                    // The polling thread then fails and closes everything else.
                    busy.abort(Runnable::run);
                }
            } catch (SQLException e) {
                LOG.debug("cannot abort the statement", e);
            }
        }
    }

    /** Also ends the transaction. Never throws, so that it cannot mask the original error. */
    static void closeQuietly(Connection connection) {
        if (connection != null) {
            try {
                connection.close();
            } catch (SQLException e) {
                LOG.debug("cannot close the connection", e);
            }
        }
    }
}
