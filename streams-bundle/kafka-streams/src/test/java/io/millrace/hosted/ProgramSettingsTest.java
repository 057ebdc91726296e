package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.plugin.Plugin;
import io.millrace.hosted.store.HeapBudget;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings that a program puts into the {@link Properties} that it is given. */
class ProgramSettingsTest {

    @TempDir
    private Path directory;

    /** Copies a topic, with settings in each form that Kafka accepts. */
    public static final class Configuring implements Function<Properties, Topology> {

        @Override
        public Topology apply(Properties properties) {
            properties.put("default.timestamp.extractor", SettingComparisons.Doubled.class);
            properties.put("default.key.serde", Serdes.StringSerde.class.getName());
            properties.put("default.value.serde", Serdes.String().getClass());
            properties.put("num.stream.threads", Integer.valueOf(properties.getProperty("threads", "2")));
            properties.put("bootstrap.servers", List.of("localhost:2", "localhost:3"));
            StreamsBuilder builder = new StreamsBuilder();
            builder.stream("a").to("out");
            return builder.build();
        }
    }

    /** The test's class path as a plugin. */
    private record ClassPath(String name, String version, ClassLoader classLoader) implements Plugin {

        @Override
        public List<String> providers(String serviceType) {
            return List.of();
        }
    }

    private Settings settings(Map<String, String> config) throws Exception {
        return Settings.of("job", config, "localhost:1", directory);
    }

    private TopologyProgram define(Map<String, String> config) throws Exception {
        return TopologyProgram.define(
                new ClassPath("test", "1.0.0", getClass().getClassLoader()),
                Configuring.class.getName(),
                settings(config),
                () -> null,
                new ClusterInstances(() -> null, () -> -1),
                new HeapBudget(1 << 20));
    }

    @Test
    void aCommitIntervalLongerThanTheTransactionTimeoutIsIgnoredAndNamed() throws Exception {
        Settings given = settings(Map.of());
        Properties changed = given.properties();
        changed.put("commit.interval.ms", 30_000);
        ProgramSettings tooLong = ProgramSettings.of(given, changed);
        assertThat(tooLong.ignored()).containsExactly("commit.interval.ms");
        assertThat(tooLong.effective()).isEqualTo(given);

        changed.put("producer.transaction.timeout.ms", 60_000);
        assertThat(ProgramSettings.of(given, changed).effective().values())
                .containsEntry("commit.interval.ms", "30000");
    }

    @Test
    void theyTakeEffectAsInKafkaStreams() throws Exception {
        Properties properties = settings(Map.of()).properties();
        TestRecord<String, String> expected;
        try (TopologyTestDriver kafka = new TopologyTestDriver(new Configuring().apply(properties), properties)) {
            kafka.createInputTopic(
                            "a", Serdes.String().serializer(), Serdes.String().serializer())
                    .pipeInput("k", "v", 21);
            expected = kafka.createOutputTopic(
                            "out",
                            Serdes.String().deserializer(),
                            Serdes.String().deserializer())
                    .readRecord();
        }
        Settings effective = new Settings("job", define(Map.of()).effectiveConfig(Map.of()));

        try (FlowDriver driver =
                new FlowDriver(() -> new Configuring().apply(new Properties()), effective, Map.of("a", 1), 1 << 20)) {
            driver.feed("a", Comparison.bytes("k"), Comparison.bytes("v"), 21);
            driver.drain();

            assertThat(driver.read("out"))
                    .singleElement()
                    .satisfies(record -> assertThat(record.timestamp())
                            .isEqualTo(expected.timestamp())
                            .isEqualTo(42));
        }
    }

    @Test
    void theyTakePartInTheChoiceOfEngine() throws Exception {
        assertThat(define(Map.of("threads", "65")).plan())
                .startsWith("Engine: kafka-streams, because its config has num.stream.threads=65\n");
    }

    @Test
    void managedSettingsKeepTheirValuesAndThePlanNamesThem() throws Exception {
        TopologyProgram program = define(Map.of());

        assertThat(program.effectiveConfig(Map.of())).containsEntry("bootstrap.servers", "localhost:1");
        assertThat(program.plan())
                .startsWith(
                        "Engine: millrace\nIgnored: the program sets [bootstrap.servers], which Millrace manages\n");
    }

    @Test
    void aValueWithoutAStringFormIsRejectedByItsKey() throws Exception {
        Settings given = settings(Map.of());
        Properties changed = given.properties();
        changed.put("clock", new Object());

        assertThatThrownBy(() -> ProgramSettings.of(given, changed))
                .hasMessageContaining("it sets clock to a java.lang.Object");
    }
}
