package io.millrace.compat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KafkaStreams.StateListener;
import org.apache.kafka.streams.StreamsBuilder;
import org.opentest4j.TestAbortedException;

/**
 * The main class of the job that runs Kafka's integration tests inside a node, and the methods to which
 * {@link Rewriter} redirects their calls.
 */
public final class NodeHooks {

    static final String JOB = "kafka-tests";

    /**
     * The tests set these to make Kafka's consumers, rebalances and brokers suit a small test. They would send a job to
     * Kafka Streams, although no test that is run depends on them.
     */
    private static final Pattern TUNING = Pattern.compile("(\\w+\\.)?(acks|session.timeout.ms|heartbeat.interval.ms"
            + "|max.poll.records|max.poll.interval.ms|transaction.timeout.ms|num.standby.replicas|replication.factor|poll.ms"
            + "|metrics.recording.level)");

    private static final Pattern UNSUPPORTED = Pattern.compile("cannot run it because (.*); remove the setting");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final List<KafkaStreams> STARTED = new CopyOnWriteArrayList<>();
    private static final Map<KafkaStreams, StateListener> LISTENERS = Collections.synchronizedMap(new WeakHashMap<>());

    private static volatile String lastApplicationId;
    private static String bootstrapServers;
    private static String restUrl;
    private static double processed;

    private NodeHooks() {}

    /** @param arguments the node's Kafka address and REST URL, then the arguments of {@link Runner} */
    public static void main(String[] arguments) throws IOException {
        bootstrapServers = arguments[0];
        restUrl = arguments[1];
        Runner.run(Arrays.copyOfRange(arguments, 2, arguments.length), NodeHooks::readProcessedRecords);
    }

    private static void readProcessedRecords() {
        double before = processed;
        processed = metric("millrace_stream_records_in_total");
        if (processed > before) {
            Evidence.engineRan();
        }
    }

    private static double metric(String name) {
        try (InputStream in = URI.create(restUrl + "/metrics").toURL().openStream()) {
            Matcher sample = Pattern.compile("(?m)^" + name + "\\{.*job=\"" + JOB + "\".*} (\\S+)$")
                    .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            return sample.find() ? Double.parseDouble(sample.group(1)) : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static String bootstrapServers() {
        return bootstrapServers;
    }

    /** Only the size is used. */
    public static Map<Integer, Object> brokers() {
        return Map.of(0, bootstrapServers);
    }

    /** Each test class expects a new cluster. */
    public static void startup() throws ExecutionException, InterruptedException {
        STARTED.forEach(KafkaStreams::close);
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrapServers))) {
            Set<String> topics = admin.listTopics().names().get();
            admin.deleteTopics(topics).all().get();
        }
    }

    /** Filters the settings for a new {@code KafkaStreams}. */
    public static Properties settings(Properties original) {
        if ("streams".equalsIgnoreCase(original.getProperty("group.protocol"))) {
            throw unsupported("group.protocol=streams, which a job replaces with classic");
        }
        lastApplicationId = original.getProperty("application.id");
        Properties settings = new Properties();
        settings.putAll(original);
        settings.keySet().removeIf(key -> TUNING.matcher(key.toString()).matches());
        settings.remove("dsl.store.format", "DEFAULT");
        return settings;
    }

    /** Aborts the test if the engine does not support its topology. The job is not allowed to use Kafka Streams. */
    public static void start(KafkaStreams streams) {
        String id = lastApplicationId;
        STARTED.add(streams);
        Thread.ofVirtual().start(() -> replaceIfFailed(streams, id));
        try {
            streams.start();
        } catch (RuntimeException e) {
            Matcher unsupported = UNSUPPORTED.matcher(String.valueOf(e.getMessage()));
            if (unsupported.find()) {
                streams.close();
                // Store names differ between runs.
                throw unsupported(unsupported.group(1).replaceFirst("^its store \\S+", "a store"));
            }
            throw e;
        }
    }

    private static TestAbortedException unsupported(String reason) {
        Evidence.unsupported(reason);
        return new TestAbortedException(reason);
    }

    /** The node restarts a program that does not replace a failed {@code KafkaStreams} within three seconds. */
    private static void replaceIfFailed(KafkaStreams streams, String applicationId) {
        while (!streams.state().hasCompletedShutdown()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        // The test may replace it itself.
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        if (streams.state() == KafkaStreams.State.ERROR
                && (STARTED.getLast() == streams || !applicationId.equals(lastApplicationId))) {
            StreamsBuilder builder = new StreamsBuilder();
            builder.stream("unused");
            Properties settings = new Properties();
            settings.putAll(Map.of("application.id", applicationId, "bootstrap.servers", bootstrapServers));
            new KafkaStreams(builder.build(), settings).close();
        }
    }

    public static void setStateListener(KafkaStreams streams, StateListener listener) {
        streams.setStateListener(listener);
        LISTENERS.put(streams, listener);
    }

    /** Replaces a test utility that reads a private field of {@code KafkaStreams}. */
    public static StateListener getStateListener(KafkaStreams streams) {
        return LISTENERS.get(streams);
    }

    /** Replaces a test utility that reads the lag from the metrics of Kafka's consumer. */
    public static void waitForCompletion(KafkaStreams streams, int partitions, long timeoutMs)
            throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofMillis(timeoutMs).toNanos();
        do {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("the job has not processed its input; it is " + streams.state());
            }
            Thread.sleep(POLL_INTERVAL);
            readProcessedRecords();
        } while (!Evidence.hasEngineRun() || metric("millrace_stream_lag") > 0);
    }
}
