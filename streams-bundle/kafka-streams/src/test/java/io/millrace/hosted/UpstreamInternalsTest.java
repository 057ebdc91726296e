package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.millrace.hosted.store.StoreLayers;
import io.millrace.hosted.store.StoreLayers.HeapLayer;
import io.millrace.hosted.task.PatternSources;
import io.millrace.hosted.task.TextKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.AutoOffsetReset;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.TimestampedKeyValueStore;
import org.apache.kafka.streams.state.TimestampedWindowStore;
import org.apache.kafka.streams.state.ValueAndTimestamp;
import org.apache.kafka.streams.state.WindowStore;
import org.apache.kafka.streams.state.internals.CachedStateStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Guards upgrades of Kafka Streams. The product finds some fields, constructors and classes of Kafka Streams by name,
 * and several of these lookups fall back silently. Each test runs the product's own lookup on real objects and checks
 * the result. After a failure, adapt the product class that the test calls to the new version.
 */
class UpstreamInternalsTest {

    private static final String STORE = "store";
    private static final Serde<Long> LONG = Serdes.Long();
    private static final Consumed<Long, Long> LONGS = Consumed.with(LONG, LONG);
    private static final Duration RETENTION = Duration.ofSeconds(60);
    private static final Duration SIZE = Duration.ofSeconds(10);

    @TempDir
    private Path directory;

    /** Sets no default serdes, so a store fails if a lookup loses its own. */
    private Settings settings() throws Exception {
        return Settings.of("job", Map.of(), "localhost:1", directory);
    }

    private Shape shape(StreamsBuilder builder) throws Exception {
        return Shape.of(builder.build(), new StreamsConfig(settings().properties()));
    }

