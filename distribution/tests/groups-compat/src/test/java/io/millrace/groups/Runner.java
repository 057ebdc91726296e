package io.millrace.groups;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.opentest4j.TestAbortedException;

/** Runs Kafka's tests one at a time, and appends a line for each to a file: its outcome, its name and a detail. */
final class Runner implements TestExecutionListener {

    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private static final String REPEATED = "repeats a test with combined or separate controllers";

    /** Selects tests by {@code Class#method}. */
    private static final Pattern ONLY = Pattern.compile(System.getProperty("upstream.only", ""));

    /** The tests of single requests and of kafka-configs expect Kafka's timing; the others run sooner with Millrace's. */
    private static final Map<String, String> KAFKA_TIMING = timing("5000", "5000", "1000", "3000");

    private static final Map<String, String> MILLRACE_TIMING = timing("1000", "100", "100", "500");

    /** These stop "the broker" and assert that it was the only one. */
    static final Pattern SINGLE_BROKER = Pattern.compile("CloseOnBrokerShutdown|LeaderRestartWithoutLeadershipChange");

    private static final Duration TEST_TIMEOUT = Duration.ofMinutes(5);

    private static final Map<String, Boolean> COMBINED = new HashMap<>();
    private static volatile String current = "";
    private static volatile String skipped;
    private static volatile boolean singleRequests;

    private final PrintStream results;
    private long began;
    private int returnedClusters;
    private CompletableFuture<Void> running = new CompletableFuture<>();

    private Runner(PrintStream results) {
        this.results = results;
    }

    /** @param arguments the result file, then the lines of {@code classes.txt} to run */
    public static void main(String[] arguments) throws IOException {
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
        try (PrintStream results =
                new PrintStream(new FileOutputStream(arguments[0], true), true, StandardCharsets.UTF_8)) {
            for (String selection : List.of(arguments).subList(1, arguments.length)) {
                String[] parts = selection.split("#", 2);
                run(parts[0], Pattern.compile(parts.length == 1 ? "" : parts[1]), results);
            }
        }
        ClusterPool.close();
        // A failed test may have left threads behind.
        System.exit(0);
    }

    private static void run(String testClass, Pattern methods, PrintStream results) {
        singleRequests = testClass.startsWith("kafka.server.");
        PostDiscoveryFilter selected =
                test -> FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource method)
                        || (ONLY.matcher(name(method)).find()
                                && methods.matcher(method.getMethodName()).find()
                                && !method.getMethodName().startsWith("testClassic")));
        LauncherFactory.create(LauncherConfig.builder()
                        .enableLauncherSessionListenerAutoRegistration(false)
                        .build())
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(testClass))
                                .filters(selected)
                                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                                .configurationParameter(
                                        "junit.jupiter.testmethod.order.default", ByClusterSettings.class.getName())
                                // Kafka's limits do not allow for the start of several processes.
                                .configurationParameter("junit.jupiter.execution.timeout.mode", "disabled")
                                .build(),
                        new Runner(results));
    }

    private static Map<String, String> timing(
            String heartbeat, String minHeartbeat, String assignment, String initialDelay) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "group.initial.rebalance.delay.ms",
                initialDelay,
                "group.streams.initial.rebalance.delay.ms",
                initialDelay,
                "offsets.topic.num.partitions",
                "1",
                "transaction.state.log.num.partitions",
                "1"));
        for (String type : List.of("consumer", "share", "streams")) {
            settings.put("group." + type + ".heartbeat.interval.ms", heartbeat);
            settings.put("group." + type + ".min.heartbeat.interval.ms", minHeartbeat);
            settings.put("group." + type + ".assignment.interval.ms", assignment);
        }
        return settings;
    }

    /** Returns the server properties that apply unless the current test sets them. */
    static Map<String, String> defaults() {
        return singleRequests || current.startsWith("ConfigCommand") ? KAFKA_TIMING : MILLRACE_TIMING;
    }

    /** Tests of single requests send them to the first broker, and take it for the leader and the coordinator. */
    static boolean needsDeclaredNodes() {
        return singleRequests || SINGLE_BROKER.matcher(current).find();
    }

    static String current() {
        return current;
    }

    static RuntimeException skip(String reason) {
        skipped = reason;
        return new TestAbortedException(reason);
    }

    /** Many tests run with both placements of Kafka's controllers, which external nodes do not distinguish. */
    static void skipIfRepeated(Map<String, String> properties, boolean combined) {
        if (COMBINED.computeIfAbsent(current + properties, _ -> combined) != combined) {
            throw skip(REPEATED);
        }
    }

    private static String name(MethodSource method) {
        return method.getClassName().substring(method.getClassName().lastIndexOf('.') + 1) + "#"
                + method.getMethodName();
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        current = test.getSource().orElse(null) instanceof MethodSource method ? name(method) : test.getDisplayName();
        skipped = null;
        began = System.nanoTime();
        returnedClusters = ClusterPool.returned();
        if (test.isTest()) {
            Thread thread = Thread.currentThread();
            running = new CompletableFuture<>();
            var _ = running.orTimeout(TEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .exceptionally(_ -> {
                        thread.interrupt();
                        return null;
                    });
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        running.complete(null);
        if (skipped != null) {
            if (!skipped.equals(REPEATED)) {
                write("SKIPPED", skipped);
            }
        } else if (result.getThrowable().isPresent()) {
            System.err.println("FAILED " + test.getUniqueId());
            result.getThrowable().get().printStackTrace();
            write("FAILED", result.getThrowable().get().toString());
            // The test's clients may still be running, and would write to the next test's topics.
            ClusterPool.close();
        } else if (test.isTest() && ClusterPool.taken() > returnedClusters) {
            // The classes also have unit tests, which say nothing about the nodes.
            write("PASSED", Duration.ofNanos(System.nanoTime() - began).toMillis() + " ms");
        }
        skipped = null;
    }

    private void write(String outcome, String detail) {
        results.println(outcome + "\t" + current + "\t" + detail.replaceAll("\\s+", " "));
    }
}
