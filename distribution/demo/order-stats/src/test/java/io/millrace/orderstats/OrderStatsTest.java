package io.millrace.orderstats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.orderstats.dsl.OrderStatsJob;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the topology in Kafka's own test driver. */
class OrderStatsTest {

    private static final String ORDERS = "shop.public.orders";
    private static final String CUSTOMERS = "shop.public.customers";
    private static final Serde<String> STRING = Serdes.String();
    private static final Instant NOON = Instant.parse("2026-11-21T12:00:00Z");

    private record Order(long customer, long cents, String placedAt) {

        String json() {
            return "{\"id\":1,\"customer_id\":%d,\"amount_cents\":%d,\"status\":\"new\",\"placed_at\":\"%s\"}"
                    .formatted(customer, cents, placedAt);
        }
    }

    private record Input(String topic, String value) {}

    private final List<Input> inputs = new ArrayList<>();
    private TopologyTestDriver driver;

    @BeforeEach
    void start(@TempDir Path state) {
        Properties config = new Properties();
        config.setProperty(StreamsConfig.STATE_DIR_CONFIG, state.toString());
        config.setProperty(
                StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class.getName());
        config.setProperty("grace.seconds", "600");
        driver = new TopologyTestDriver(new OrderStats().apply(config), config);
    }

    @AfterEach
    void stop() {
        driver.close();
    }

    private void send(String topic, String value) {
        inputs.add(new Input(topic, value));
        driver.createInputTopic(topic, STRING.serializer(), STRING.serializer()).pipeInput("{\"id\":1}", value);
    }

    private void customer(long id, String name) {
        String row = "{\"id\":%d,\"name\":\"%s\",\"city\":\"Cork\"}".formatted(id, name);
        send(CUSTOMERS, "{\"before\":null,\"after\":" + row + ",\"op\":\"r\"}");
    }

    private void change(String op, Order before, Order after) {
        send(ORDERS, "{\"before\":%s,\"after\":%s,\"op\":\"%s\",\"ts_ms\":1}".formatted(json(before), json(after), op));
        if (after == null) {
            send(ORDERS, null);
        }
    }

    private static String json(Order order) {
        return order == null ? "null" : order.json();
    }

    private Map<String, String> rows() {
        return driver.createOutputTopic("order-stats", STRING.deserializer(), STRING.deserializer())
                .readKeyValuesToMap();
    }

    @Test
    void aRowHasTheCustomerTheWindowAndTheTotals() {
        customer(1, "Ada");
        change("c", null, new Order(1, 4_000, "2026-11-21T03:00:01.123456Z"));
        change("r", null, new Order(1, 200, "2026-11-21T04:00:09.999999+01:00"));
        change("c", null, new Order(2, 5, "2026-11-21T03:00:10Z"));
        change("d", new Order(2, 5, "2026-11-21T03:00:10Z"), null);

        assertThat(rows())
                .isEqualTo(Map.of(
                        "{\"customer_id\":1,\"window_start\":\"2026-11-21T03:00:00Z\"}",
                        "{\"customer_id\":1,\"customer_name\":\"Ada\",\"window_start\":\"2026-11-21T03:00:00Z\","
                                + "\"window_end\":\"2026-11-21T03:00:10Z\",\"orders\":2,\"amount_cents\":4200}",
                        "{\"customer_id\":2,\"window_start\":\"2026-11-21T03:00:10Z\"}",
                        "{\"customer_id\":2,\"customer_name\":null,\"window_start\":\"2026-11-21T03:00:10Z\","
                                + "\"window_end\":\"2026-11-21T03:00:20Z\",\"orders\":0,\"amount_cents\":0}"));
    }

    @Test
    void anUpdateWithoutTheOldRowFailsAndNamesTheFix() {
        assertThatThrownBy(() -> change("u", null, new Order(1, 4_000, "2026-11-21T03:00:01Z")))
                .rootCause()
                .hasMessageContaining("REPLICA IDENTITY FULL");
    }

    @Test
    void anInvalidSettingIsRejectedByName() {
        Properties config = new Properties();
        config.setProperty("window.seconds", "ten");

        assertThatThrownBy(() -> new OrderStats().apply(config))
                .hasMessage("window.seconds is \"ten\"; it must be a number from 1 to 1000000000");
    }

    @Test
    void theRowsAreByteForByteThoseOfTheDslJob() {
        Random random = new Random(1);
        for (int id = 1; id <= 6; id++) {
            customer(id, "Customer " + id);
        }
        List<Order> table = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            String time = NOON.plusMillis(i * 100L + random.nextInt(20_000)).toString();
            Order fresh = new Order(1 + random.nextInt(8), random.nextInt(10_000), time);
            if (table.isEmpty() || random.nextBoolean()) {
                table.add(fresh);
                change("c", null, fresh);
                continue;
            }
            Order before = table.remove(random.nextInt(table.size()));
            Order after = switch (random.nextInt(5)) {
                case 0 -> null;
                case 1 -> before;
                case 2 -> new Order(fresh.customer, before.cents, before.placedAt);
                case 3 -> new Order(before.customer, fresh.cents, before.placedAt);
                default -> new Order(before.customer, before.cents, fresh.placedAt);
            };
            if (after != null) {
                table.add(after);
            }
            change(after == null ? "d" : "u", before, after);
        }

        assertThat(rows()).hasSizeGreaterThan(30).isEqualTo(rowsOfTheDslJob());
    }

    private Map<String, String> rowsOfTheDslJob() {
        var dsl = new io.millrace.streams.test.TopologyTestDriver(new OrderStatsJob(), Map.of("grace.seconds", "600"));
        inputs.forEach(input -> dsl.feed(input.topic, STRING, STRING, "{\"id\":1}", input.value, 1_000));
        dsl.drain();
        Map<String, String> rows = new HashMap<>();
        dsl.read("order-stats", STRING, STRING).forEach(record -> rows.put(record.key(), record.value()));
        return rows;
    }
}
