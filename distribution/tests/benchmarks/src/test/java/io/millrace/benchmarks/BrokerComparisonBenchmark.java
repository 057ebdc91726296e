package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.OperatorActions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
 * <p>{@code -Dmillrace.broker.only=REGEX} selects workloads by name. {@code -Dmillrace.broker.seconds} and
 * {@code -Dmillrace.broker.warm.up.seconds} set the length of each measurement and of each workload's warm-up.
 */
@Timeout(3_600)
class BrokerComparisonBenchmark {

    private static final int ROUNDS = Integer.getInteger("millrace.throughput.rounds", 3);
    private static final Duration MEASURED = Duration.ofSeconds(Integer.getInteger("millrace.broker.seconds", 5));
    private static final Duration WARM_UP =
            Duration.ofSeconds(Integer.getInteger("millrace.broker.warm.up.seconds", 15));
    private static final Pattern ONLY = Pattern.compile(System.getProperty("millrace.broker.only", ""));
    private static final int SMALL = 100;
    private static final int LARGE = 1_024;
    private static final Map<String, String> LARGE_BATCHES =
            Map.of("acks", "all", "batch.size", "65536", "linger.ms", "10");
    private static final String MEMORY = "peak resident memory, MB";

    /** Runs once and reports its figures. */
    private interface Measurement {

        void run(BrokerLoad load, Report report) throws Exception;
    }

    private interface Report {

        void add(String unit, double value);

        default void add(BrokerLoad.Rate rate) {
            add("records/s", rate.recordsPerSecond());
            add("broker CPU, us/record", rate.brokerCpu());
            add("client CPU, us/record", rate.clientCpu());
        }
    }

    /** @param diskBound whether the same writes are also measured without a broker */
    private record Workload(String name, boolean diskBound, Measurement measurement) {}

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
                        produce("100 B, acks=all, defaults", 1, SMALL, Map.of()),
                        produce("1 KB, acks=all, 64 KB batches", 1, LARGE, LARGE_BATCHES),
                        new Workload("1 KB, consume", false, (load, report) -> report.add(load.consume(LARGE))),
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
                        produce("100 B, acks=all, 64 KB batches", 1, SMALL, LARGE_BATCHES),
                        produce("1 KB, acks=all, 64 KB batches", 1, LARGE, LARGE_BATCHES),
                        latency()));
    }

    @Test
    void oneNodeOverTls() throws Exception {
        ComparedTls tls = ComparedTls.create(directory);
        List<Workload> workloads = List.of(
                new Workload(
                        "TLS, 1 KB, acks=all, 64 KB batches",
                        false,
                        (load, report) -> report.add(load.produce(1, LARGE, LARGE_BATCHES))),
                new Workload("TLS, 1 KB, consume", false, (load, report) -> report.add(load.consume(LARGE))));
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
        return new Workload(
                name, bytes == LARGE, (load, report) -> report.add(load.produce(producers, bytes, settings)));
    }

    private static Workload latency() {
        return new Workload("100 B, acks=all, one at a time", false, (load, report) -> {
            double[] millis = load.latencies(SMALL);
            report.add("median, ms", millis[millis.length / 2]);
            report.add("p99, ms", millis[millis.length * 99 / 100]);
        });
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
                workload.measurement().run(new BrokerLoad(system, WARM_UP), (_, _) -> {});
            }
        }
        for (int round = 0; round < ROUNDS; round++) {
            for (Workload workload : workloads) {
                for (ComparedCluster system : round % 2 == 0 ? systems : systems.reversed()) {
                    workload.measurement().run(new BrokerLoad(system, MEASURED), report(workload, system.name()));
                }
                if (workload.diskBound()) {
                    Path files = Files.createDirectory(directory.resolve("bare"));
                    report(workload, "bare disk").add(BareDisk.measure(files, nodes, LARGE, MEASURED));
                    OperatorActions.delete(files);
                    assertThat(new ProcessBuilder("sync").start().waitFor()).isZero();
                }
            }
        }
        systems.forEach(system -> comparison.add(MEMORY, system.name(), system.peakMegabytes()));
        System.out.println("RESULT " + nodes + " node(s)");
        comparison.print();
    }

    private Report report(Workload workload, String system) {
        return (unit, value) -> comparison.add(workload.name() + ": " + unit, system, value);
    }
}
