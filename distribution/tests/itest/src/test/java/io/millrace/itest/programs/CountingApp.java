package io.millrace.itest.programs;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Properties;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyQueryMetadata;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.query.KeyQuery;
import org.apache.kafka.streams.query.RangeQuery;
import org.apache.kafka.streams.query.StateQueryRequest;
import org.apache.kafka.streams.query.WindowRangeQuery;
import org.apache.kafka.streams.state.QueryableStoreType;
import org.apache.kafka.streams.state.QueryableStoreTypes;

/**
 * An ordinary Kafka Streams application that knows nothing of Millrace. It counts the records of each key, serves
 * queries over HTTP and never releases that port. Its only argument is a properties file, which also names the input
 * topic and a file for its events. Some record values make it misbehave.
 */
public final class CountingApp {

    /** The resource with the jar's release. Some releases are faulty. */
    public static final String RELEASE = "counting-release.txt";

    private static final int PARTITIONS = 3;

    private static Path events;
    private static boolean hasThrown;

    private CountingApp() {}

    public static void main(String[] args) throws Exception {
        Properties properties = new Properties();
        try (Reader file = Files.newBufferedReader(Path.of(args[0]))) {
            properties.load(file);
        }
        String release;
        try (InputStream in = CountingApp.class.getClassLoader().getResourceAsStream(RELEASE)) {
            release = new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        int port = Integer.getInteger("port");
        events = Path.of(properties.getProperty("events") + "-" + port);
        if (release.equals("crashing")) {
            throw new IllegalStateException("this release cannot start");
        }
        properties.put("application.server", "localhost:" + port);
        String input = properties.getProperty("input");
        prepareInput(properties, input);

        KafkaStreams streams =
                new KafkaStreams(topology(input, release.equals("renamed") ? "totals" : "counts"), properties);
        CountDownLatch stopped = new CountDownLatch(1);
        streams.setStateListener((next, _) -> event(next.name()));
        streams.setUncaughtExceptionHandler(failure -> {
            event("handler: " + failure.getCause());
            return StreamThreadExceptionResponse.valueOf(failure.getCause().getMessage());
        });
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            event("closed: " + streams.close(Duration.ofMinutes(1)));
            stopped.countDown();
        }));
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/", exchange -> respond(exchange, streams, release));
        server.start();
        startBackgroundWork();
        streams.start();
        stopped.await();
        System.exit(0);
    }

    private static void prepareInput(Properties properties, String input) throws Exception {
        Function<Properties, Admin> connect = Admin::create;
        try (Admin admin = connect.apply(properties)) {
            if (!admin.listTopics().names().get().contains(input)) {
                // Another instance may create it first.
                admin.createTopics(List.of(new NewTopic(input, PARTITIONS, (short) 1)))
                        .all()
                        .toCompletionStage()
                        .exceptionally(_ -> null)
                        .toCompletableFuture()
                        .get();
            }
        }
        // Never closed. The topology drops a record without a key.
        new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())
                .send(new ProducerRecord<>(input, 0, 0L, null, "started"))
                .get();
    }

    /** Only the end of the JVM stops these threads. */
    private static void startBackgroundWork() {
        var _ = Executors.newSingleThreadScheduledExecutor().scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.HOURS);
        new Thread(() -> {
                    while (true) {
                        try {
                            new CountDownLatch(1).await();
                        } catch (Throwable e) {
                            event("survived " + e);
                        }
                    }
                })
                .start();
    }

    private static synchronized void event(String text) {
        try {
            Files.writeString(events, text + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Topology topology(String input, String countsStore) {
        StreamsBuilder builder = new StreamsBuilder();
        KGroupedStream<String, String> byKey = builder.stream(input, Consumed.with(Serdes.String(), Serdes.String()))
                .peek((_, value) -> obey(value))
                .groupByKey();
        byKey.count(Materialized.as(countsStore));
        byKey.windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), Duration.ofDays(1)))
                .count(Materialized.as("minutes"));
        byKey.windowedBy(SessionWindows.ofInactivityGapAndGrace(Duration.ofSeconds(30), Duration.ofDays(1)))
                .count(Materialized.as("visits"));
        return builder.build();
    }

    private static void obey(String value) {
        if (value.startsWith("throw ") && !hasThrown) {
            hasThrown = true;
            throw new IllegalArgumentException(value.substring("throw ".length()));
        } else if (value.startsWith("exit ")) {
            System.exit(Integer.parseInt(value.substring("exit ".length())));
        }
    }

    private static void respond(HttpExchange exchange, KafkaStreams streams, String release) throws IOException {
        String[] path = exchange.getRequestURI().getPath().split("/");
        String text;
        try {
            text = switch (path[1]) {
                case "release" -> release;
                case "queries" -> queries(streams);
                case "owner" -> owner(streams, path[2]);
                case "pause" -> {
                    streams.pause();
                    yield "paused: " + streams.isPaused();
                }
                case "resume" -> {
                    streams.resume();
                    yield "paused: " + streams.isPaused();
                }
                default -> throw new IllegalArgumentException(path[1]);
            };
        } catch (RuntimeException e) {
            text = e.toString();
        }
        try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Returns the port of the instance that has the key, and this instance's count for it. */
    private static String owner(KafkaStreams streams, String key) {
        KeyQueryMetadata owner = streams.queryMetadataForKey("counts", key, new StringSerializer());
        return owner.activeHost().port() + " "
                + store(streams, "counts", QueryableStoreTypes.keyValueStore()).get(key);
    }

    /** Returns the results of many interactive queries, one on each line. */
    private static String queries(KafkaStreams streams) {
        var counts = store(streams, "counts", QueryableStoreTypes.<String, Long>keyValueStore());
        var timed = store(streams, "counts", QueryableStoreTypes.<String, Long>timestampedKeyValueStore());
        var minutes = store(streams, "minutes", QueryableStoreTypes.<String, Long>windowStore());
        var visits = store(streams, "visits", QueryableStoreTypes.<String, Long>sessionStore());
        Instant minute = Instant.ofEpochSecond(60);
        KeyQueryMetadata owner = streams.queryMetadataForKey("counts", "fox", new StringSerializer());
        List<Object> lines = new ArrayList<>();
        lines.add(counts.get("fox") + " " + counts.get("absent") + " " + timed.get("fox"));
        lines.add(sorted(counts.all()));
        lines.add(sorted(counts.range("b", "e")));
        lines.add(sorted(counts.prefixScan("c", new StringSerializer())));
        lines.add(
                sorted(streams.store(StoreQueryParameters.fromNameAndType("counts", QueryableStoreTypes.keyValueStore())
                                .withPartition(owner.partition()))
                        .all()));
        lines.add(sorted(minutes.fetch("fox", Instant.EPOCH, minute)));
        lines.add(sorted(minutes.fetchAll(minute, minute)));
        lines.add(sorted(visits.fetch("fox")));
        lines.add(owner);
        streams.streamsMetadataForStore("counts")
                .forEach(host -> lines.add(
                        host.hostInfo() + " " + sorted(host.stateStoreNames().iterator())
                                + sorted(host.topicPartitions().iterator())));
        lines.add(streams.query(StateQueryRequest.inStore("counts").withQuery(KeyQuery.withKey("fox")))
                .getOnlyPartitionResult()
                .getResult());
        lines.add(sorted(streams.query(StateQueryRequest.inStore("counts").withQuery(RangeQuery.withLowerBound("d")))
                .getPartitionResults()
                .get(owner.partition())
                .getResult()));
        lines.add(sorted(streams.query(StateQueryRequest.inStore("visits").withQuery(WindowRangeQuery.withKey("fox")))
                .getPartitionResults()
                .get(owner.partition())
                .getResult()));
        lines.add(sorted(streams.metadataForLocalThreads().stream()
                .flatMap(thread -> thread.activeTasks().stream())
                .map(task -> task.taskId() + " " + task.topicPartitions())
                .iterator()));
        lines.add(streams.allLocalStorePartitionLags().get("counts").keySet());
        for (String store : List.of("unknown", "minutes")) {
            try {
                lines.add(store(streams, store, QueryableStoreTypes.keyValueStore())
                        .get("fox"));
            } catch (RuntimeException e) {
                lines.add(e.getClass().getSimpleName());
            }
        }
        return String.join("\n", lines.stream().map(String::valueOf).toList());
    }

    private static <T> T store(KafkaStreams streams, String name, QueryableStoreType<T> type) {
        return streams.store(StoreQueryParameters.fromNameAndType(name, type));
    }

    private static TreeSet<String> sorted(Iterator<?> iterator) {
        TreeSet<String> all = new TreeSet<>();
        iterator.forEachRemaining(element -> all.add(element.toString()));
        if (iterator instanceof AutoCloseable open) {
            try {
                open.close();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }
        return all;
    }
}
