package io.millrace.itest.programs;

import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;

/** Counts the sales of each product across all regions. Each region has its own topic. */
public class Sales implements Supplier<Topology> {

    @Override
    public Topology get() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(Pattern.compile("sales-\\w+"), Consumed.with(Serdes.String(), Serdes.String()))
                .groupBy((shop, product) -> product, Grouped.with("products", Serdes.String(), Serdes.String()))
                .count(Materialized.as("sold"))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to("products-sold", Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }
}
