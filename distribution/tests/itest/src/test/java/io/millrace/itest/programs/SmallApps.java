package io.millrace.itest.programs;

import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TimeZone;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/** Small programs, chosen by the first argument. The second is their application id and their input topic. */
public final class SmallApps {

    private static final List<byte[]> HOARD = new ArrayList<>();

    private SmallApps() {}

    /** Supplies producers that write values in upper case, which shows that it is used. */
    public static final class UpperCaseSupplier extends DefaultKafkaClientSupplier {

        @Override
        public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
            return new KafkaProducer<>(config, new ByteArraySerializer(), SmallApps::upperCase);
        }
    }

    private static byte[] upperCase(String topic, byte[] value) {
        return value == null || !topic.endsWith("-out")
                ? value
                : new String(value, StandardCharsets.UTF_8)
                        .toUpperCase(Locale.ROOT)
                        .getBytes(StandardCharsets.UTF_8);
    }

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
            case "supplier" ->
                start(
                        id,
                        builder -> {
                            builder.stream(id, strings()).to(id + "-out");
                            builder.table(id + "-out", strings(), Materialized.as("latest"));
                        },
                        Map.of("default.client.supplier", UpperCaseSupplier.class));
            case "url-factory" -> {
                URL.setURLStreamHandlerFactory(_ -> null);
                start(id, builder -> builder.stream(id)).close();
            }
            case "hoard" -> {
                start(id, builder -> builder.stream(id, strings()));
                while (true) {
                    HOARD.add(new byte[1000]);
                }
            }
            case "status" -> System.exit(7);
            default -> System.out.println("usage: ...");
        }
    }

    private static Consumed<String, String> strings() {
        return Consumed.with(Serdes.String(), Serdes.String());
    }

    private static KafkaStreams start(String id, Consumer<StreamsBuilder> definition) {
        return start(id, definition, Map.of());
    }

    private static KafkaStreams start(String id, Consumer<StreamsBuilder> definition, Map<String, Object> settings) {
        StreamsBuilder builder = new StreamsBuilder();
        definition.accept(builder);
        Properties properties = new Properties();
        properties.putAll(settings);
        properties.put("application.id", id);
        properties.put("bootstrap.servers", "unused.invalid:9092");
        KafkaStreams streams = new KafkaStreams(builder.build(), properties);
        streams.start();
        return streams;
    }
}
