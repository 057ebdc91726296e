package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.hosted.task.PatternSources;
import io.millrace.streams.flow.RecordException;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.StreamsConfig.InternalConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.StreamTaskDriver;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares Millrace's engine with Kafka Streams on random programs and input. {@code -Dseeds=N} runs more of them. */
@Tag(Suite.SEEDED)
class KafkaStreamsOracleTest {

    private static final int SEEDS = Seed.count(12);
    private static final long FIRST = Seed.get();
    private static final Map<String, Integer> TOPICS = Map.of("a", 1, "a2", 1, "b", 1, "t", 1, "u", 1);

    /** Makes outer joins and closed windows emit their results immediately, independent of the wall clock. */
    private static final Map<String, String> CONFIG = Map.of(
            "default.key.serde",
            Serdes.StringSerde.class.getName(),
            "processing.exception.handler",
            RandomProgram.SkipPlannedFailures.class.getName(),
            "default.value.serde",
            Serdes.StringSerde.class.getName(),
            InternalConfig.EMIT_INTERVAL_MS_KSTREAMS_OUTER_JOIN_SPURIOUS_RESULTS_FIX,
            "0",
            InternalConfig.EMIT_INTERVAL_MS_KSTREAMS_WINDOWED_AGGREGATION,
            "0");

    /** One input record. */
    private record Input(String topic, byte[] key, byte[] value, long timestamp, Header header) {}

    private static List<Input> inputs(long seed, boolean hasPattern) {
        Random random = new Random(seed * 31);
        List<Input> inputs = new ArrayList<>();
        long now = 1_000;
        for (int i = 0; i < 60; i++) {
            now += random.nextInt(4);
            String topic = RandomProgram.INPUTS.get(random.nextInt(4));
            byte[] key = random.nextInt(20) == 0 && topic.compareTo("c") < 0 ? null : bytes("k" + random.nextInt(5));
            byte[] value =
                    random.nextInt(10) == 0 && topic.compareTo("c") > 0 ? null : bytes("v" + random.nextInt(1_000));
            long timestamp = random.nextInt(4) == 0 ? now - random.nextInt(40) : now;
            inputs.add(new Input(
                    hasPattern && topic.equals("a") && i % 2 == 0 ? "a2" : topic,
                    key,
                    value,
                    timestamp,
                    new RecordHeader("n", bytes(Integer.toString(i)))));
        }
        return inputs;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return bytes == null ? "null" : new String(bytes, StandardCharsets.UTF_8);
    }

    private static Settings settings(Path state) throws Exception {
        return Settings.of("job", CONFIG, "localhost:1", state);
    }

    private static Map<String, List<String>> expected(RandomProgram program, List<Input> inputs, Path state)
            throws Exception {
        Map<String, List<String>> results = new HashMap<>();
        try (TopologyTestDriver driver =
                new TopologyTestDriver(program.get(), settings(state).properties())) {
            Map<String, TestInputTopic<byte[], byte[]>> topics = new HashMap<>();
            for (Input input : inputs) {
                topics.computeIfAbsent(
                                input.topic(),
                                name -> driver.createInputTopic(
                                        name, new ByteArraySerializer(), new ByteArraySerializer()))
                        .pipeInput(new TestRecord<>(
                                input.key(),
                                input.value(),
                                new RecordHeaders(new Header[] {input.header()}),
                                input.timestamp()));
            }
            for (String topic : program.outputs()) {
                results.put(
                        topic,
                        driver
                                .createOutputTopic(topic, new ByteArrayDeserializer(), new ByteArrayDeserializer())
                                .readRecordsToList()
                                .stream()
                                .map(record ->
                                        text(record.key()) + "=" + text(record.value()) + "@" + record.timestamp()
                                                + describe(record.headers().toArray()))
                                .toList());
            }
        }
        return results;
    }

    private static String describe(Header[] headers) {
        StringBuilder description = new StringBuilder();
        for (Header header : headers) {
            description.append(' ').append(header.key()).append(':').append(text(header.value()));
        }
        return description.toString();
    }

    private static String describe(SimpleRecord record) {
        return text(Utils.toNullableArray(record.key())) + "=" + text(Utils.toNullableArray(record.value())) + "@"
                + record.timestamp() + describe(record.headers());
    }