    static Stream<Arguments> stores() {
        return Stream.of(
                store("RocksDB", () -> Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(STORE), LONG, LONG)),
                store("in memory", () -> Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore(STORE), LONG, LONG)),
                store(
                        "RocksDB, timestamped",
                        () -> Stores.timestampedKeyValueStoreBuilder(
                                Stores.persistentTimestampedKeyValueStore(STORE), LONG, LONG)),
                store(
                        "in memory, timestamped",
                        () -> Stores.timestampedKeyValueStoreBuilder(Stores.inMemoryKeyValueStore(STORE), LONG, LONG)),
                store(
                        "RocksDB sessions",
                        () -> Stores.sessionStoreBuilder(Stores.persistentSessionStore(STORE, RETENTION), LONG, LONG)),
                store(
                        "in-memory sessions",
                        () -> Stores.sessionStoreBuilder(Stores.inMemorySessionStore(STORE, RETENTION), LONG, LONG)));
    }

    static Stream<Arguments> windowStores() {
        return Stream.of(
                store(
                        "RocksDB windows",
                        () -> Stores.windowStoreBuilder(
                                Stores.persistentWindowStore(STORE, RETENTION, SIZE, false), LONG, LONG)),
                store(
                        "in-memory windows",
                        () -> Stores.windowStoreBuilder(
                                Stores.inMemoryWindowStore(STORE, RETENTION, SIZE, false), LONG, LONG)),
                store(
                        "RocksDB windows, timestamped",
                        () -> Stores.timestampedWindowStoreBuilder(
                                Stores.persistentTimestampedWindowStore(STORE, RETENTION, SIZE, false), LONG, LONG)),
                store(
                        "in-memory windows, timestamped",
                        () -> Stores.timestampedWindowStoreBuilder(
                                Stores.inMemoryWindowStore(STORE, RETENTION, SIZE, false), LONG, LONG)));
    }

    private static Arguments store(String name, Supplier<StoreBuilder<?>> builder) {
        return argumentSet(name, builder);
    }

    private static Topology writingTo(StoreBuilder<?> store) {
        return new Topology()
                .addSource("source", LONG.deserializer(), LONG.deserializer(), "in")
                .addProcessor("writer", Writer::new, "source")
                .addStateStore(store, "writer");
    }

    @ParameterizedTest
    @MethodSource({"stores", "windowStores"})
    void storeLayersRecognizesEachStoreAndItsCache(Supplier<StoreBuilder<?>> store) {
        assertThat(isCachedOnHeap(store.get().withCachingEnabled().build())).isTrue();
        assertThat(isCachedOnHeap(store.get().withCachingDisabled().build())).isFalse();
    }

    private static boolean isCachedOnHeap(StateStore store) {
        HeapLayer heap = StoreLayers.onHeap(store)
                .orElseThrow(() -> new AssertionError("StoreLayers does not recognize the layers of this store"));
        return ((CachedStateStore<?, ?>) heap.bytes()).setFlushListener(null, false);
    }

    @ParameterizedTest
    @MethodSource({"stores", "windowStores"})
    void aStoreOnTheHeapKeepsItsSerdesAndItsChangelog(Supplier<StoreBuilder<?>> store) throws Exception {
        try (FlowDriver driver = new FlowDriver(() -> writingTo(store.get()), settings(), Map.of("in", 1), 1 << 20)) {
            driver.feed(
                    "in",
                    LONG.serializer().serialize("in", 7L),
                    LONG.serializer().serialize("in", 42L),
                    1_000);
            driver.drain();

            assertThat(driver.read("job-store-changelog")).hasSize(1);
            assertThat(driver.query(STORE, "7").orElseThrow()).contains("\"key\":7", "\"value\":42");
        }
    }

    @ParameterizedTest
    @MethodSource("windowStores")
    void theStreamTimeRetentionAndKeySerdeOfKafkasOwnWindowStoresAreFound(Supplier<StoreBuilder<?>> store)
            throws Exception {
        try (TopologyTestDriver driver =
                new TopologyTestDriver(writingTo(store.get()), settings().properties())) {
            driver.createInputTopic("in", LONG.serializer(), LONG.serializer()).pipeInput(7L, 42L, 100_000);
            StateStore windows = driver.getAllStateStores().get(STORE);

            assertThat(StoreLayers.oldestRetainedTime(windows)).isEqualTo(100_000 - RETENTION.toMillis());
            assertThat(TextKey.of(windows, "7")).isEqualTo(7L);
        }
    }

    @Test
    void theStoresThatTheDslCreatesMoveToTheHeap() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<Long, Long> stream = builder.stream("in", LONGS);
        builder.table("table", LONGS, Materialized.as("table"));
        stream.groupByKey().count();
        stream.groupByKey().windowedBy(TimeWindows.ofSizeWithNoGrace(SIZE)).count();
        stream.groupByKey()
                .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(SIZE))
                .count();
        stream.join(
                builder.stream("other", LONGS),
                Long::sum,
                JoinWindows.ofTimeDifferenceWithNoGrace(SIZE),
                StreamJoined.with(LONG, LONG, LONG));

        List<StateStore> stores = shape(builder).builder().buildTopology().stateStores();

        assertThat(stores)
                .hasSize(6)
                .allSatisfy(store ->
                        assertThat(StoreLayers.onHeap(store)).as(store.name()).isPresent());
    }

    /** These descriptions are stored in the job's checkpoint, so a change would make existing state incompatible. */
    @Test
    void shapeFindsTheTopologyBuilderAndRecognizesWindowChangelogs() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        KStream<Long, Long> stream = builder.stream("in", LONGS);
        stream.groupByKey().count(Materialized.as("plain"));
        stream.groupByKey().windowedBy(TimeWindows.ofSizeWithNoGrace(SIZE)).count(Materialized.as("windows"));

        assertThat(shape(builder).kept().values())
                .containsExactlyInAnyOrder("store of job-plain-changelog", "window store of job-windows-changelog");
    }

    @Test
    void patternSourcesFindsPatternsTheirTopicsAndTheirResetStrategies() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(Pattern.compile("a.*"), LONGS);
        builder.stream(Pattern.compile("b.*"), LONGS.withOffsetResetPolicy(AutoOffsetReset.none()));
        builder.stream(Pattern.compile("c.*"), LONGS.withOffsetResetPolicy(AutoOffsetReset.byDuration(SIZE)));
        InternalTopologyBuilder topology = Shape.builder(builder.build()).setApplicationId("job");

        assertThat(PatternSources.pattern(topology, "job").orElseThrow())
                .accepts("a1", "c1")
                .rejects("d1");
        assertThat(PatternSources.withUnsupportedResetStrategy(topology)).containsExactly("b.*", "c.*");
        assertThat(PatternSources.match(topology, Set.of("a1"))
                        .subtopologyToTopicsInfo()
                        .values())
                .flatExtracting(topics -> topics.sourceTopics)
                .containsExactlyInAnyOrder("a1", "b.*", "c.*");
    }

    /** Writes each record to the store, whatever its kind. */
    private static final class Writer extends ContextualProcessor<Long, Long, Void, Void> {

        @Override
        @SuppressWarnings("unchecked")
        public void process(Record<Long, Long> record) {
            StateStore store = context().getStateStore(STORE);
            long time = record.timestamp();
            Object value = store instanceof TimestampedKeyValueStore || store instanceof TimestampedWindowStore
                    ? ValueAndTimestamp.make(record.value(), time)
                    : record.value();
            switch (store) {
                case WindowStore<?, ?> _ -> ((WindowStore<Long, Object>) store).put(record.key(), value, time);
                case SessionStore<?, ?> _ ->
                    ((SessionStore<Long, Object>) store)
                            .put(new Windowed<>(record.key(), new SessionWindow(time, time)), value);
                default -> ((KeyValueStore<Long, Object>) store).put(record.key(), value);
            }
        }
    }
}
