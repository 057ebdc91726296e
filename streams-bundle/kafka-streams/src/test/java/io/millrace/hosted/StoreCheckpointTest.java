package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.hosted.Comparison.Input;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.apache.kafka.streams.state.WindowStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Restarts programs from local checkpoints, on the heap and on disk, and expects the results of Kafka Streams. */
class StoreCheckpointTest {

    private static final Map<String, Integer> TOPICS = Map.of("a", 1, "b", 1, "t", 1, "u", 1);

    @TempDir
    private Path directory;

    static Stream<Comparison> comparisons() {
        return SupportedFeaturesTest.comparisons();
    }

    @Tag(Suite.FAULTS)
    @ParameterizedTest
    @MethodSource("comparisons")
    void everySupportedFeatureResumesFromItsCheckpoints(Comparison comparison) throws Exception {
        assertSameResults(comparison, SupportedFeaturesTest.inputs(), 11);
    }

    @Test
    void duplicatesWithTheSameKeyAndTimeSurviveRestarts() throws Exception {
        List<Input> inputs = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            inputs.add(new Input("a", "k", "a" + i, 1));
        }
        inputs.add(new Input("b", "k", "b", 1));

        assertSameResults(
                new Comparison(
                        "join",
                        builder -> builder.<String, String>stream("a")
                                .join(
                                        builder.<String, String>stream("b"),
                                        String::concat,
                                        JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMillis(10)))
                                .to("joined")),
                inputs,
                3);
    }

    @Test
    void aVersionedStoreKeepsItsHistory() throws Exception {
        Consumer<StreamsBuilder> program = builder -> StoreComparisons.<VersionedKeyValueStore<String, String>>use(
                builder.stream("a"),
                builder,
                Stores.versionedKeyValueStoreBuilder(
                        Stores.persistentVersionedKeyValueStore("versions", Duration.ofHours(1)),
                        Serdes.String(),
                        Serdes.String()),
                (store, record) -> {
                    if (record.value() != null) {
                        store.put("k", record.value(), record.timestamp());
                    }
                    return String.valueOf(store.get("k", 1));
                });

        assertSameResults(
                new Comparison("versions", program),
                List.of(new Input("a", "k", "1", 1), new Input("a", "k", "2", 2), new Input("a", "k", null, 3)),
                3);
    }

    @Test
    void aWindowThatExpiredBeforeTheCheckpointStaysExpired() throws Exception {
        Consumer<StreamsBuilder> program = builder -> StoreComparisons.<WindowStore<String, String>>use(
                builder.stream("a"),
                builder,
                Stores.windowStoreBuilder(
                        Stores.persistentWindowStore("windows", Duration.ofMillis(10), Duration.ofMillis(1), false),
                        Serdes.String(),
                        Serdes.String()),
                (store, record) -> {
                    store.put("k", record.value(), record.timestamp());
                    return String.valueOf(store.fetch("k", 1));
                });

        assertSameResults(
                new Comparison("windows", program),
                List.of(new Input("a", "k", "1", 1), new Input("a", "k", null, 50), new Input("a", "k", "3", 1)),
                3);
    }

    @Test
    void theCheckpointOfAnotherTypeOfStoreIsNotLoaded() throws Exception {
        boolean[] inMemory = {false};
        Comparison program = new Comparison(
                "table",
                builder -> builder.table(
                        "t",
                        Materialized.as(
                                inMemory[0]
                                        ? Stores.inMemoryKeyValueStore("rows")
                                        : Stores.persistentKeyValueStore("rows"))));
        try (FlowDriver driver = program.onMillrace(directory, TOPICS)) {
            driver.feed("t", Comparison.bytes("k"), Comparison.bytes("v"), 1);
            driver.drain();
            driver.checkpoint(directory);

            inMemory[0] = true;
            driver.crash();

            assertThat(driver.checkpoints().loaded()).isZero();
            assertThat(driver.query("rows", "k").orElseThrow()).contains("\"v\"");
        }
    }

    /**
     * Restarts before every {@code interval}-th record, with that record uncommitted. The checkpoints are taken
     * alternately at the last commit and one commit earlier.
     */
    private void assertSameResults(Comparison comparison, List<Input> inputs, int interval) throws Exception {
        Map<String, List<String>> expected = comparison.assertSameResults(directory, inputs, Integer.MAX_VALUE);
        for (long heapBytes : new long[] {Long.MAX_VALUE, -1}) {
            if (heapBytes < 0) {
                // What an iterator of Kafka's caching store sees of later updates depends on what is in the cache, and
                // every restart empties the cache.
                expected.keySet().removeIf(topic -> topic.matches("values-\\d-cached"));
            }
            Settings settings = comparison.settings(directory.resolve("heap" + heapBytes));
            try (FlowDriver driver = new FlowDriver(() -> comparison.topology(settings), settings, TOPICS, heapBytes)) {
                int count = 0;
                for (Input input : comparison.read(directory, inputs)) {
                    count++;
                    if (count % (2 * interval) == interval || (count + 1) % (2 * interval) == 0) {
                        driver.checkpoint(directory);
                    }
                    driver.feed(
                            input.topic(),
                            Comparison.bytes(input.key()),
                            Comparison.bytes(input.value()),
                            input.timestamp());
                    if (count % interval == 0) {
                        driver.process();
                        driver.crash();
                    }
                    driver.drain();
                }
                assertThat(driver.checkpoints().loaded())
                        .isGreaterThanOrEqualTo(driver.checkpoints().saved());
                expected.forEach((topic, records) -> assertThat(driver.read(topic))
                        .as("%s with a heap budget of %d, topic %s", comparison, heapBytes, topic)
                        .extracting(record -> Comparison.describe(
                                Utils.toNullableArray(record.key()),
                                Utils.toNullableArray(record.value()),
                                record.timestamp(),
                                record.headers()))
                        .containsExactlyElementsOf(records));
            }
        }
    }
}
