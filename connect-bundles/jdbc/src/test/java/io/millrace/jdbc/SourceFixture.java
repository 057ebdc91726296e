package io.millrace.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceConnectorContext;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** Runs a JDBC source in place of the Connect runtime, and can restart its tasks from their last offsets. */
final class SourceFixture implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Map<String, String> properties;
    private final Map<Map<String, ?>, Map<String, ?>> offsets = new HashMap<>();
    private final List<JdbcSourceTask> tasks = new ArrayList<>();
    private final List<String> errors = new ArrayList<>();
    private JdbcSourceConnector connector;
    private volatile boolean reconfigured;
    private int maxPollSize;

    /** @param more additional settings, as alternating names and values */
    SourceFixture(SinkFixture database, String... more) {
        this(database.properties(), more);
    }

    /** @param database the connection URL and credentials */
    SourceFixture(Map<String, String> database, String... more) {
        properties = new HashMap<>(Map.of(
                "name", "source", "topic.prefix", "", "poll.interval.ms", "20", "table.poll.interval.ms", "100"));
        properties.putAll(database);
        for (int i = 0; i < more.length; i += 2) {
            properties.put(more[i], more[i + 1]);
        }
        start();
    }

    /** Starts from the offsets of the last polled records. */
    void start() {
        connector = new JdbcSourceConnector();
        connector.initialize(SourceConnectorContext.class.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SourceConnectorContext.class}, (_, method, _) -> {
                    reconfigured |= method.getName().equals("requestTaskReconfiguration");
                    return null;
                })));
        connector.start(properties);
        startTasks();
    }

    private void startTasks() {
        connector.taskConfigs(2).forEach(config -> {
            JdbcSourceTask task = new JdbcSourceTask();
            OffsetStorageReader reader = OffsetStorageReader.class.cast(Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {OffsetStorageReader.class},
                    (_, _, arguments) -> offsets.get(arguments[0])));
            task.initialize(SourceTaskContext.class.cast(Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {SourceTaskContext.class},
                    (_, method, _) -> method.getName().equals("offsetStorageReader") ? reader : config)));
            task.start(config);
            tasks.add(task);
        });
    }

    int tasks() {
        return tasks.size();
    }

    /** Returns the messages of the retriable errors that polls threw. */
    List<String> errors() {
        return errors;
    }

    /** Returns the size of the largest poll. */
    int maxPollSize() {
        return maxPollSize;
    }

    /** One poll of each task. */
    List<SourceRecord> poll() throws InterruptedException {
        if (reconfigured) {
            reconfigured = false;
            tasks.forEach(JdbcSourceTask::stop);
            tasks.clear();
            startTasks();
        }
        List<SourceRecord> records = new ArrayList<>();
        for (JdbcSourceTask task : tasks) {
            try {
                List<SourceRecord> polled = task.poll();
                if (polled != null) {
                    maxPollSize = Math.max(maxPollSize, polled.size());
                    records.addAll(polled);
                }
            } catch (RetriableException e) {
                errors.add(e.getMessage());
            }
        }
        records.stream()
                .filter(record -> record.sourceOffset() != null)
                .forEach(record -> offsets.put(record.sourcePartition(), record.sourceOffset()));
        return records;
    }

    /** Returns the next records; fails if the last poll returned more. */
    List<SourceRecord> records(int count) throws InterruptedException {
        List<SourceRecord> records = new ArrayList<>();
        await(count + " records", () -> {
            records.addAll(poll());
            return records.size() >= count;
        });
        assertThat(records).hasSize(count);
        return records;
    }

    /** Returns one column of the next records, restarting the source after each poll. */
    List<Object> valuesWithRestarts(int count, String column) throws InterruptedException {
        List<Object> values = new ArrayList<>();
        await("rows in spite of restarts", () -> {
            values.addAll(values(poll(), column));
            close();
            start();
            return values.size() >= count;
        });
        return values;
    }

    /** Polls until the column has this value. */
    void awaitValue(String column, Object value) throws InterruptedException {
        await(column + "=" + value, () -> values(poll(), column).contains(value));
    }

    /** Polls until a poll returns no records and has failed, and returns the first error message. */
    String awaitError() throws InterruptedException {
        await("a retriable error", () -> poll().isEmpty() && !errors.isEmpty());
        return errors.getFirst();
    }

    private interface Attempt {

        boolean succeeds() throws InterruptedException;
    }

    private void await(String description, Attempt attempt) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!attempt.succeeds()) {
            assertThat(System.nanoTime())
                    .as("%s within %s; errors: %s", description, TIMEOUT, errors)
                    .isLessThan(deadline);
        }
    }

    /** One column of the next records. */
    List<Object> values(int count, String column) throws InterruptedException {
        return values(records(count), column);
    }

    static List<Object> values(List<SourceRecord> records, String column) {
        return records.stream()
                .map(record -> ((Struct) record.value()).get(column))
                .toList();
    }

    @Override
    public void close() {
        tasks.forEach(JdbcSourceTask::stop);
        tasks.clear();
        connector.stop();
    }
}
