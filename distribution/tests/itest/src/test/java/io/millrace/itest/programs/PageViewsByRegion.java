package io.millrace.itest.programs;

import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;

/** Joins views, by user, with the users' regions, and counts them for each. */
public class PageViewsByRegion extends Program.Described {

    @Override
    void describe(StreamsBuilder builder, Properties config) {
        KTable<String, String> regions = builder.table("user-regions", Consumed.with(Serdes.String(), Serdes.String()));
        builder.stream("page-views", Consumed.with(Serdes.String(), Serdes.String()))
                .leftJoin(regions, (page, region) -> region == null ? config.getProperty("region.unknown") : region,
                        Joined.with(Serdes.String(), Serdes.String(), Serdes.String()))
                .map((user, region) -> KeyValue.pair(region, region))
                .groupByKey(Grouped.with("regions", Serdes.String(), Serdes.String()))
                .count(Materialized.as("views"))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to("region-views", Produced.with(Serdes.String(), Serdes.String()));
    }
}
