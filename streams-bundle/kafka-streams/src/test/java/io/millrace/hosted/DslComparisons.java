package io.millrace.hosted;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.AutoOffsetReset;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Branched;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KGroupedTable;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Printed;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.SlidingWindows;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.Suppressed.BufferConfig;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.WindowedSerdes;
import org.apache.kafka.streams.processor.api.ContextualFixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;

/** Programs that use each operator of the DSL. They read the streams a and b and the tables t and u. */
final class DslComparisons {

    private static final Serde<String> STRING = Serdes.String();
    private static final TimeWindows WINDOWS = TimeWindows.ofSizeAndGrace(ms(15), ms(5));
    private static final SessionWindows SESSIONS = SessionWindows.ofInactivityGapAndGrace(ms(8), ms(12));
    private static final JoinWindows JOIN = JoinWindows.ofTimeDifferenceAndGrace(ms(10), ms(5));

    private static final Map<String, String> IN_MEMORY =
            Map.of("dsl.store.suppliers.class", InMemoryDslStoreSuppliers.class.getName());

    private DslComparisons() {}

    static Stream<Comparison> all() {
        return Stream.of(
                new Comparison("stateless operators", DslComparisons::stateless),
                new Comparison("sources and sinks", DslComparisons::sourcesAndSinks),
                new Comparison("aggregations", DslComparisons::aggregations),
                new Comparison("windows", DslComparisons::windows),
                new Comparison("tables", DslComparisons::tables),
                new Comparison("foreign-key joins", DslComparisons::foreignKeyJoins),
                new Comparison("stream joins", DslComparisons::streamJoins),
                new Comparison("stream joins in memory", IN_MEMORY, DslComparisons::streamJoins),
                new Comparison("foreign-key joins in memory", IN_MEMORY, DslComparisons::foreignKeyJoins),
                new Comparison("stores without timestamps", DslComparisons::plainStores),
                new Comparison("join with a grace period", DslComparisons::joinWithGrace),
                new Comparison(
                        "optimized topology", Map.of("topology.optimization", "all"), DslComparisons::optimized));
    }

    private static Duration ms(long millis) {
        return Duration.ofMillis(millis);
    }

    /** Concatenates two values, and truncates the result so that it does not grow without bound. */
    static String concat(String left, String right) {
        String both = left + right;
        return both.substring(Math.max(0, both.length() - 12));
    }

    private static void stateless(StreamsBuilder builder) {
        KStream<String, String> merged = builder.<String, String>stream("a").merge(builder.stream("b"));
        merged.filter((_, value) -> value.length() > 2)
                .peek((_, _) -> {})
                .mapValues(value -> value.toUpperCase(Locale.ROOT))
                .flatMapValues(value -> List.of(value, value + "2"))
                .flatMap((key, value) -> List.of(KeyValue.pair(value, key), KeyValue.pair(key, value)))
                .selectKey((key, _) -> key + "'")
                .repartition()
                .to("mapped");
        merged.split()
                .branch((_, value) -> value.endsWith("1"), Branched.withConsumer(ones -> ones.to("ones")))
                .defaultBranch(Branched.withConsumer(others -> others.to("others")));
        merged.foreach((_, _) -> {});
        merged.filter((key, _) -> key == null).print(Printed.toSysOut());
        merged.processValues(() -> new ContextualFixedKeyProcessor<String, String, String>() {
                    @Override
                    public void process(FixedKeyRecord<String, String> record) {
                        context()
                                .forward(record.withValue(
                                        context().recordMetadata().orElseThrow().offset() + " at "
                                                + context().currentStreamTimeMs()));
                    }
                })
                .to("offsets");
    }

    private static void sourcesAndSinks(StreamsBuilder builder) {
        builder.stream(Pattern.compile("[ab]"), Consumed.with(STRING, STRING))
                .to((_, value, _) -> "length-" + value.length());
        builder.stream(
                        "t",
                        Consumed.with(STRING, STRING)
                                .withOffsetResetPolicy(AutoOffsetReset.earliest())
                                .withTimestampExtractor(
                                        (record, _) -> record.value() == null ? -1 : record.timestamp() * 2))
                .to("partitioned", Produced.streamPartitioner((_, _, value, count) -> switch (value.hashCode() % 3) {
                    case 0 -> Optional.empty();
                    case 1 -> Optional.of(Set.of());
                    default -> Optional.of(Set.of(count - 1));
                }));
        builder.stream("u", Consumed.with(STRING, STRING).withOffsetResetPolicy(AutoOffsetReset.latest()))
                .groupByKey()
                .windowedBy(WINDOWS)
                .reduce(DslComparisons::concat)
                .toStream()
                .to(
                        "windowed",
                        Produced.with(WindowedSerdes.timeWindowedSerdeFrom(String.class, WINDOWS.size()), STRING));
    }

