package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Pause;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Measures how fast the rows of a table reach a topic, and the total CPU time of the processes involved. Prints and
 * records each measurement.
 */
final class RowMeter implements AutoCloseable {

    static final int ROWS = Integer.getInteger("millrace.database.rows", 200_000);
    static final int ROUNDS = Integer.getInteger("millrace.throughput.rounds", 3);
    static final Set<String> LANES =
            Set.of(System.getProperty("millrace.database.lanes", "source,sink,snapshot,changes,delay")
                    .split(","));
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final String name;
    private final Supplier<String> output;
    private final List<ProcessHandle> processes;
    private final KafkaConsumer<String, String> consumer;
    private final Map<String, List<Double>> measurements = new LinkedHashMap<>();

    /** @param output supplies the log that is shown if rows do not arrive */
    RowMeter(String name, String bootstrap, Supplier<String> output, ProcessHandle... processes) {
        this.name = name;
        this.output = output;
        this.processes = List.of(processes);
        this.consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "isolation.level",
                        "read_committed",
                        "allow.auto.create.topics",
                        "false"),
                new StringDeserializer(),
                new StringDeserializer());
    }

    /** Creates a fresh table with rows of about 100 bytes. */
    static void fill(Statement database) throws SQLException {
        database.execute("DROP TABLE IF EXISTS rows");
        database.execute("CREATE TABLE rows (id int PRIMARY KEY, name text, amount double precision, note text)");
        database.execute(
                "INSERT INTO rows SELECT n, 'customer ' || n % 1000, n * 0.25, repeat('x', 60) FROM generate_series(1, "
                        + ROWS + ") n");
        database.execute("VACUUM ANALYZE rows");
        database.execute("CHECKPOINT");
    }

    /** Measures from when a fifth of the rows has arrived until all have. Polls rarely, to keep the overhead low. */
    void measureThroughput(String description, LongSupplier rowCount) {
        await(description + " to begin", () -> rowCount.getAsLong() >= ROWS / 5);
        long initialRows = rowCount.getAsLong();
        assertThat(initialRows)
                .as("rows at the first poll; more rows are needed to measure throughput")
                .isLessThan(ROWS);
        long start = System.nanoTime();
        long startCpuNanos = cpuNanos();
        await(description + " to finish", () -> rowCount.getAsLong() >= ROWS);
        double rows = ROWS - initialRows;
        report(description + ", rows/s", rows * 1e9 / (System.nanoTime() - start));
        report(description + ", us of CPU time per row", (cpuNanos() - startCpuNanos) / 1e3 / rows);
    }

    /** Runs the selected measurements on a CDC connector that has just been created for the table. */
    void capture(Statement database, String topic, int singleChanges, Duration maxPause) throws SQLException {
        measureThroughput("snapshot", () -> endOffset(topic));
        long before = endOffset(topic);
        await(
                "streaming to start",
                () -> number(database, "SELECT count(*) FROM pg_replication_slots WHERE active") == 1);
        if (LANES.contains("changes")) {
            database.execute("UPDATE rows SET amount = amount + 1");
            measureThroughput("changes", () -> endOffset(topic) - before);
        }
        if (LANES.contains("delay")) {
            measureLatency(database, topic, singleChanges, maxPause);
        }
    }

    /**
     * Measures the latency from commit to consumer, one change at a time. The changes are randomly spaced, because a
     * connector may poll at intervals.
     */
    private void measureLatency(Statement database, String topic, int changes, Duration maxPause) throws SQLException {
        TopicPartition partition = new TopicPartition(topic, 0);
        consumer.assign(List.of(partition));
        consumer.seekToEnd(List.of(partition));
        consumer.position(partition);
        Random random = new Random(1);
        long[] nanos = new long[changes];
        for (int i = 0; i < changes; i++) {
            LockSupport.parkNanos(random.nextLong(maxPause.toNanos()));
            database.execute("UPDATE rows SET amount = -1 WHERE id = " + (i + 1));
            long start = System.nanoTime();
            List<ConsumerRecord<String, String>> records = List.of();
            while (records.isEmpty()) {
                assertThat(System.nanoTime() - start)
                        .as("nanoseconds that change %d takes", i)
                        .isLessThan(TIMEOUT.toNanos());
                records = consumer.poll(TIMEOUT).records(partition);
            }
            nanos[i] = System.nanoTime() - start;
            assertThat(records)
                    .singleElement()
                    .satisfies(change -> assertThat(change.value()).contains("\"amount\":-1.0"));
        }
        Arrays.sort(nanos);
        report("a single change, ms (median)", nanos[changes / 2] / 1e6);
        report("a single change, ms (p99)", nanos[changes * 99 / 100] / 1e6);
    }

    /** Returns the end offset, which also counts transaction markers (about one in thousands of records). */
    long endOffset(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        List<PartitionInfo> partitions = consumer.partitionsFor(topic);
        return partitions == null || partitions.isEmpty()
                ? 0
                : consumer.endOffsets(List.of(partition)).get(partition);
    }

    static long number(Statement database, String sql) {
        try (ResultSet row = database.executeQuery(sql)) {
            row.next();
            return row.getLong(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    void await(String description, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline || !processes.stream().allMatch(ProcessHandle::isAlive)) {
                throw new AssertionError(name + ": timed out waiting for " + description + ":\n" + output.get());
            }
            Pause.aMoment();
        }
    }

    private long cpuNanos() {
        return processes.stream()
                .mapToLong(process ->
                        process.info().totalCpuDuration().orElseThrow().toNanos())
                .sum();
    }

    void report(String description, double value) {
        System.out.printf("%s: %s: %,.1f%n", name, description, value);
        measurements.computeIfAbsent(description, _ -> new ArrayList<>()).add(value);
    }

    /** Returns the median over the rounds for each measurement. */
    Map<String, Double> medians() {
        Map<String, Double> medians = new LinkedHashMap<>();
        measurements.forEach((description, values) -> medians.put(
                description,
                values.stream().sorted().skip(values.size() / 2).findFirst().orElseThrow()));
        return medians;
    }

    @Override
    public void close() {
        consumer.close();
    }
}
