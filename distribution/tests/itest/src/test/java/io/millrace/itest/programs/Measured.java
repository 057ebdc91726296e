package io.millrace.itest.programs;

import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.SessionWindows;
import org.apache.kafka.streams.kstream.StreamJoined;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;

/** Benchmark programs with one operator each. The setting {@code measured} selects the program. */
public final class Measured implements Function<Properties, Topology> {

    public static final String PROGRAM = "measured";
    public static final String EVENTS = "events";
    public static final String OTHERS = "other-events";
    public static final String RESULTS = "results-";

    private static final Serde<String> STRING = Serdes.String();
    private static final Duration WINDOW = Duration.ofSeconds(10);

    /** The programs by name. */
    public static final Map<String, Function<StreamsBuilder, KStream<String, String>>> PROGRAMS = Map.of(
            "map",
                    builder -> events(builder, EVENTS)
                            .mapValues(value -> value.substring(1))
                            .filter((_, value) -> !value.isEmpty()),
            "count",
                    builder -> strings(events(builder, EVENTS)
                            .groupByKey(Grouped.with(STRING, STRING))
                            .count(Materialized.as("counts"))),
            "tumbling",
                    builder -> windows(events(builder, EVENTS)
                            .groupByKey(Grouped.with(STRING, STRING))
                            .windowedBy(TimeWindows.ofSizeWithNoGrace(WINDOW))
                            .count(Materialized.as("windows"))),
            "sessions",
                    builder -> windows(events(builder, EVENTS)
                            .groupByKey(Grouped.with(STRING, STRING))
                            .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(WINDOW))
                            .count(Materialized.as("sessions"))),
            "join",
                    builder -> events(builder, EVENTS)
                            .join(
                                    events(builder, OTHERS),
                                    (left, right) -> left.substring(0, 10) + right,
                                    JoinWindows.ofTimeDifferenceWithNoGrace(WINDOW.dividedBy(2)),
                                    StreamJoined.with(STRING, STRING, STRING)
                                            .withName("both")
                                            .withStoreName("both")),
            "tables",
                    builder -> table(builder, EVENTS)
                            .join(
                                    table(builder, OTHERS),
                                    (left, right) -> left.substring(0, 10) + right,
                                    Materialized.with(STRING, STRING))
                            .toStream());

    private static KStream<String, String> events(StreamsBuilder builder, String topic) {
        return builder.stream(topic, Consumed.with(STRING, STRING));
    }

    private static KTable<String, String> table(StreamsBuilder builder, String topic) {
        return builder.table(topic, Consumed.with(STRING, STRING), Materialized.as("table-" + topic));
    }

    private static KStream<String, String> strings(KTable<String, Long> counts) {
        return counts.toStream().mapValues(count -> Long.toString(count));
    }

    private static KStream<String, String> windows(KTable<Windowed<String>, Long> counts) {
        return counts.toStream(
                        (window, _) -> window.key() + "@" + window.window().start())
                .mapValues(count -> count == null ? null : Long.toString(count));
    }

    @Override
    public Topology apply(Properties config) {
        String program = config.getProperty(PROGRAM);
        StreamsBuilder builder = new StreamsBuilder();
        PROGRAMS.get(program).apply(builder).to(RESULTS + program, Produced.with(STRING, STRING));
        return builder.build(config);
    }
}
