package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.Millrace;
import io.millrace.testing.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the Nexmark queries as materialized views and as Flink jobs, and compares their results and their CPU time.
 * docs/benchmarks.md has the method and the command. The system properties start with {@code millrace.nexmark.}:
 *
 * <ul>
 *   <li>{@code queries}: names with commas between them
 *   <li>{@code events}: how many are measured, after half as many for the JIT compiler
 *   <li>{@code partitions}: of each topic, and the parallelism
 *   <li>{@code commit.ms}: the commit interval of the views
 *   <li>{@code flink.results}: a directory that keeps Flink's results, so that only Millrace runs the next time
 * </ul>
 */
class NexmarkBenchmark {

    private static final String QUERIES = System.getProperty("millrace.nexmark.queries", "");
    private static final int EVENTS = Integer.getInteger("millrace.nexmark.events", 1_000_000);
    private static final int PARTITIONS = Integer.getInteger("millrace.nexmark.partitions", 1);
    private static final String FLINK_RESULTS = System.getProperty("millrace.nexmark.flink.results");
    private static final String JVM_OPTIONS =
            "-Xms3g -Xmx3g -XX:+AlwaysPreTouch -XX:-UseDynamicNumberOfCompilerThreads";
    private static final Duration IDLE_PERIOD = Duration.ofMillis(400);
    private static final Duration IDLE_CPU = Duration.ofMillis(20);
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path directory;

    private NexmarkOnFlink flink;

    /**
     * The CPU times are in microseconds for each event that the query reads.
     *
     * @param engine of the process that runs the query
     * @param jit    of that process's JIT compiler, which the other two leave out
     * @param node   of the node, which for Flink is only the broker
     */
    record Result(NexmarkTopics.Rows rows, double engine, double jit, double node) {}

    @Test
    @Timeout(3 * 3600)
    void run() throws Exception {
        assertThat(NexmarkOnFlink.LIBS)
                .as("Flink is missing; run ./mvnw -f distribution/tests/flink-peer package")
                .isDirectory();
        List<NexmarkQuery> queries = NexmarkQuery.all().stream()
                .filter(query ->
                        QUERIES.isEmpty() || List.of(QUERIES.split(",")).contains(query.name()))
                .sorted(Comparator.comparing(
                        query -> List.of(QUERIES.split(",")).indexOf(query.name())))
                .toList();
        SoftAssertions softly = new SoftAssertions();
        List<Double> ratios = new ArrayList<>();
        List<Double> ratiosWithBroker = new ArrayList<>();
        int sqlPort = Millrace.freePort();
        String options = System.getenv().getOrDefault("MILLRACE_OPTS", "") + " " + JVM_OPTIONS;
        try (Millrace node = Millrace.startWith(
                        Map.of("MILLRACE_OPTS", options),
                        directory.resolve("data"),
                        "--set",
                        "sql.listen=127.0.0.1:" + sqlPort);
                NexmarkTopics topics = new NexmarkTopics(node, PARTITIONS, new NexmarkEvents(Seed.get()));
                NexmarkOnMillrace millrace = new NexmarkOnMillrace(node, sqlPort)) {
            for (NexmarkQuery query : queries) {
                Result theirs = onFlink(query, topics, millrace.process());
                Result ours = run(millrace, query, "millrace_" + query.name(), topics, millrace.process());
                softly.assertThat(ours.rows()).as(query.name()).isEqualTo(theirs.rows());
                softly.assertThat(ours.rows().count()).as(query.name()).isPositive();
                ratios.add(ours.engine() / theirs.engine());
                ratiosWithBroker.add(ours.engine() / (theirs.engine() + theirs.node()));
                System.out.printf(
                        "%-3s %,9d rows, %s; Millrace %5.2f us (JIT %.2f), Flink %5.2f us (JIT %.2f) and its broker"
                                + " %.2f us; ratio %.2f, with Flink's broker %.2f%n",
                        query.name(),
                        ours.rows().count(),
                        ours.rows().equals(theirs.rows()) ? "equal" : "DIFFERENT",
                        ours.engine(),
                        ours.jit(),
                        theirs.engine(),
                        theirs.jit(),
                        theirs.node(),
                        ratios.getLast(),
                        ratiosWithBroker.getLast());
            }
        } finally {
            if (flink != null) {
                flink.close();
            }
        }
        System.out.printf(
                "geometric mean of %d queries: %.3f, with Flink's broker %.3f%n",
                queries.size(), geometricMean(ratios), geometricMean(ratiosWithBroker));
        softly.assertAll();
        if (QUERIES.isEmpty()) {
            assertThat(queries).hasSizeGreaterThanOrEqualTo(18);
        }
    }

