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
 * What one task writes, over one connection. A small batch is in the tables when {@link #put} returns, unless it follows a large one. Of large ones the database
 * writes some while the next are read; these are kept here until they are written, and whatever the database cannot take now, for a reason that is not in its records,
 * is tried again. For one thread.
 */
public final class Writing {

    private static final Logger LOG = LoggerFactory.getLogger(Writing.class);

    /** Far from the time after which a server counts as away. */
    private static final long QUICK_NANOS = 5_000_000_000L;
    /** From here on there is more to come, and whoever writes it sooner is better off than who is told at once. */
    private static final int MANY = 500;
    /** How long what was taken waits for further records. */
    private static final long LINGER_MS = 50;
    /** Rows of this size are worth the memory of one batch only. */
    private static final int LARGE_ROW = 4_000;

    private final SinkConfig config;
    private final String connector;
    private final SinkTaskContext context;
    private final UnaryOperator<String> topicIds;
    private final DriverPlugins drivers;
    private final Truncations truncations;
    private final Writer writer;
    private final Transactions transactions;
    /** Of the batch that is being written; each is reported once, however often the batch is tried. */
    private final Set<SinkRecord> reported = Collections.newSetFromMap(new IdentityHashMap<>());
    private Dialect dialect;
    private Changes changes;
    private Connection connection;
    /** Null until the first batch, and where each record is written at least once. */
    private Positions positions;
    private boolean decided;
    private int failures;
    /** How often the catalogue and the positions were forgotten. */
    private int readings;
    /** What has been taken and is being written, or was refused; and what comes behind it. */
    private Batch begun;
    private Batch waiting;
    private boolean lastWasLarge;

    /** @param topicIds tells a topic from a later one of the same name */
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

    /** What the operator should know although the task runs. */
    public List<String> warnings() {
        return truncations.warnings();
    }

    /** The partitions come to this task. */
    public void opened(Collection<TopicPartition> partitions) {
        forget(partitions);
    }

    /** The partitions leave it, after a {@link #flush}; what that could not write comes to somebody else. */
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
        // What waits was made of records that may be others' by now.
        readings++;
    }

    /**
     * Takes a batch.
     *
     * @throws RetriableException if the same records are to be given again
     */
    public void put(Collection<SinkRecord> records) {
        if (records.isEmpty()) {
            settle();
            return;
        }
        // Each fetch ends with a small batch. To wait for that one would have the database and this thread take turns.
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

    /** @return null if the records are better written alone */
    private Batch read(Collection<SinkRecord> records) {
        try {
            connect();
            int reading = readings;
            Positions.Rest rest = positions == null ? new Positions.Rest(records, Map.of()) : positions.unwritten(this::idle, records);
            Refusals refusals = new Refusals(true);
            Batch batch = new Batch(rest.records(), changes.of(this::idle, rest.records(), refusals), rest.ends(), reading);
            return refusals.all().isEmpty() ? batch : null;
        } catch (SQLException e) {
            // Whatever it is, it happens again.
            return null;
        }
    }

    private Connection idle() throws SQLException {
        settle();
        connect();
        return connection;
    }

    /** Whatever goes wrong is found when the batch is settled: its records have been taken. */
    private void begin() {
        Batch next = waiting;
        waiting = null;
        begun = next;
        Connection used = connection;
        boolean stale = used == null || next.reading() != readings;
        transactions.begin(() -> {
            if (stale) {
                throw new SQLException("the table or its positions may be others by now");
            }
            writer.write(used, Run.ofTables(next.changes()));
            if (positions != null) {
                positions.store(used, next.ends());
            }
            used.commit();
        });
    }

    /** Waits until all is written that was taken. */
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

    /** Readies the connection for another try, or gives it up. */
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

    /** @return whether all that was taken is written; what is not is tried again with the next batch */
    public boolean flush() {
        try {
            settle();
            return true;
        } catch (RuntimeException e) {
            LOG.debug("what was taken is not written yet", e);
            return false;
        }
    }

    /** Writes records, and is done when they are committed. */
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
            // After the commit, so that a batch that is given again reports its bad records once.
            refusals.all().forEach(refusal -> reporter.report(refusal.record(), refusal.problem()));
        } else {
            positions.stored(rest.ends());
        }
    }

    /** Nobody gives a record again that the positions have passed: one that is left out must have been reported before. */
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
                    throw new ConnectException("interrupted while a refused record was reported", e);
                } catch (ExecutionException e) {
                    throw new ConnectException("a refused record cannot be reported: " + e.getCause().getMessage(), e.getCause());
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
            // Nobody may write over it who does not know yet whether the offsets go there, too.
            disconnect();
            throw e;
        }
    }

    /** @return null if the offsets cannot be kept in the database, and nobody demands it */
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
            LOG.warn("connector {} may write records again after a crash: {}", connector, e.getMessage());
            return null;
        }
    }

    private ConnectException later(int records, SQLException e) {
        String address = config.endpoint().address();
        slowDownAfter(e);
        if (failures++ >= config.getInt("max.retries")) {
            failures = 0;
            return new ConnectException("cannot write " + records + " records to " + address + ", which are kept: " + e.getMessage(), e);
        }
        context.timeout(config.getInt("retry.backoff.ms"));
        return new RetriableException("the database at " + address + " is away or does not take records now: " + e.getMessage() + "; they are kept, try "
                + failures + " of " + config.getInt("max.retries"), e);
    }

    private void slowDownAfter(SQLException failure) {
        if (failure.getCause() instanceof SocketTimeoutException) {
            LOG.warn("the database at {} did not answer in time; {} rows are sent at once until it is quick again", config.endpoint().address(), writer.slowDown());
        }
    }

    /** Ends the transaction, too. It cannot hide why that is done. */
    private void disconnect() {
        if (connection != null) {
            try {
                connection.close();
            } catch (SQLException e) {
                LOG.debug("closing the connection", e);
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

    /** Gives up what is not written. */
    public void close() {
        transactions.close(connection);
        disconnect();
    }

    /**
     * Has a connector that does not run begin where its consumer group says.
     *
     * @param partitions none stands for all
     * @throws ConnectException if the database cannot be asked, while the offsets in it count
     */
    public static void reset(Map<String, String> properties, Collection<TopicPartition> partitions) {
        SinkConfig config = new SinkConfig(properties);
        try (Connection connection = Targets.connect(config)) {
            PositionTable table = PositionTable.find(connection, Targets.dialect(connection, config), config);
            if (table != null) {
                Positions.reset(connection, table, properties.getOrDefault("name", ""), partitions);
            }
        } catch (SQLException e) {
            String problem = "the offsets in the database at " + config.endpoint().address() + " are not changed: " + e.getMessage();
            if (config.isExactlyOnce()) {
                throw new ConnectException(problem, e);
            }
            LOG.warn("connector {}: {}; they count if it is set to delivery=exactly-once", properties.get("name"), problem);
        }
    }
}