    @Test
    void resultsAreThoseOfKafkaStreams(@TempDir Path directory) throws Exception {
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            check(seed, directory, false, Long.MAX_VALUE);
        }
    }

    @Test
    void resultsAreTheSameWithCrashes(@TempDir Path directory) throws Exception {
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            check(seed, directory, true, Long.MAX_VALUE);
        }
    }

    @Test
    void resultsAreTheSameWhenStateMovesToDisk(@TempDir Path directory) throws Exception {
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            check(seed, directory, true, 3_000);
        }
    }

    /** Also covers several partitions, and the operators whose results depend on when they restart. */
    @Test
    void resultsAreTheSameWhenBothEnginesRestart(@TempDir Path directory) throws Exception {
        for (long seed = FIRST; seed < FIRST + SEEDS / 2; seed++) {
            checkWithRestartsOfBoth(seed, directory);
        }
    }

    /** This seed has two records with one key and timestamp on one side of a join, and a restart between them. */
    @Test
    void aJoinKeepsRecordsWithEqualTimestampsAcrossARestart(@TempDir Path directory) throws Exception {
        checkWithRestartsOfBoth(1_798_721_807, directory);
    }

    private static void checkWithRestartsOfBoth(long seed, Path directory) throws Exception {
        RandomProgram program = new RandomProgram(seed, false);
        Map<String, Integer> topics = Stream.concat(TOPICS.keySet().stream(), program.outputs().stream())
                .collect(Collectors.toMap(topic -> topic, _ -> StreamTaskDriver.PARTITIONS));
        Properties properties = settings(directory.resolve("theirs-" + seed)).properties();
        properties.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.AT_LEAST_ONCE);
        properties.put(StreamsConfig.MAX_TASK_IDLE_MS_CONFIG, "-1");
        StreamsConfig config = new StreamsConfig(properties);
        try (StreamTaskDriver theirs = new StreamTaskDriver(() -> builder(program, config), config);
                FlowDriver ours =
                        new FlowDriver(program, settings(directory.resolve("ours-" + seed)), topics, Long.MAX_VALUE)) {
            int count = 0;
            for (Input input : inputs(seed, program.hasPattern())) {
                theirs.feed(input.topic(), input.key(), input.value(), input.timestamp(), input.header());
                ours.feed(input.topic(), input.key(), input.value(), input.timestamp(), input.header());
                if (++count % 25 == 0) {
                    theirs.restart();
                    ours.process();
                    ours.crash();
                }
                theirs.drain();
                ours.drain();
            }
            for (String topic : program.outputs()) {
                for (int partition = 0; partition < StreamTaskDriver.PARTITIONS; partition++) {
                    assertThat(ours.read(topic, partition))
                            .as("%s, partition %s-%d", program, topic, partition)
                            .extracting(KafkaStreamsOracleTest::describe)
                            .containsExactlyElementsOf(theirs.read(topic, partition).stream()
                                    .map(record -> describe(new SimpleRecord(
                                            record.timestamp(),
                                            record.key(),
                                            record.value(),
                                            record.headers().toArray())))
                                    .toList());
                }
            }
        }
    }

    /** A failure that was requested for an earlier input is still pending if that input had no output. */
    private static void processAndCrash(FlowDriver driver) {
        try {
            driver.process();
        } catch (RecordException e) {
            assertThat(e).hasMessageContaining(RandomProgram.TRANSIENT_FAILURE);
        }
        driver.crash();
    }

    private static void drainAndRestartOnFailure(FlowDriver driver) {
        try {
            driver.drainInTestDriverOrder();
        } catch (RecordException e) {
            assertThat(e).hasMessageContaining(RandomProgram.TRANSIENT_FAILURE);
            driver.crash();
            driver.drainInTestDriverOrder();
        }
    }

    private static InternalTopologyBuilder builder(RandomProgram program, StreamsConfig config) {
        try {
            return PatternSources.match(
                    Shape.builder(program.get()).rewriteTopology(config),
                    program.hasPattern() ? Set.of("a", "a2") : Set.of());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** @param heap the heap budget in bytes; larger state moves to disk */
    static void check(long seed, Path directory, boolean crashes, long heap) throws Exception {
        RandomProgram program = new RandomProgram(seed, true);
        if (crashes && program.losesStreamTime()) {
            return;
        }
        List<Input> inputs = inputs(seed, program.hasPattern());
        Map<String, List<String>> expected = expected(program, inputs, directory.resolve("theirs-" + seed));
        Random random = new Random(seed);
        try (FlowDriver driver = new FlowDriver(program, settings(directory.resolve("ours-" + seed)), TOPICS, heap)) {
            for (Input input : inputs) {
                driver.feed(input.topic(), input.key(), input.value(), input.timestamp(), input.header());
                if (crashes && random.nextInt(10) == 0) {
                    processAndCrash(driver);
                } else if (crashes && random.nextInt(20) == 0) {
                    program.failOnce();
                }
                drainAndRestartOnFailure(driver);
            }
            for (String topic : program.outputs()) {
                assertThat(driver.read(topic))
                        .as("%s, topic %s", program, topic)
                        .extracting(KafkaStreamsOracleTest::describe)
                        .containsExactlyElementsOf(expected.get(topic));
            }
        }
    }
}
