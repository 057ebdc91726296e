package io.millrace.orderstats;

import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Joined;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.WindowStore;

/**
 * Counts and sums each customer's orders in tumbling windows of the time they were placed. The input is the change
 * events of the tables {@code orders} and {@code customers}. An update or delete of an order corrects its window, as
 * long as it arrives within the grace period.
 *
 * <p>A window that loses its last order reports 0 instead of a tombstone, so the sink needs no support for deletes.
 * Stores and repartition topics have explicit names, so a new version of the topology can keep their state.
 */
public final class OrderStats implements Function<Properties, Topology> {

    private static final long MAX_SECONDS = 1_000_000_000;

    /** Without time-based retention, open windows survive however long the job is stopped. */
    private static final Map<String, String> COMPACT_ONLY =
            Map.of(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT);

    @Override
    public Topology apply(Properties config) {
        Duration windowSize = seconds(config, "window.seconds", 10, 1);
        Duration grace = seconds(config, "grace.seconds", 60, 0);
        String ordersTopic = config.getProperty("orders.topic", "shop.public.orders");
        String customersTopic = config.getProperty("customers.topic", "shop.public.customers");
        String outputTopic = config.getProperty("output.topic", "order-stats");
        Serde<Totals> totalsSerde = new JsonSerde<>(Totals.class);

        StreamsBuilder builder = new StreamsBuilder();
        KTable<Long, String> customerNames = customerNames(builder, customersTopic);
        builder.stream(ordersTopic, Consumed.with(Serdes.ByteArray(), new JsonSerde<>(OrderChange.class)))
                .process(() -> new OrderDeltas(windowSize), Named.as("order-deltas"))
                .leftJoin(
                        customerNames,
                        Totals::withCustomerName,
                        Joined.with(Serdes.Long(), totalsSerde, Serdes.String(), "orders-by-customer"))
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(windowSize, grace))
                .reduce(
                        Totals::plus,
                        Materialized.<Long, Totals, WindowStore<Bytes, byte[]>>as("totals")
                                .withKeySerde(Serdes.Long())
                                .withValueSerde(totalsSerde)
                                .withLoggingEnabled(COMPACT_ONLY))
                .toStream()
                .map((window, totals) -> KeyValue.pair(StatsRow.Key.of(window), StatsRow.of(window, totals)))
                .to(outputTopic, Produced.with(new JsonSerde<>(StatsRow.Key.class), new JsonSerde<>(StatsRow.class)));
        return builder.build();
    }

    private static KTable<Long, String> customerNames(StreamsBuilder builder, String topic) {
        // A task processes the record with the lowest timestamp first. With timestamp 0, a customer precedes its
        // orders even if it was captured long after they were placed.
        Consumed<byte[], CustomerChange> consumed = Consumed.with(
                        Serdes.ByteArray(), new JsonSerde<>(CustomerChange.class))
                .withTimestampExtractor((_, _) -> 0);
        return builder.stream(topic, consumed)
                .filter((_, change) -> change != null && change.id() != null)
                .map((_, change) -> KeyValue.pair(change.id(), change.name()))
                .toTable(
                        Named.as("customers-by-id"),
                        Materialized.<Long, String, KeyValueStore<Bytes, byte[]>>as("customer-names")
                                .withKeySerde(Serdes.Long())
                                .withValueSerde(Serdes.String()));
    }

    private static Duration seconds(Properties config, String setting, long defaultValue, long min) {
        String value = config.getProperty(setting, Long.toString(defaultValue));
        long seconds = value.matches("\\d{1,10}") ? Long.parseLong(value) : -1;
        if (seconds < min || seconds > MAX_SECONDS) {
            throw new IllegalArgumentException(
                    setting + " is \"" + value + "\"; it must be a number from " + min + " to " + MAX_SECONDS);
        }
        return Duration.ofSeconds(seconds);
    }
}
