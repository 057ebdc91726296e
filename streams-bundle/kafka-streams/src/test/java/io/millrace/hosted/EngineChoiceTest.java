package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.millrace.api.plugin.PluginException;
import io.millrace.hosted.rows.Rows;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.AutoOffsetReset;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.LogAndContinueExceptionHandler;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.KeyValueBytesStoreSupplier;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.internals.InMemoryKeyValueStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class EngineChoiceTest {

    private static final Serde<String> STRING = Serdes.String();
    private static final Consumed<String, String> STRINGS = Consumed.with(STRING, STRING);
    private static final Consumer<StreamsBuilder> COPY =
            builder -> builder.stream("a").to("out");
    private static final Consumer<StreamsBuilder> TABLE = builder -> builder.table("t", Materialized.as("rows"));
    private static final Consumer<StreamsBuilder> GLOBAL = builder -> builder.globalTable("t", Materialized.as("rows"));
    private static final Consumer<StreamsBuilder> UNLOGGED = builder -> builder.stream("a")
            .groupByKey()
            .count(Materialized.<Object, Long, KeyValueStore<Bytes, byte[]>>as("counts")
                    .withLoggingDisabled());

    @TempDir
    private Path directory;

    /** Supplies a store that Kafka does not define. */
    private record CustomStores(String name) implements KeyValueBytesStoreSupplier {

        @Override
        public KeyValueStore<Bytes, byte[]> get() {
            return new InMemoryKeyValueStore(name) {};
        }

        @Override
        public String metricsScope() {
            return "custom";
        }
    }

    static Stream<Arguments> unsupported() {
        return Stream.of(
                unsupported("its store counts has no changelog", Map.of(), UNLOGGED),
                unsupported("its store rows is global", Map.of(), GLOBAL),
                unsupported(
                        "its store rows has the type io.millrace.hosted.EngineChoiceTest$CustomStores$1",
                        Map.of(),
                        builder -> builder.table("t", Materialized.as(new CustomStores("rows")))),
                unsupported(
                        "MemoryNavigableLRUCache",
                        Map.of(),
                        builder -> builder.table("t", Materialized.as(Stores.lruMap("rows", 5)))),
                unsupported(
                        "its store rows is restored from its source topic, and a deserialization exception handler may"
                                + " skip records",
                        Map.of(
                                "topology.optimization",
                                "all",
                                "deserialization.exception.handler",
                                LogAndContinueExceptionHandler.class.getName()),
                        TABLE),
                unsupported(
                        "its store rows is restored from its source topic, which has a timestamp extractor",
                        Map.of("topology.optimization", "all"),
                        builder -> builder.table(
                                "t", STRINGS.withTimestampExtractor((_, _) -> 0), Materialized.as("rows"))),
                unsupported(
                        "the source of a has the offset reset strategy by_duration",
                        Map.of(),
                        builder -> builder.stream(
                                        "a",
                                        STRINGS.withOffsetResetPolicy(AutoOffsetReset.byDuration(Duration.ofHours(1))))
                                .to("out")),
                setting("producer.transaction.timeout.ms", "300000"),
                setting("transaction.timeout.ms", "300000"),
                setting("main.consumer.max.poll.records", "1"),
                setting("consumer.auto.offset.reset", "none"),
                setting("num.standby.replicas", "1"),
                setting("max.task.idle.ms", "100"),
                setting("num.stream.threads", "65"));
    }

    private static Arguments unsupported(String reason, Map<String, String> config, Consumer<StreamsBuilder> program) {
        return arguments(new Comparison(reason, config, program));
    }

    private static Arguments setting(String key, String value) {
        return unsupported("its config has " + key + "=" + value, Map.of(key, value), COPY);
    }

    private EngineChoice choose(Map<String, String> config, Comparison job) throws Exception {
        return EngineChoice.of(Settings.of("job", config, "localhost:1", directory), job.features(directory));
    }

    @ParameterizedTest
    @MethodSource("unsupported")
    void aJobWithAnUnsupportedFeatureRunsOnKafkaStreamsOrIsRejected(Comparison job) throws Exception {
        assertThat(choose(Map.of(), job).describe())
                .startsWith("Engine: kafka-streams, because ")
                .contains(job.name());
        assertThatThrownBy(() -> choose(Map.of("engine", "millrace"), job))
                .isInstanceOf(PluginException.class)
                .hasMessageContaining(job.name());
    }

    @Test
    void theProgramsOwnSettingsAndConnectionSettingsDoNotAffectTheChoice() throws Exception {
        Map<String, String> config = Map.of(
                "region", "north", "consumer.topic", "a", "sasl.mechanism", "PLAIN", "request.timeout.ms", "5000");

        assertThat(choose(Map.of(), new Comparison("copy", config, COPY)).describe())
                .isEqualTo("Engine: millrace");
    }

    record Order(long customerId, long cents) {}

    record Customer(String region) {}

    /** The shape of the tutorial's job. */
    private static void joinAndAggregateCapturedTables(StreamsBuilder builder) {
        Rows.table(builder, "orders", Long.class, Order.class)
                .join(
                        Rows.table(builder, "customers", Long.class, Customer.class),
                        Order::customerId,
                        (order, _) -> order,
                        Rows.store("joined", Long.class, Order.class))
                .groupBy((_, order) -> KeyValue.pair(order.customerId(), order.cents()))
                .reduce(Long::sum, (sum, removed) -> sum - removed, Rows.store("totals", Long.class, Long.class))
                .filter((_, total) -> total > 0)
                .toStream()
                .to("sales");
    }

    @Test
    void aJoinAndAggregationOfCapturedTablesRunsOnMillracesEngine() throws Exception {
        Comparison job = new Comparison("sales", EngineChoiceTest::joinAndAggregateCapturedTables);

        assertThat(choose(Map.of(), job).describe()).isEqualTo("Engine: millrace");
    }

    @Test
    void onlyGlobalStoresAndStoresWithoutAChangelogNeedTheirLocalState() throws Exception {
        for (Consumer<StreamsBuilder> program : List.of(GLOBAL, UNLOGGED)) {
            assertThat(new Comparison("local", program).features(directory))
                    .anyMatch(TopologyFeatures::needsLocalState);
        }
        assertThat(new Comparison("table", TABLE).features(directory)).noneMatch(TopologyFeatures::needsLocalState);
    }
}
