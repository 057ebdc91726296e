package io.millrace.hosted;

import static io.millrace.hosted.Comparison.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.errors.LogAndContinueProcessingExceptionHandler;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.TimeWindowedSerializer;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.WindowedSerdes;
import org.apache.kafka.streams.kstream.internals.TimeWindow;
import org.apache.kafka.streams.kstream.internals.WindowedStreamPartitioner;
import org.apache.kafka.streams.state.KeyValueStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What leaves a task: records, failures and query results. */
class TaskOutputTest {

    @TempDir
    private Path directory;

    private FlowDriver driver(Map<String, String> config, Consumer<StreamsBuilder> program) throws Exception {
        return new Comparison("job", config, program).onMillrace(directory, Map.of("a", 1, "out", 4));
    }

    @Test
    void allWindowsOfAKeyGoToThePartitionThatKafkaStreamsChooses() throws Exception {
        int expected = new WindowedStreamPartitioner<String, Long>(
                        new TimeWindowedSerializer<>(Serdes.String().serializer()))
                .partitions("out", new Windowed<>("key", new TimeWindow(0, 10)), 1L, 4)
                .orElseThrow()
                .iterator()
                .next();
        assertThat(expected).isPositive();
        try (FlowDriver driver = driver(
                Map.of(),
                builder -> builder.<String, String>stream("a")
                        .groupByKey()
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMillis(10)))
                        .count()
                        .toStream()
                        .to(
                                "out",
                                Produced.with(
                                        WindowedSerdes.timeWindowedSerdeFrom(String.class, 10), Serdes.Long())))) {
            for (int window = 0; window < 6; window++) {
                driver.feed("a", bytes("key"), bytes("x"), window * 10L);
            }
            driver.drain();

            assertThat(driver.read("out", expected)).hasSize(6);
        }
    }

    @Test
    void aFailureBehindARecordCacheNamesItsCause() throws Exception {
        Comparison failing = new Comparison(
                "failing",
                builder -> builder.stream("a").groupByKey().count().toStream().foreach((_, _) -> {
                    throw new IllegalArgumentException("no rate for this currency");
                }));
        try (TopologyTestDriver kafka = failing.onKafkaStreams(directory.resolve("kafka-streams"));
                FlowDriver driver = failing.onMillrace(directory.resolve("millrace"), Map.of("a", 1))) {
            TestInputTopic<String, String> input = kafka.createInputTopic(
                    "a", Serdes.String().serializer(), Serdes.String().serializer());
            driver.feed("a", bytes("k"), bytes("x"), 1);

            assertThatThrownBy(() -> input.pipeInput("k", "x")).hasRootCauseMessage("no rate for this currency");
            assertThatThrownBy(driver::drain)
                    .hasMessageContainingAll("processor KSTREAM-FOREACH", "no rate for this currency");
        }
    }

    private static void inflate(StreamsBuilder builder) {
        builder.<String, String>stream("a")
                .mapValues(size -> "x".repeat(Integer.parseInt(size)))
                .to("out");
    }

    /** KIP-210. The producer's limit is 1 MiB, including the overhead of a batch. */
    @Test
    void aProductionExceptionHandlerCanSkipARecordThatIsTooLarge() throws Exception {
        try (FlowDriver driver = driver(
                Map.of("production.exception.handler", SettingComparisons.Resume.class.getName()),
                TaskOutputTest::inflate)) {
            for (String size : new String[] {"1", "1048576", "1048000"}) {
                driver.feed("a", bytes("k"), bytes(size), 1);
            }
            driver.drain();

            assertThat(driver.read("out"))
                    .extracting(record -> Utils.toArray(record.value()).length)
                    .containsExactly(1, 1_048_000);
            assertThat(driver.dropped()).isOne();
        }
    }

    @Test
    void otherwiseARecordThatIsTooLargeFailsTheJobAndNamesItsInput() throws Exception {
        try (FlowDriver driver = driver(
                Map.of("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class.getName()),
                TaskOutputTest::inflate)) {
            driver.feed("a", bytes("k"), bytes("2000000"), 1);

            assertThatThrownBy(driver::drain)
                    .hasMessageContainingAll("record a-0@0", "topic out", "exceeds max.request.size");
        }
    }

    /** A value that Jackson cannot serialize. */
    private static final class Opaque {

        private final String text;

        Opaque(String text) {
            this.text = text;
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"best":47.10} | {"best":47.10}
        4711 points    | "4711 points"
        ÿ         | "/w=="
        """)
    void aQueryReturnsWhatTheStoresSerdeWrote(String stored, String expected) throws Exception {
        Serde<Opaque> serde = Serdes.serdeFrom(
                (_, value) -> value.text.getBytes(StandardCharsets.ISO_8859_1),
                (_, bytes) -> new Opaque(Comparison.text(bytes)));
        try (FlowDriver driver = driver(
                Map.of(),
                builder -> builder.<String, String>stream("a")
                        .mapValues(_ -> new Opaque(stored))
                        .toTable(Materialized.<String, Opaque, KeyValueStore<Bytes, byte[]>>as("scores")
                                .withValueSerde(serde)))) {
            driver.feed("a", bytes("k"), bytes("x"), 1);
            driver.drain();

            assertThat(driver.query("scores", "k"))
                    .hasValue("{\"store\":\"scores\",\"key\":\"k\",\"value\":" + expected + "}");
        }
    }
}
