package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.OperatorActions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares throughput, latency, CPU time and memory with Apache Kafka, on one node and on three. Both systems run
 * throughout and take turns under load.
 *
 * <p>{@code -Dmillrace.broker.only=REGEX} selects workloads by name. {@code -Dmillrace.broker.seconds} sets the length
 * of each measurement, and {@code -Dmillrace.broker.warm.up.seconds} the limit of each workload's warm-up.
 */
@Timeout(3_600)
class BrokerComparisonBenchmark {

    private static final int ROUNDS = Integer.getInteger("millrace.throughput.rounds", 3);
    private static final Duration MEASURED = Duration.ofSeconds(Integer.getInteger("millrace.broker.seconds", 5));
    private static final Duration MAX_WARM_UP =
            Duration.ofSeconds(Integer.getInteger("millrace.broker.warm.up.seconds", 60));
    /** A system is warm when this many runs in a row were not clearly faster than its best run before. */
    private static final int STABLE_RUNS = 2;

    private static final double CLEARLY_FASTER = 1.05;
    private static final Pattern ONLY = Pattern.compile(System.getProperty("millrace.broker.only", ""));
    private static final int SMALL = 100;
    private static final int LARGE = 1_024;
    private static final int DEFAULT_BATCH = 16 * 1024;
    private static final int LARGE_BATCH = 64 * 1024;
    private static final Map<String, String> LARGE_BATCHES =
            Map.of("acks", "all", "batch.size", Integer.toString(LARGE_BATCH), "linger.ms", "10");
    private static final String DEFAULTS = "defaults";
    private static final String MEMORY = "peak resident memory, MB";

    private interface Measurement {

        /** Runs once, reports its figures, and returns how many records it handled per second. */
        double run(BrokerLoad load, Report report) throws Exception;
    }

    private interface Report {

        void add(String unit, double value);

        default double add(BrokerLoad.Rate rate) {
            add("records/s", rate.recordsPerSecond());
            add("broker CPU, us/record", rate.brokerCpu());
            add("client CPU, us/record", rate.clientCpu());
            return rate.recordsPerSecond();
        }

        default double addLatencies(double[] sortedMillis) {
            double median = sortedMillis[sortedMillis.length / 2];
            add("median, ms", median);
            add("p99, ms", sortedMillis[sortedMillis.length * 99 / 100]);
            return 1e3 / median;
        }
    }

    private interface BareMeasurement {

        void run(Path directory, int replicas, Report report) throws Exception;
    }

    /**
     * @param allDurabilities whether each system also runs with the other's default durability
     * @param onBareDisk the writes that are also measured without a broker, or null
     */
    private record Workload(String name, Measurement measurement, boolean allDurabilities, BareMeasurement onBareDisk) {

        Workload(String name, Measurement measurement) {
            this(name, measurement, false, null);
        }

        Workload withAllDurabilities() {
            return new Workload(name, measurement, true, onBareDisk);
        }
    }

    @TempDir
    private Path directory;

    private final ComparedFigures comparison = new ComparedFigures();

    @BeforeAll
    static void recordTheAotCache() throws Exception {
        // Otherwise the first node would record it in the background.
        assertThat(Millrace.command(Duration.ofMinutes(3), "record-start").exitCode())
                .isZero();
    }

    @Test
    void oneNode() throws Exception {
        compare(
                1,
                List.of(
                        produce("100 B, acks=all, 16 KB batches", 1, SMALL, Map.of())
                                .withAllDurabilities(),
                        produce("1 KB, acks=all, 16 KB batches", 1, LARGE, Map.of()),
                        produce("1 KB, acks=all, 64 KB batches", 1, LARGE, LARGE_BATCHES)
                                .withAllDurabilities(),
                        prepared("100 B, prepared 16 KB batches", SMALL, DEFAULT_BATCH)
                                .withAllDurabilities(),
                        prepared("1 KB, prepared 64 KB batches", LARGE, LARGE_BATCH)
                                .withAllDurabilities(),
                        new Workload("1 KB, consume", (load, report) -> report.add(load.consume(LARGE))),
                        latency()));
    }

    @Test
    void threeNodes() throws Exception {
        compare(
                3,
                List.of(
                        produce("100 B, acks=1, 8 KB batches", 1, SMALL, linkedIn("1")),
                        produce("100 B, acks=1, 8 KB batches, 3 producers", 3, SMALL, linkedIn("1")),
                        produce("100 B, acks=all, 8 KB batches", 1, SMALL, linkedIn("all")),
                        produce("100 B, acks=all, 16 KB batches", 1, SMALL, Map.of()),
                        produce("1 KB, acks=all, 16 KB batches", 1, LARGE, Map.of()),
                        produce("100 B, acks=all, 64 KB batches", 1, SMALL, LARGE_BATCHES),
                        produce("1 KB, acks=all, 64 KB batches", 1, LARGE, LARGE_BATCHES),
                        prepared("1 KB, prepared 64 KB batches", LARGE, LARGE_BATCH),
                        latency()));
    }

