package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.hosted.task.PatternSources;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.StreamsConfig.InternalConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;

/**
 * A program that runs on both engines. Kafka Streams runs without interruption, and Millrace's engine must write the
 * same records although it restarts. Keys and values default to strings.
 *
 * @param config the job's settings in addition to the default serdes
 */
record Comparison(String name, Map<String, String> config, Consumer<StreamsBuilder> program) {

    /** A record of the topic a, b, t or u. */
    record Input(String topic, String key, String value, long timestamp) {}

    private static final Map<String, Integer> TOPICS = Map.of("a", 1, "b", 1, "t", 1, "u", 1);

    Comparison(String name, Consumer<StreamsBuilder> program) {
        this(name, Map.of(), program);
    }

    Settings settings(Path state) throws Exception {
        Map<String, String> all = new HashMap<>(config);
        all.put("default.key.serde", Serdes.StringSerde.class.getName());
        all.put("default.value.serde", Serdes.StringSerde.class.getName());
        // Makes outer joins and closed windows emit their results independent of the wall clock.
        all.put(InternalConfig.EMIT_INTERVAL_MS_KSTREAMS_OUTER_JOIN_SPURIOUS_RESULTS_FIX, "0");
        all.put(InternalConfig.EMIT_INTERVAL_MS_KSTREAMS_WINDOWED_AGGREGATION, "0");
        return Settings.of("job", all, "localhost:1", state);
    }

    Topology topology(Settings settings) {
        StreamsBuilder builder = new StreamsBuilder();
        program.accept(builder);
        return builder.build(settings.properties());
    }

    List<Feature> features(Path state) throws Exception {
        Settings settings = settings(state);
        return EngineChoice.features(
                settings,
                Shape.of(topology(settings), new StreamsConfig(settings.properties()))
                        .builder());
    }

    FlowDriver onMillrace(Path state, Map<String, Integer> topics) throws Exception {
        Settings settings = settings(state);
        return new FlowDriver(() -> topology(settings), settings, topics, Long.MAX_VALUE);
    }

    TopologyTestDriver onKafkaStreams(Path state) throws Exception {
        Settings settings = settings(state);
        Properties properties = settings.properties();
        // With transactions, the test driver discards the dead letters of records that cannot be deserialized.
        properties.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.AT_LEAST_ONCE);
        return new TopologyTestDriver(topology(settings), properties);
    }

    /**
     * Compares the key, value, timestamp and header names of all output records.
     *
     * @param restartInterval the number of input records between two restarts of Millrace's engine
     * @return the output by topic
     */
    Map<String, List<String>> assertSameResults(Path directory, List<Input> inputs, int restartInterval)
            throws Exception {
        List<Input> read = read(directory, inputs);
        Map<String, List<String>> expected = expected(directory.resolve("kafka-streams"), read);
        assertThat(expected).as("the output of Kafka Streams").isNotEmpty();
        try (FlowDriver driver = onMillrace(directory.resolve("millrace"), TOPICS)) {
            int count = 0;
            for (Input input : read) {
                driver.feed(input.topic(), bytes(input.key()), bytes(input.value()), input.timestamp());
                if (++count % restartInterval == 0) {
                    driver.process();
                    driver.crash();
                }
                driver.drain();
            }
            assertThat(driver.writtenTopics().stream().filter(Comparison::isOutput))
                    .containsExactlyInAnyOrderElementsOf(expected.keySet());
            expected.forEach((topic, records) -> assertThat(driver.read(topic))
                    .as("%s, topic %s", name, topic)
                    .extracting(record -> describe(
                            Utils.toNullableArray(record.key()),
                            Utils.toNullableArray(record.value()),
                            record.timestamp(),
                            record.headers()))
                    .containsExactlyElementsOf(records));
        }
        return expected;
    }

    /** Returns the inputs for the topics that the program reads. */
    List<Input> read(Path state, List<Input> inputs) throws Exception {
        Set<String> sources = sources(state);
        return inputs.stream().filter(input -> sources.contains(input.topic())).toList();
    }

    private Set<String> sources(Path state) throws Exception {
        Settings settings = settings(state);
        Shape shape = Shape.of(topology(settings), new StreamsConfig(settings.properties()));
        Set<String> sources = new HashSet<>(shape.inputs());
        PatternSources.pattern(shape.builder(), "job")
                .ifPresent(pattern -> TOPICS.keySet().stream().filter(pattern).forEach(sources::add));
        return sources;
    }

    private static boolean isOutput(String topic) {
        return !topic.startsWith("job-") && !TOPICS.containsKey(topic);
    }

    private Map<String, List<String>> expected(Path state, List<Input> inputs) throws Exception {
        Map<String, List<String>> results = new TreeMap<>();
        try (TopologyTestDriver driver = onKafkaStreams(state)) {
            for (Input input : inputs) {
                driver.createInputTopic(input.topic(), new ByteArraySerializer(), new ByteArraySerializer())
                        .pipeInput(bytes(input.key()), bytes(input.value()), input.timestamp());
            }
            for (String topic : driver.producedTopicNames()) {
                if (isOutput(topic)) {
                    results.put(
                            topic,
                            driver
                                    .createOutputTopic(topic, new ByteArrayDeserializer(), new ByteArrayDeserializer())
                                    .readRecordsToList()
                                    .stream()
                                    .map(record -> describe(
                                            record.key(),
                                            record.value(),
                                            record.timestamp(),
                                            record.headers().toArray()))
                                    .toList());
                }
            }
        }
        return results;
    }

    static String describe(byte[] key, byte[] value, long timestamp, Header[] headers) {
        return text(key) + "=" + text(value) + "@" + timestamp
                + Arrays.stream(headers).map(header -> " " + header.key()).collect(Collectors.joining());
    }

    static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    /** Maps each byte to one character, so that binary keys stay distinct. */
    static String text(byte[] bytes) {
        return bytes == null ? null : new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Override
    public String toString() {
        return name;
    }
}