    private static void aggregations(StreamsBuilder builder) {
        KGroupedStream<String, String> left =
                builder.<String, String>stream("a").groupByKey();
        KGroupedStream<String, String> right =
                builder.<String, String>stream("b").groupBy((_, value) -> "k" + value.length());
        left.reduce(DslComparisons::concat).toStream().to("reduced");
        right.count().toStream().mapValues(count -> "n" + count).to("counted");
        left.<String>cogroup((_, value, all) -> concat(all, value))
                .cogroup(right, (_, value, all) -> concat(value, all))
                .aggregate(() -> "")
                .toStream()
                .to("cogrouped");
    }

    private static void plainStores(StreamsBuilder builder) {
        KGroupedStream<String, String> grouped =
                builder.<String, String>stream("a").groupByKey();
        grouped.reduce(DslComparisons::concat, Materialized.as(Stores.persistentKeyValueStore("values")))
                .toStream()
                .to("reduced");
        write(
                grouped.windowedBy(WINDOWS)
                        .reduce(
                                DslComparisons::concat,
                                Materialized.as(
                                        Stores.persistentWindowStore("windows", ms(100), ms(WINDOWS.size()), false))),
                "windows");
    }

    private static void windows(StreamsBuilder builder) {
        KGroupedStream<String, String> grouped =
                builder.<String, String>stream("a").groupByKey(Grouped.with(STRING, STRING));
        write(grouped.windowedBy(WINDOWS.advanceBy(ms(5))).reduce(DslComparisons::concat), "hopping");
        write(
                grouped.windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(ms(10), ms(20)))
                        .reduce(DslComparisons::concat),
                "sliding");
        write(grouped.windowedBy(SESSIONS).reduce(DslComparisons::concat), "sessions");
        write(
                grouped.windowedBy(WINDOWS)
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .reduce(DslComparisons::concat),
                "closed-windows");
        write(
                grouped.windowedBy(SESSIONS)
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .reduce(DslComparisons::concat),
                "closed-sessions");
        write(
                grouped.windowedBy(WINDOWS)
                        .reduce(DslComparisons::concat)
                        .suppress(Suppressed.untilWindowCloses(BufferConfig.unbounded())),
                "suppressed");
    }

    private static void write(KTable<Windowed<String>, String> windows, String topic) {
        windows.toStream((window, _) -> window.toString()).to(topic, Produced.with(STRING, STRING));
    }

    private static void tables(StreamsBuilder builder) {
        KTable<String, String> left = builder.table("t");
        KTable<String, String> right = builder.<String, String>stream("u").toTable();
        left.filter((_, value) -> value.hashCode() % 2 == 0)
                .mapValues(value -> value + "!")
                .toStream()
                .to("filtered");
        left.join(right, DslComparisons::concat, Materialized.as("joined"))
                .toStream()
                .to("inner");
        left.leftJoin(right, DslComparisons::concat).toStream().to("left");
        left.outerJoin(right, DslComparisons::concat).toStream().to("outer");
        KGroupedTable<String, String> grouped =
                left.groupBy((_, value) -> KeyValue.pair("k" + value.hashCode() % 3, value));
        grouped.count().toStream().mapValues(count -> "n" + count).to("counted");
        grouped.reduce(DslComparisons::concat, (all, value) -> all.replace(value, ""))
                .toStream()
                .to("reduced");
    }

    private static void foreignKeyJoins(StreamsBuilder builder) {
        KTable<String, String> left = builder.table("t");
        KTable<String, String> right = builder.table("u");
        left.join(right, DslComparisons::foreignKey, DslComparisons::concat, Materialized.as("joined"))
                .toStream()
                .to("inner");
        left.leftJoin(right, DslComparisons::foreignKey, DslComparisons::concat)
                .toStream()
                .to("left");
    }

    private static String foreignKey(String value) {
        return "k" + value.hashCode() % 5;
    }

    private static void streamJoins(StreamsBuilder builder) {
        KStream<String, String> left = builder.stream("a");
        KStream<String, String> right = builder.stream("b");
        left.join(right, DslComparisons::concat, JOIN).to("inner");
        left.outerJoin(right, DslComparisons::concat, JOIN).to("outer");
        left.leftJoin(builder.<String, String>table("t"), DslComparisons::concat)
                .to("enriched");
    }

    static void joinWithGrace(StreamsBuilder builder) {
        KTable<String, String> table = builder.table(
                "t", Materialized.as(Stores.persistentVersionedKeyValueStore("versions", Duration.ofHours(1))));
        builder.<String, String>stream("a")
                .join(table, DslComparisons::concat, Joined.with(STRING, STRING, STRING, "buffered", ms(10)))
                .to("joined");
    }

    private static void optimized(StreamsBuilder builder) {
        KStream<String, String> stream = builder.stream("a");
        KTable<String, String> table =
                builder.table("t", Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("rows"));
        stream.leftJoin(table, DslComparisons::concat).to("enriched");
        KStream<String, String> other = builder.stream("b");
        other.join(other, DslComparisons::concat, JOIN).to("self-joined");
    }
}