    @Test
    void oneNodeOverTls() throws Exception {
        ComparedTls tls = ComparedTls.create(directory);
        List<Workload> workloads = List.of(
                produce("TLS, 100 B, acks=all, 16 KB batches", 1, SMALL, Map.of()),
                produce("TLS, 1 KB, acks=all, 16 KB batches", 1, LARGE, Map.of()),
                produce("TLS, 1 KB, acks=all, 64 KB batches", 1, LARGE, LARGE_BATCHES),
                new Workload("TLS, 1 KB, consume", (load, report) -> report.add(load.consume(LARGE))));
        try (ComparedCluster ours = ComparedCluster.millrace(directory.resolve("millrace"), tls);
                ComparedCluster kafka = ComparedCluster.kafka(directory.resolve("kafka"), tls)) {
            compare(1, List.of(ours, kafka), workloads);
        }
    }

    /** The producer settings of LinkedIn's 2014 benchmark of Kafka. */
    private static Map<String, String> linkedIn(String acks) {
        return Map.of(
                "acks", acks,
                "batch.size", "8196",
                "buffer.memory", "67108864",
                "linger.ms", "0",
                "enable.idempotence", "false");
    }

    private static Workload produce(String name, int producers, int bytes, Map<String, String> settings) {
        return new Workload(name, (load, report) -> report.add(load.produce(producers, bytes, settings)));
    }

    private static Workload prepared(String name, int bytes, int batchBytes) {
        return new Workload(
                name,
                (load, report) -> report.add(load.producePrepared(bytes, batchBytes)),
                false,
                (files, replicas, report) ->
                        report.add(BareDisk.measure(files, replicas, bytes, batchBytes, MEASURED)));
    }

    private static Workload latency() {
        return new Workload(
                "100 B, acks=all, one at a time",
                (load, report) -> report.addLatencies(load.latencies(SMALL)),
                true,
                (files, replicas, report) -> report.addLatencies(BareDisk.latencies(files, replicas, MEASURED)));
    }

    private void compare(int nodes, List<Workload> workloads) throws Exception {
        try (ComparedCluster ours = ComparedCluster.millrace(directory.resolve("millrace"), nodes);
                ComparedCluster kafka = ComparedCluster.kafka(directory.resolve("kafka"), nodes)) {
            compare(nodes, List.of(ours, kafka), workloads);
        }
    }

    private void compare(int nodes, List<ComparedCluster> systems, List<Workload> all) throws Exception {
        List<Workload> workloads = all.stream()
                .filter(workload -> ONLY.matcher(workload.name()).find())
                .toList();
        for (Workload workload : workloads) {
            for (ComparedCluster system : systems) {
                warmUp(workload, system);
            }
        }
        for (int round = 0; round < ROUNDS; round++) {
            for (Workload workload : workloads) {
                for (ComparedCluster system : round % 2 == 0 ? systems : systems.reversed()) {
                    measure(workload, system);
                }
                if (workload.onBareDisk() != null) {
                    measureBareDisk(workload, nodes);
                }
            }
        }
        systems.forEach(system -> comparison.add(MEMORY, system.name(), system.peakMegabytes()));
        System.out.println("RESULT " + nodes + " node(s)");
        comparison.print();
    }

    private static void warmUp(Workload workload, ComparedCluster system) throws Exception {
        long start = System.nanoTime();
        double best = 0;
        int stableRuns = 0;
        while (stableRuns < STABLE_RUNS && System.nanoTime() - start < MAX_WARM_UP.toNanos()) {
            BrokerLoad load = new BrokerLoad(system, system.defaultDurability(), MEASURED);
            double rate = workload.measurement().run(load, (_, _) -> {});
            stableRuns = rate > best * CLEARLY_FASTER ? 0 : stableRuns + 1;
            best = Math.max(best, rate);
        }
        if (stableRuns < STABLE_RUNS) {
            System.out.println("RESULT " + workload.name() + ": " + system.name() + " was not stable after warm-up");
        }
    }

    /** The run with a system's default durability counts in two rows. */
    private void measure(Workload workload, ComparedCluster system) throws Exception {
        for (Durability durability : Durability.values()) {
            List<String> rows = new ArrayList<>();
            if (durability == system.defaultDurability()) {
                rows.add(DEFAULTS);
            }
            if (workload.allDurabilities()) {
                rows.add(durability.row());
            }
            if (!rows.isEmpty()) {
                BrokerLoad load = new BrokerLoad(system, durability, MEASURED);
                workload.measurement().run(load, report(workload, rows, system.name()));
            }
        }
    }

    private void measureBareDisk(Workload workload, int replicas) throws Exception {
        Path files = Files.createDirectory(directory.resolve("bare"));
        workload.onBareDisk().run(files, replicas, report(workload, List.of(DEFAULTS), BareDisk.NAME));
        OperatorActions.delete(files);
        assertThat(new ProcessBuilder("sync").start().waitFor()).isZero();
    }

    private Report report(Workload workload, List<String> rows, String system) {
        return (unit, value) ->
                rows.forEach(row -> comparison.add(workload.name() + ", " + row + ": " + unit, system, value));
    }
}
