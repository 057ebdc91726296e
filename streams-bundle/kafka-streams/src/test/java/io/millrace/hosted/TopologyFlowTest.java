package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.LogAndContinueExceptionHandler;
import org.apache.kafka.streams.errors.LogAndContinueProcessingExceptionHandler;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopologyFlowTest {

    private static final Consumed<String, String> STRINGS = Consumed.with(Serdes.String(), Serdes.String());
    private static final Consumed<String, Integer> NUMBERS = Consumed.with(Serdes.String(), Serdes.Integer());

    @TempDir
    private Path directory;

    private FlowDriver driver(Consumer<StreamsBuilder> program, Map<String, String> config, Map<String, Integer> inputs)
            throws Exception {
        Settings settings = Settings.of("job", config, "localhost:1", directory);
        return new FlowDriver(
                () -> {
                    StreamsBuilder builder = new StreamsBuilder();
                    program.accept(builder);
                    return builder.build(settings.properties());
                },
                settings,
                inputs,
                Long.MAX_VALUE);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static List<String> values(FlowDriver driver, String topic) {
        return driver.read(topic).stream()
                .map(record -> new String(Utils.toArray(record.value()), StandardCharsets.UTF_8))
                .toList();
    }

    private static void copy(StreamsBuilder builder) {
        builder.stream("in", NUMBERS)
                .mapValues(number -> "n" + 12 / number)
                .to("out", Produced.with(Serdes.String(), Serdes.String()));
    }

    private static void feed(FlowDriver driver) {
        driver.feed("in", bytes("a"), new byte[] {0, 0, 0, 1}, 1);
        driver.feed("in", bytes("a"), bytes("no number"), 2);
        driver.feed("in", bytes("a"), new byte[] {0, 0, 0, 0}, 3);
        driver.feed("in", bytes("a"), new byte[] {0, 0, 0, 2}, 4);
    }

    @Test
    void aDeserializationErrorNamesTheRecordAndEarlierRecordsAreCommitted() throws Exception {
        try (FlowDriver driver = driver(TopologyFlowTest::copy, Map.of(), Map.of("in", 1))) {
            feed(driver);
            assertThatThrownBy(driver::drain)
                    .hasMessageContaining("record in-0@1 cannot be deserialized")
                    .hasMessageContaining("deserialization.exception.handler")
                    .hasMessageContaining("reset its consumer group's offset to 2");
            assertThat(values(driver, "out")).containsExactly("n12");
        }
    }

    @Test
    void failedRecordsAreSkippedAndSentToTheDeadLetterQueueIfConfigured() throws Exception {
        Map<String, String> lenient = Map.of(
                StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG,
                LogAndContinueExceptionHandler.class.getName(),
                StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG,
                LogAndContinueProcessingExceptionHandler.class.getName(),
                StreamsConfig.ERRORS_DEAD_LETTER_QUEUE_TOPIC_NAME_CONFIG,
                "aside");
        try (FlowDriver driver = driver(TopologyFlowTest::copy, lenient, Map.of("in", 1))) {
            feed(driver);
            driver.drain();
            assertThat(values(driver, "out")).containsExactly("n12", "n6");
            assertThat(driver.read("aside"))
                    .extracting(record -> Utils.toArray(record.value()))
                    .containsExactly(bytes("no number"), new byte[] {0, 0, 0, 0});
            assertThat(driver.dropped()).isEqualTo(2);
        }
    }

    @Test
    void aFailureOfTheProgramNamesItsRecordAndProcessor() throws Exception {
        try (FlowDriver driver = driver(TopologyFlowTest::copy, Map.of(), Map.of("in", 1))) {
            driver.feed("in", bytes("a"), new byte[] {0, 0, 0, 0}, 3);
            assertThatThrownBy(driver::drain)
                    .hasMessageContaining("record in-0@0, processor KSTREAM-MAPVALUES")
                    .hasMessageContaining("/ by zero");
        }
    }

    @Test
    void countsAreExactOverSeveralPartitionsAndCrashes() throws Exception {
        try (FlowDriver driver = driver(
                builder -> builder.stream("in", STRINGS)
                        .groupBy((_, value) -> value, Grouped.with("words", Serdes.String(), Serdes.String()))
                        .count(Materialized.as("counts"))
                        .toStream()
                        .to("out", Produced.with(Serdes.String(), Serdes.Long())),
                Map.of(),
                Map.of("in", 3))) {
            Map<String, Long> expected = new TreeMap<>();
            for (int i = 0; i < 300; i++) {
                String word = "w" + i * i % 17;
                expected.merge(word, 1L, Long::sum);
                driver.feed("in", bytes("k" + i), bytes(word), i);
                if (i % 7 == 0) {
                    driver.drain();
                } else if (i % 31 == 0) {
                    driver.process();
                    driver.crash();
                }
            }
            driver.drain();
            Map<String, Long> counts = new HashMap<>();
            driver.read("out")
                    .forEach(record -> counts.put(
                            new String(Utils.toArray(record.key()), StandardCharsets.UTF_8),
                            record.value().duplicate().getLong()));
            assertThat(counts).isEqualTo(expected);
            assertThat(driver.query("counts", "w1"))
                    .hasValue("{\"store\":\"counts\",\"key\":\"w1\",\"value\":" + expected.get("w1") + "}");
            assertThat(driver.query("counts", "nothing")).isEmpty();
        }
    }

    @Test
    void aSourceTopicChangelogIsRestoredUpToTheCommittedOffset() throws Exception {
        Map<String, String> optimized = Map.of(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, StreamsConfig.OPTIMIZE);
        try (FlowDriver driver = driver(
                builder -> {
                    var table = builder.table("table", STRINGS, Materialized.as("names"));
                    builder.stream("in", STRINGS)
                            .join(table, (value, name) -> value + name)
                            .to("out", Produced.with(Serdes.String(), Serdes.String()));
                },
                optimized,
                Map.of("in", 1, "table", 1))) {
            driver.feed("table", bytes("a"), bytes("1"), 1);
            driver.drain();
            driver.feed("in", bytes("a"), bytes("x"), 2);
            driver.feed("table", bytes("a"), bytes("2"), 3);
            driver.crash();
            driver.drain();
            assertThat(values(driver, "out")).containsExactly("x1");
            assertThat(driver.read("job-names-changelog")).isEmpty();
        }
    }

    private static void countOrders(StreamsBuilder builder) {
        builder.stream(Pattern.compile("orders-\\w+"), STRINGS)
                .groupBy((_, product) -> product, Grouped.with("products", Serdes.String(), Serdes.String()))
                .count(Materialized.as("counts"))
                .toStream()
                .to("out", Produced.with(Serdes.String(), Serdes.Long()));
        builder.stream(Pattern.compile("visits-\\w+"), STRINGS)
                .to("pages", Produced.with(Serdes.String(), Serdes.String()));
    }

    @Test
    void anUnmatchedPatternBlocksTheJobIfItIsTheOnlyInputOrSizesARepartitionTopic() throws Exception {
        try (FlowDriver driver = driver(TopologyFlowTest::countOrders, Map.of(), Map.of("other", 3))) {
            assertThat(driver.waitReason()).isEqualTo("waits for a topic that matches orders-\\w+ or visits-\\w+");
            driver.changeTopics(Map.of("visits-de", 2));
            assertThat(driver.waitReason()).isEqualTo("waits for a topic that matches orders-\\w+");
            driver.changeTopics(Map.of("orders-de", 2, "visits-de", 0));
            assertThat(driver.waitReason()).isEmpty();
        }
    }

    @Test
    void matchingTopicsAreReadFromTheirCreationUntilTheirDeletion() throws Exception {
        try (FlowDriver driver = driver(TopologyFlowTest::countOrders, Map.of(), Map.of("other", 3, "orders-de", 2))) {
            Map<String, Long> expected = new TreeMap<>();
            for (int i = 0; i < 300; i++) {
                if (i == 100) {
                    // The last ten records were written before the job discovered their topic.
                    driver.changeTopics(Map.of("orders-fr", 1));
                } else if (i == 200) {
                    driver.drain();
                    driver.changeTopics(Map.of("orders-de", 0, "orders-nl", 2));
                }
                String topic = i >= 90 && i % 2 == 0 ? "orders-fr" : i < 200 ? "orders-de" : "orders-nl";
                driver.feed(i % 10 == 0 ? "other" : topic, bytes("k" + i), bytes("p" + i % 7), i);
                if (i % 10 > 0) {
                    expected.merge("p" + i % 7, 1L, Long::sum);
                }
                if (i % 23 == 0) {
                    driver.process();
                    driver.crash();
                } else if (i % 5 == 0) {
                    driver.drain();
                }
            }
            driver.drain();
            Map<String, Long> counts = new HashMap<>();
            driver.read("out")
                    .forEach(record -> counts.put(
                            new String(Utils.toArray(record.key()), StandardCharsets.UTF_8),
                            record.value().duplicate().getLong()));
            assertThat(counts).isEqualTo(expected);
        }
    }

    @Test
    void punctuatorsRunByStreamTimeAndWallClockAndStreamTimeSurvivesACrash() throws Exception {
        try (FlowDriver driver = driver(
                builder -> builder.stream("in", STRINGS)
                        .process(PunctuatingProcessor::new)
                        .to("out", Produced.with(Serdes.String(), Serdes.String())),
                Map.of(),
                Map.of("in", 1))) {
            driver.feed("in", bytes("a"), bytes("x"), 100);
            driver.drain();
            driver.feed("in", bytes("a"), bytes("y"), 120);
            driver.drain();
            assertThat(values(driver, "out"))
                    .containsExactly("x of 100", "100 by records", "y of 120", "120 by records");
            driver.crash();
            driver.feed("in", bytes("a"), bytes("late"), 50);
            driver.drain();
            driver.tick(Long.MAX_VALUE / 2);
            driver.commit();
            assertThat(values(driver, "out")).endsWith("late of 120", "120 by records", "by the clock");
        }
    }

    private static final class PunctuatingProcessor extends ContextualProcessor<String, String, String, String> {

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            context.schedule(
                    Duration.ofMillis(10),
                    PunctuationType.STREAM_TIME,
                    time -> context.forward(new Record<>("", time + " by records", time)));
            context.schedule(
                    Duration.ofSeconds(10),
                    PunctuationType.WALL_CLOCK_TIME,
                    _ -> context.forward(new Record<>("", "by the clock", 0)));
        }

        @Override
        public void process(Record<String, String> record) {
            context()
                    .forward(
                            record.withValue(record.value() + " of " + context().currentStreamTimeMs()));
        }
    }
}
