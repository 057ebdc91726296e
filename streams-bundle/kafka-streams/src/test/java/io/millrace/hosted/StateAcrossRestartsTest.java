package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.hosted.Comparison.Input;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Inputs that a restart or a replaced store could get wrong, compared with Kafka Streams. */
class StateAcrossRestartsTest {

    @TempDir
    private Path directory;

    @Test
    void recordsThatWaitForAGracePeriodAreJoinedAfterARestart() throws Exception {
        List<Input> inputs = List.of(
                new Input("t", "k", "/p", 0),
                new Input("a", "k", "o1", 1),
                new Input("a", "k", "o2", 20),
                // The same key and time on both sides of a restart.
                new Input("a", "k", "o3", 20),
                new Input("a", "k", "o4", 20),
                new Input("a", "k", "o5", 25),
                new Input("a", "k", "o6", 31),
                new Input("a", "k", "o7", 36),
                new Input("a", "k", "o8", 60));

        Map<String, List<String>> results =
                new Comparison("grace", DslComparisons::joinWithGrace).assertSameResults(directory, inputs, 2);

        assertThat(results.get("joined")).hasSize(7);
    }

    @Test
    void aTableThatIsRestoredFromItsSourceTopicSkipsRecordsWithoutAKey() throws Exception {
        Comparison table = new Comparison(
                "table",
                Map.of("topology.optimization", "all"),
                builder -> builder.<String, String>stream("a")
                        .join(builder.<String, String>table("t", Materialized.as("rows")), String::concat)
                        .to("joined"));

        table.assertSameResults(
                directory,
                List.of(new Input("t", "k", "1", 1), new Input("t", null, "2", 2), new Input("a", "k", "x", 3)),
                3);
    }

    @Test
    void aTaskWhoseProcessorFailsToCloseReleasesItsRocksDbStore() throws Exception {
        try (FlowDriver driver =
                new Comparison("close", StateAcrossRestartsTest::failsToClose).onMillrace(directory, Map.of("a", 1))) {
            driver.feed("a", Comparison.bytes("k"), Comparison.bytes("1"), 1);
            driver.drain();

            driver.crash();

            assertThat(driver.closeFailures()).singleElement().asString().contains("already disconnected");
            assertThat(driver.query("last", "k").orElseThrow()).contains("\"value\":\"1\"");
        }
    }

    private static void failsToClose(StreamsBuilder builder) {
        builder.addStateStore(Stores.versionedKeyValueStoreBuilder(
                Stores.persistentVersionedKeyValueStore("last", Duration.ofHours(1)),
                Serdes.String(),
                Serdes.String()));
        builder.<String, String>stream("a")
                .process(
                        () -> new ContextualProcessor<String, String, Void, Void>() {
                            @Override
                            public void process(Record<String, String> record) {
                                context()
                                        .<VersionedKeyValueStore<String, String>>getStateStore("last")
                                        .put(record.key(), record.value(), record.timestamp());
                            }

                            @Override
                            public void close() {
                                throw new IllegalStateException("already disconnected");
                            }
                        },
                        "last");
    }

    @Test
    void anIteratorThatStaysOpenAcrossCommitsKeepsItsSnapshot() throws Exception {
        List<Input> inputs = List.of(
                new Input("a", "k1", "1", 1),
                new Input("a", "k2", "2", 2),
                new Input("a", "k3", "3", 3),
                new Input("a", "k4", "4", 4),
                new Input("a", null, "next", 5),
                new Input("a", "k2", null, 6),
                new Input("a", "k3", "changed", 7),
                new Input("a", "k35", "new", 8),
                new Input("a", null, "next", 9),
                new Input("a", null, "next", 10),
                new Input("a", null, "next", 11));

        Map<String, List<String>> results = new Comparison("cursor", StateAcrossRestartsTest::cursor)
                .assertSameResults(directory, inputs, Integer.MAX_VALUE);

        assertThat(results.get("read")).hasSize(4);
    }

    /** Stores each record that has a key, and advances one iterator for each that has none. */
    private static void cursor(StreamsBuilder builder) {
        builder.addStateStore(Stores.keyValueStoreBuilder(
                Stores.persistentKeyValueStore("values"), Serdes.String(), Serdes.String()));
        builder.<String, String>stream("a")
                .process(
                        () -> new ContextualProcessor<String, String, String, String>() {
                            private KeyValueIterator<String, String> cursor;

                            @Override
                            public void process(Record<String, String> record) {
                                KeyValueStore<String, String> store = context().getStateStore("values");
                                if (record.key() != null) {
                                    store.put(record.key(), record.value());
                                    return;
                                }
                                cursor = cursor == null ? store.all() : cursor;
                                KeyValue<String, String> entry = cursor.next();
                                context().forward(record.withKey(entry.key).withValue(entry.value));
                            }
                        },
                        "values")
                .to("read");
    }
}
