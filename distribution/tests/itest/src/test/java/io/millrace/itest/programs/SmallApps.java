package io.millrace.itest.programs;

import java.util.Map;
import java.util.Properties;
import java.util.TimeZone;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;

/** Small programs, chosen by the first argument. The second is their application id and their input topic. */
public final class SmallApps {

    private SmallApps() {}

    public static void main(String[] args) {
        String id = args[1];
        switch (args[0]) {
            case "one" -> start(id, builder -> builder.table(id, strings(), Materialized.as("latest")));
            case "two" -> {
                start(id + "-a", builder -> builder.table(id, strings(), Materialized.as("latest")));
                start(id + "-b", builder -> builder.globalTable(id, strings(), Materialized.as("latest")));
            }
            case "pattern" ->
                start(
                        id,
                        builder -> builder.stream(Pattern.compile(id + "-in-\\d"), strings())
                                .groupByKey()
                                .count(Materialized.as("latest")));
            case "batch" -> start(id, builder -> builder.stream(id)).close();
            case "second-cluster" -> {
                start(id, builder -> builder.stream(id)).close();
                Admin.create(Map.of("bootstrap.servers", "other.invalid:9092")).close();
            }
            case "time-zone" -> TimeZone.setDefault(TimeZone.getTimeZone("GMT+13:37"));
            case "status" -> System.exit(7);
            default -> System.out.println("usage: ...");
        }
    }

    private static Consumed<String, String> strings() {
        return Consumed.with(Serdes.String(), Serdes.String());
    }

    private static KafkaStreams start(String id, Consumer<StreamsBuilder> definition) {
        StreamsBuilder builder = new StreamsBuilder();
        definition.accept(builder);
        Properties properties = new Properties();
        properties.put("application.id", id);
        properties.put("bootstrap.servers", "unused.invalid:9092");
        KafkaStreams streams = new KafkaStreams(builder.build(), properties);
        streams.start();
        return streams;
    }
}
