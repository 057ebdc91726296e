package io.millrace.itest.programs;

import java.time.Duration;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Suppressed;
import org.apache.kafka.streams.kstream.Suppressed.BufferConfig;
import org.apache.kafka.streams.kstream.TimeWindows;

/** Tells once, when ten seconds are over, which sensors were too hot in them, and how hot. */
public class TemperatureAlarms implements Supplier<Topology> {

    private static final int TOO_HOT = 90;

    @Override
    public Topology get() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("temperatures", Consumed.with(Serdes.String(), Serdes.Integer()))
                .groupByKey(Grouped.with(Serdes.String(), Serdes.Integer()))
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofSeconds(10)))
                .reduce(Math::max, Materialized.as("hottest"))
                .suppress(Suppressed.untilWindowCloses(BufferConfig.unbounded()).withName("closed"))
                .toStream((sensor, hottest) -> sensor.key() + "@" + sensor.window().start())
                .filter((window, hottest) -> hottest > TOO_HOT)
                .mapValues(hottest -> Integer.toString(hottest))
                .to("temperature-alarms", Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }
}
