package io.millrace.hosted;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.ErrorHandlerContext;
import org.apache.kafka.streams.errors.ProcessingExceptionHandler;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.EmitStrategy;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KGroupedStream;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.SlidingWindows;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.Suppressed.BufferConfig;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.SessionBytesStoreSupplier;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.WindowBytesStoreSupplier;
import org.apache.kafka.streams.state.WindowStore;

/** A random topology of DSL operators, determined by a seed. It reads the string streams a and b and tables t and u. */
final class RandomProgram implements Supplier<Topology> {

    static final List<String> INPUTS = List.of("a", "b", "t", "u");
    static final String TRANSIENT_FAILURE = "transient failure";
    private static final Serde<String> STRING = Serdes.String();

    private static final String PLANNED_FAILURE = "planned failure";

    private final long seed;
    private final boolean forTestDriver;
    private final StringBuilder description = new StringBuilder();
    private int outputs;
    private boolean losesStreamTime;

    private boolean failsOnce;

    private StreamsBuilder builder;
    private Random random;
    private List<KStream<String, String>> streams;
    private List<KTable<String, String>> tables;

    /**
     * @param forTestDriver whether the reference is Kafka's test driver. It has one stream time for all sub-topologies,
     *     so the program gets no punctuators. Otherwise the reference restarts, and windows get no cache: after a restart,
     *     Kafka's cache emits late records for expired windows, whereas the engine drops them as it would have before.
     */
    RandomProgram(long seed, boolean forTestDriver) {
        this.seed = seed;
        this.forTestDriver = forTestDriver;
        // Determines the outputs and the other properties.
        get();
    }

    @Override
    public Topology get() {
        description.setLength(0);
        losesStreamTime = false;
        random = new Random(seed);
        builder = new StreamsBuilder();
        Consumed<String, String> strings = Consumed.with(STRING, STRING);
        streams = new ArrayList<>(List.of(
                hasPattern() ? builder.stream(Pattern.compile("a\\d*"), strings) : builder.stream("a", strings),
                builder.stream("b", strings)));
        tables = new ArrayList<>(List.of(builder.table("t", strings, materialized()), builder.table("u", strings)));
        int steps = 2 + random.nextInt(5);
        for (int i = 0; i < steps; i++) {
            if (random.nextInt(3) == 0) {
                tableStep();
            } else {
                streamStep();
            }
        }
        outputs = 0;
        streams.subList(2, streams.size())
                .forEach(stream -> stream.peek(this::failIfAsked)
                        .to(
                                "out-" + outputs++,
                                Produced.with(
                                        STRING, STRING, outputs % 3 == 0 ? RandomProgram::partitionByValue : null)));
        tables.subList(2, tables.size())
                .forEach(table ->
                        table.toStream().peek(this::failIfAsked).to("out-" + outputs++, Produced.with(STRING, STRING)));
        return builder.build();
    }

    /** Returns whether the first stream subscribes to a pattern that matches a and a2, instead of to a alone. */
    boolean hasPattern() {
        return seed % 3 == 0;
    }

    /**
     * Returns whether the topology uses windows, sessions, outer joins or suppression. These Kafka Streams processors
     * lose their observed stream time in a restart, on either engine.
     */
    boolean losesStreamTime() {
        return losesStreamTime;
    }

    /** Returns the names of the output topics. */
    List<String> outputs() {
        return IntStream.range(0, outputs).mapToObj(i -> "out-" + i).toList();
    }

    private <S extends StateStore> Materialized<String, String, S> materialized() {
        Materialized<String, String, S> with = Materialized.with(STRING, STRING);
        return random.nextBoolean() ? with.withCachingDisabled() : with;
    }

    private <S extends StateStore> Materialized<String, String, S> windowStore() {
        Materialized<String, String, S> store = materialized();
        return forTestDriver ? store : store.withCachingDisabled();
    }

    private KStream<String, String> stream() {
        return streams.get(random.nextInt(streams.size()));
    }

    private KTable<String, String> table() {
        return tables.get(random.nextInt(tables.size()));
    }

    private int choose(String step, int kinds) {
        int kind = random.nextInt(kinds);
        description.append(step).append(kind).append(' ');
        return kind;
    }

    private static Duration ms(long millis) {
        return Duration.ofMillis(millis);
    }

