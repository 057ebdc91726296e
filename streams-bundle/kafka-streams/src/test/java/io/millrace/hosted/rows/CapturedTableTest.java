package io.millrace.hosted.rows;

import static io.millrace.hosted.rows.Messages.bytes;
import static io.millrace.hosted.rows.Messages.event;
import static io.millrace.hosted.rows.Messages.struct;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.TestInputTopic;
import org.apache.kafka.streams.TestOutputTopic;
import org.apache.kafka.streams.TopologyConfig;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;
import org.apache.kafka.streams.test.TestRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@link Rows#table} on Kafka Streams' own test driver. */
class CapturedTableTest {

    private static final String PLACEHOLDER = "__debezium_unavailable_value";
    private static final byte[] KEY = bytes(struct("id", Schema.INT32_SCHEMA, 1));

    record Order(BigDecimal amount, String giftNote) {}

    private TopologyTestDriver driver;
    private TestInputTopic<byte[], byte[]> input;
    private TestOutputTopic<String, String> output;

    @BeforeEach
    void start(@TempDir Path state) {
        Properties config = new Properties();
        config.put(StreamsConfig.APPLICATION_ID_CONFIG, "job");
        config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, "localhost:0");
        config.put(StreamsConfig.STATE_DIR_CONFIG, state.toString());
        config.put(
                StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        StreamsBuilder builder = new StreamsBuilder(new TopologyConfig(new StreamsConfig(config)));
        Rows.table(builder, "orders", Long.class, Order.class).toStream().to("out");
        driver = new TopologyTestDriver(builder.build(), config);
        input = driver.createInputTopic("orders", new ByteArraySerializer(), new ByteArraySerializer());
        output = driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer());
    }

    @AfterEach
    void stop() {
        driver.close();
    }

    private static Struct order(String amount, String note) {
        BigDecimal decimal = new BigDecimal(amount);
        return new Struct(SchemaBuilder.struct()
                        .field(
                                "unused",
                                SchemaBuilder.array(Schema.INT32_SCHEMA).optional())
                        .field("amount", Decimal.schema(decimal.scale()))
                        .field("gift_note", Schema.OPTIONAL_STRING_SCHEMA)
                        .optional()
                        .build())
                .put("amount", decimal)
                .put("gift_note", note);
    }

    private static KeyValue<String, String> row(String amount, String note) {
        return KeyValue.pair("1", "{\"amount\":" + amount + ",\"giftNote\":" + note + "}");
    }

    @Test
    void eventsInsertUpdateAndDeleteRows() {
        input.pipeInput(KEY, event("r", order("1.50", "a")));
        input.pipeInput(KEY, event("u", order("2.00", null)));
        input.pipeInput(KEY, event("d", order("0.00", null)));
        input.pipeInput(KEY, event("c", order("3.00", "b")));
        input.pipeInput(KEY, (byte[]) null);

        assertThat(output.readKeyValuesToList())
                .containsExactly(
                        row("1.50", "\"a\""),
                        row("2.00", null),
                        KeyValue.pair("1", null),
                        row("3.00", "\"b\""),
                        KeyValue.pair("1", null));
    }

    @Test
    void alternatingSchemasAreEachReadWithTheirOwnScale() {
        for (int i = 0; i < 2; i++) {
            input.pipeInput(KEY, event("u", order("1.50", null)));
            input.pipeInput(KEY, event("u", order("0.150", null)));
            input.pipeInput(KEY, bytes(order("15.0", null)));

            assertThat(output.readKeyValuesToList())
                    .containsExactly(row("1.50", null), row("0.150", null), row("15.0", null));
        }
    }

    @Test
    void anOmittedLargeValueKeepsItsPreviousValue() {
        input.pipeInput(KEY, event("c", order("1.50", "long")));
        input.pipeInput(KEY, event("u", order("2.50", PLACEHOLDER)));
        RecordHeaders headers = new RecordHeaders();
        headers.add("millrace.values", ("amount=" + PLACEHOLDER).getBytes(UTF_8));
        input.pipeInput(new TestRecord<>(KEY, event("u", order("0.00", "short")), headers));

        assertThat(output.readKeyValuesToList())
                .containsExactly(row("1.50", "\"long\""), row("2.50", "\"long\""), row("2.50", "\"short\""));
    }

    @Test
    void anOmittedValueOfAnUnknownRowFails() {
        assertThatThrownBy(() -> input.pipeInput(KEY, event("u", order("2.50", PLACEHOLDER))))
                .rootCause()
                .hasMessageContainingAll("topic orders", "Order.giftNote", "REPLICA IDENTITY FULL");
    }

    @Test
    void aRecordWithoutAKeyFails() {
        assertThatThrownBy(() -> input.pipeInput(null, event("t", order("0", null))))
                .rootCause()
                .hasMessageContainingAll("no key", "message.key.columns", "TRUNCATE");
    }

    @Test
    void anEventWithoutARowFails() {
        assertThatThrownBy(() -> input.pipeInput(KEY, event("t", order("0", null))))
                .rootCause()
                .hasMessageContaining("op=t has no row");
    }

    @Test
    void jsonWithoutASchemaFails() {
        assertThatThrownBy(() -> input.pipeInput(KEY, "{\"amount\":1}".getBytes(UTF_8)))
                .rootCause()
                .hasMessageContaining("schemas.enable=true");
    }

    @Test
    void theKeyTypeMustCoverAllKeyColumns() {
        record Part(int orderId) {}
        record Whole(int line, int orderId) {}
        byte[] key = bytes(new Struct(SchemaBuilder.struct()
                        .field("order_id", Schema.INT32_SCHEMA)
                        .field("line", Schema.INT32_SCHEMA)
                        .build())
                .put("order_id", 7)
                .put("line", 2));

        assertThat(new CapturedKeyDeserializer<>(Whole.class).deserialize("t", key))
                .isEqualTo(new Whole(2, 7));
        assertThatThrownBy(() -> new CapturedKeyDeserializer<>(Part.class).deserialize("t", key))
                .hasMessageContaining("[order_id, line], which Part does not cover");
        assertThatThrownBy(() -> new CapturedKeyDeserializer<>(Long.class).deserialize("t", key))
                .hasMessageContaining("[order_id, line], which Long does not cover");
    }
}
