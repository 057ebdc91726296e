package io.millrace.itest.upgrade;

import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;

/**
 * Counts the records of {@code visits} by key, and writes {@code KEY=COUNT} to the topic that its argument names. The
 * system property {@code store} names its store.
 */
public final class VisitCounter {

    private VisitCounter() {}

    public static void main(String[] arguments) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream("visits", Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .count(Materialized.as(System.getProperty("store")))
                .toStream()
                .mapValues((page, count) -> page + "=" + count)
                .to(arguments[0], Produced.with(Serdes.String(), Serdes.String()));
        Properties settings = new Properties();
        settings.put("application.id", "visit-counter-app");
        settings.put("bootstrap.servers", "unused.invalid:9092");
        KafkaStreams streams = new KafkaStreams(builder.build(), settings);
        Runtime.getRuntime().addShutdownHook(new Thread(streams::close));
        streams.start();
    }
}