    private void streamStep() {
        KStream<String, String> stream = stream();
        switch (choose("stream", 21)) {
            case 0 -> streams.add(stream.filter((_, value) -> value != null && value.length() % 3 != 0));
            case 1 -> streams.add(stream.mapValues(value -> value + "'"));
            case 2 ->
                streams.add(stream.flatMapValues(value -> value == null ? List.of() : List.of(value, value + "2")));
            case 3 ->
                streams.add(stream.map(
                        (key, value) -> new KeyValue<>(value == null ? key : "k" + value.length() % 3, value)));
            case 4 -> streams.add(stream.merge(stream()));
            case 5 -> tables.add(grouped(stream).reduce((one, two) -> tail(one + two), materialized()));
            case 6 -> tables.add(grouped(stream).count().mapValues(count -> "n" + count));
            case 7 -> streams.add(stream.leftJoin(table(), (left, right) -> tail(left + "+" + right)));
            case 8 -> streams.add(stream.join(table(), (left, right) -> tail(left + "*" + right)));
            case 9 -> windows(grouped(stream));
            case 10 -> sessions(grouped(stream));
            case 11 -> join(stream, stream());
            case 12 -> tables.add(stream.toTable(materialized()));
            case 13 -> streams.add(stream.repartition(Repartitioned.with(STRING, STRING)));
            case 14 -> streams.add(stream.process(HeaderAdder::new));
            case 15 -> streams.add(stream.mapValues(RandomProgram::failSometimes));
            case 16 ->
                streams.add(stream.repartition(
                        Repartitioned.with(STRING, STRING).withStreamPartitioner(RandomProgram::partitionByValue)));
            case 17 -> streams.add(forTestDriver ? stream : stream.process(Sampler::new));
            case 18 -> useWindowStore(stream);
            case 19 -> useSessionStore(stream);
            default -> streams.add(stream.process(Queueing.supplier("queue-" + streams.size(), random.nextBoolean())));
        }
    }

    private void useWindowStore(KStream<String, String> stream) {
        String name = "windows-" + streams.size();
        boolean duplicates = random.nextBoolean();
        WindowBytesStoreSupplier store = random.nextBoolean()
                ? Stores.persistentWindowStore(name, ms(30), ms(10), duplicates)
                : Stores.inMemoryWindowStore(name, ms(30), ms(10), duplicates);
        streams.add(StoreComparisons.apply(
                        stream, builder, Stores.windowStoreBuilder(store, STRING, STRING), StoreComparisons::useWindows)
                .mapValues(RandomProgram::digest));
    }

    private void useSessionStore(KStream<String, String> stream) {
        String name = "sessions-" + streams.size();
        SessionBytesStoreSupplier store = random.nextBoolean()
                ? Stores.persistentSessionStore(name, ms(30))
                : Stores.inMemorySessionStore(name, ms(30));
        streams.add(StoreComparisons.apply(
                        stream,
                        builder,
                        Stores.sessionStoreBuilder(store, STRING, STRING),
                        StoreComparisons::useSessions)
                .mapValues(RandomProgram::digest));
    }

    private static String digest(String text) {
        return Integer.toHexString(text.hashCode());
    }

    /** Makes the next output record throw an exception that the handler does not skip. */
    void failOnce() {
        failsOnce = true;
    }

    private void failIfAsked(String key, String value) {
        if (failsOnce) {
            failsOnce = false;
            throw new IllegalStateException(TRANSIENT_FAILURE);
        }
    }

    /** Drops, broadcasts or places a record, or leaves the choice to its key. */
    private static Optional<Set<Integer>> partitionByValue(String topic, String key, String value, int count) {
        int hash = Math.floorMod(Objects.hashCode(value), 11);
        return switch (hash) {
            case 0 -> Optional.empty();
            case 1 -> Optional.of(Set.of());
            case 2 -> Optional.of(IntStream.range(0, count).boxed().collect(Collectors.toSet()));
            default -> Optional.of(Set.of(hash % count));
        };
    }

    /** The processing exception handler skips the records that fail. */
    private static String failSometimes(String value) {
        if (value != null && value.hashCode() % 7 == 0) {
            throw new IllegalArgumentException(PLANNED_FAILURE);
        }
        return value;
    }

    /** Truncates a string so that values do not grow without bound. */
    private static String tail(String text) {
        return text.length() > 12 ? text.substring(text.length() - 12) : text;
    }

    private KGroupedStream<String, String> grouped(KStream<String, String> stream) {
        return random.nextBoolean()
                ? stream.groupByKey(Grouped.with(STRING, STRING))
                : stream.groupBy(
                        (key, value) -> value == null ? key : "k" + value.length() % 4, Grouped.with(STRING, STRING));
    }