    private static double geometricMean(List<Double> values) {
        return Math.exp(values.stream().mapToDouble(Math::log).average().orElseThrow());
    }

    private Result onFlink(NexmarkQuery query, NexmarkTopics topics, ProcessHandle node) throws Exception {
        Path kept = Files.createDirectories(FLINK_RESULTS == null ? directory : Path.of(FLINK_RESULTS))
                .resolve("%s-%d-%d-%d-%x.json"
                        .formatted(
                                query.name(),
                                EVENTS,
                                PARTITIONS,
                                Seed.get(),
                                query.forFlink().hashCode()));
        if (!Files.exists(kept)) {
            flink = flink != null ? flink : new NexmarkOnFlink(topics, directory.resolve("flink"), JVM_OPTIONS);
            JSON.writeValue(kept.toFile(), run(flink, query, "flink_" + query.name(), topics, node));
        }
        return JSON.readValue(kept.toFile(), Result.class);
    }

    private static Result run(
            NexmarkEngine engine, NexmarkQuery query, String name, NexmarkTopics topics, ProcessHandle node)
            throws Exception {
        // Only 8% of the events are not bids, which would be too few to measure.
        long measured = query.inputs().contains(NexmarkEvents.Kind.BID) ? EVENTS : 5L * EVENTS;
        long warmUp = measured / 2;
        for (NexmarkEvents.Kind kind : query.inputs()) {
            topics.create(name + "_" + kind.table());
        }
        engine.start(query, name);
        // In two parts, so that the code that runs after a commit is compiled, too.
        for (int part = 0; part < 2; part++) {
            topics.begin();
            topics.write(name, query, part * warmUp / 2, (part + 1) * warmUp / 2);
            process(engine, topics);
        }

        topics.begin();
        long events = topics.write(name, query, warmUp, warmUp + measured);
        // Much later events in every partition close all windows.
        long later = warmUp + measured + Duration.ofHours(1).toMillis();
        events += topics.write(name, query, later, later + (long) NexmarkEvents.CYCLE * PARTITIONS);
        awaitIdle(node);
        Duration engineBefore = ownCpu(engine.process());
        Duration jitBefore = compilerCpu(engine.process());
        Duration nodeBefore = ownCpu(node);
        process(engine, topics);
        double engineMicros = ownCpu(engine.process()).minus(engineBefore).toNanos() / 1e3 / events;
        double jitMicros = compilerCpu(engine.process()).minus(jitBefore).toNanos() / 1e3 / events;
        double nodeMicros = ownCpu(node).minus(nodeBefore).toNanos() / 1e3 / events;

        Result result = new Result(topics.rows(name), engineMicros, jitMicros, nodeMicros);
        engine.stop();
        for (NexmarkEvents.Kind kind : query.inputs()) {
            topics.delete(name + "_" + kind.table());
        }
        return result;
    }

    /** The events become visible at once, so the cost of producing them is not measured. */
    private static void process(NexmarkEngine engine, NexmarkTopics topics) throws Exception {
        topics.commit();
        awaitIdle(engine.process());
        engine.commit();
        awaitIdle(engine.process());
    }

    /** Asking an engine for its progress would add to its CPU time. */
    private static void awaitIdle(ProcessHandle process) throws InterruptedException {
        for (int idlePeriods = 0; idlePeriods < 2; ) {
            Duration before = cpu(process);
            Thread.sleep(IDLE_PERIOD);
            idlePeriods = cpu(process).minus(before).compareTo(IDLE_CPU) <= 0 ? idlePeriods + 1 : 0;
        }
    }

    private static Duration cpu(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow();
    }

    /** Compilation ends after a while, so counting it would make the figures depend on the length of the run. */
    private static Duration ownCpu(ProcessHandle process) throws IOException {
        return cpu(process).minus(compilerCpu(process));
    }

    /** Returns zero except on Linux. */
    private static Duration compilerCpu(ProcessHandle process) throws IOException {
        long nanos = 0;
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads.toList()) {
                try {
                    if (Files.readString(thread.resolve("comm")).contains(" Compiler")) {
                        String times = Files.readString(thread.resolve("schedstat"));
                        nanos += Long.parseLong(times.substring(0, times.indexOf(' ')));
                    }
                } catch (IOException _) {
                    // The thread has ended.
                }
            }
        } catch (NoSuchFileException _) {
            return Duration.ZERO;
        }
        return Duration.ofNanos(nanos);
    }
}