    private void windows(KGroupedStream<String, String> grouped) {
        Materialized<String, String, WindowStore<Bytes, byte[]>> store = windowStore();
        KTable<Windowed<String>, String> table = switch (choose("windows", 4)) {
            case 0 ->
                grouped.windowedBy(TimeWindows.ofSizeWithNoGrace(ms(10))).reduce((one, two) -> tail(one + two), store);
            case 1 ->
                grouped.windowedBy(TimeWindows.ofSizeAndGrace(ms(20), ms(10)).advanceBy(ms(5)))
                        .aggregate(() -> "", (_, value, all) -> tail(all + value), store);
            case 2 ->
                grouped.windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(ms(10), ms(20)))
                        .aggregate(() -> "", (_, value, all) -> tail(all + value), store);
            default ->
                grouped.windowedBy(TimeWindows.ofSizeAndGrace(ms(15), ms(5)))
                        .emitStrategy(EmitStrategy.onWindowClose())
                        .reduce((one, two) -> tail(one + two), store);
        };
        addWindowedResult(table);
    }

    private void sessions(KGroupedStream<String, String> grouped) {
        addWindowedResult(grouped.windowedBy(SessionWindows.ofInactivityGapAndGrace(ms(8), ms(12)))
                .aggregate(
                        () -> "",
                        (_, value, all) -> tail(all + value),
                        (_, one, two) -> tail(one + two),
                        windowStore()));
    }

    private void addWindowedResult(KTable<Windowed<String>, String> table) {
        losesStreamTime = true;
        KTable<Windowed<String>, String> result = choose("leave", 3) == 0
                ? table.suppress(Suppressed.untilTimeLimit(
                        ms(10), BufferConfig.maxRecords(5).emitEarlyWhenFull()))
                : table;
        streams.add(result.toStream((window, _) -> window.key() + "@"
                + window.window().start() + "-" + window.window().end()));
    }

    private void join(KStream<String, String> left, KStream<String, String> right) {
        StreamJoined<String, String, String> stores = StreamJoined.with(STRING, STRING, STRING);
        JoinWindows windows = JoinWindows.ofTimeDifferenceAndGrace(ms(10), ms(5));
        int kind = choose("join", 3);
        losesStreamTime |= kind > 0;
        streams.add(
                switch (kind) {
                    case 0 -> left.join(right, (one, two) -> tail(one + "&" + two), windows, stores);
                    case 1 -> left.leftJoin(right, (one, two) -> tail(one + "&" + two), windows, stores);
                    default -> left.outerJoin(right, (one, two) -> tail(one + "&" + two), windows, stores);
                });
    }

    private void tableStep() {
        KTable<String, String> table = table();
        switch (choose("table", 9)) {
            case 0 -> tables.add(table.filter((_, value) -> value.length() % 2 == 0));
            case 1 -> tables.add(table.mapValues(value -> value + "!", materialized()));
            case 2 -> tables.add(table.join(table(), (one, two) -> tail(one + "=" + two), materialized()));
            case 3 -> tables.add(table.leftJoin(table(), (one, two) -> tail(one + "<" + two), materialized()));
            case 4 -> tables.add(table.outerJoin(table(), (one, two) -> tail(one + "~" + two)));
            case 5 ->
                tables.add(table.groupBy(
                                (_, value) -> new KeyValue<>("k" + value.length() % 3, value),
                                Grouped.with(STRING, STRING))
                        .aggregate(
                                () -> "0",
                                (_, value, sum) -> Integer.toString(Integer.parseInt(sum) + value.length()),
                                (_, value, sum) -> Integer.toString(Integer.parseInt(sum) - value.length()),
                                materialized()));
            case 6 ->
                tables.add(table.join(
                        table(),
                        (String value) -> "k" + value.length() % 5,
                        (one, two) -> tail(one + ">" + two),
                        materialized()));
            case 7 -> {
                losesStreamTime = true;
                tables.add(table.suppress(Suppressed.untilTimeLimit(ms(10), BufferConfig.unbounded())));
            }
            default -> streams.add(table.toStream());
        }
    }

    @Override
    public String toString() {
        return "seed " + seed + (hasPattern() ? ", a pattern: " : ": ") + description;
    }

    /** Skips the records that the program rejects on purpose, and fails on any other error. */
    public static final class SkipPlannedFailures implements ProcessingExceptionHandler {

        @Override
        public void configure(Map<String, ?> config) {
            // It has no settings.
        }

        @Override
        public Response handleError(ErrorHandlerContext context, Record<?, ?> record, Exception e) {
            return PLANNED_FAILURE.equals(e.getMessage()) ? Response.resume() : Response.fail();
        }
    }

    /** Emits a record from a stream-time punctuator. */
    private static final class Sampler extends ContextualProcessor<String, String, String, String> {

        @Override
        public void init(ProcessorContext<String, String> context) {
            super.init(context);
            context.schedule(
                    ms(7),
                    PunctuationType.STREAM_TIME,
                    time -> context.forward(new Record<>("k" + time % 3, "t" + time, time)));
        }

        @Override
        public void process(Record<String, String> record) {
            // Only advances stream time.
        }
    }

    /** Adds a header to each record. */
    private static final class HeaderAdder extends ContextualProcessor<String, String, String, String> {

        @Override
        public void process(Record<String, String> record) {
            context().forward(record.withHeaders(record.headers().add("by", new byte[] {1})));
        }
    }
}
