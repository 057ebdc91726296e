package io.millrace.schemas.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.schema.WireFormat;
import io.millrace.schemas.avro.AvroSchema;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SchemaSource;
import io.millrace.schemas.store.InMemoryTopic;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.junit.jupiter.api.Test;

class AvroConverterTest {

    private static final Schema POINT = SchemaBuilder.struct()
            .name("my-db.geo.Point")
            .optional()
            .field("x", Schema.FLOAT64_SCHEMA)
            .build();
    private static final Schema ROW = SchemaBuilder.struct()
            .name("my-db.public.orders.Value")
            .version(2)
            .field("tiny", Schema.INT8_SCHEMA)
            .field("small", SchemaBuilder.int16().defaultValue((short) 7).build())
            .field(
                    "order total",
                    Decimal.builder(2)
                            .parameter("connect.decimal.precision", "9")
                            .optional()
                            .defaultValue(new BigDecimal("-1.50"))
                            .build())
            .field("order_total", Decimal.builder(-2).build())
            .field("day", Date.SCHEMA)
            .field("time", Time.SCHEMA)
            .field("at", Timestamp.SCHEMA)
            .field(
                    "micros",
                    SchemaBuilder.int64()
                            .name("io.debezium.time.MicroTimestamp")
                            .version(1)
                            .doc("since 1970")
                            .build())
            .field("ratio", Schema.FLOAT32_SCHEMA)
            .field("blob", Schema.BYTES_SCHEMA)
            .field(
                    "tags",
                    SchemaBuilder.array(Schema.OPTIONAL_STRING_SCHEMA)
                            .defaultValue(List.of("new"))
                            .build())
            .field(
                    "flags",
                    SchemaBuilder.map(Schema.STRING_SCHEMA, Schema.BOOLEAN_SCHEMA)
                            .build())
            .field("counts", SchemaBuilder.map(Schema.INT32_SCHEMA, POINT).build())
            .field("from", POINT)
            .field("to", POINT)
            .build();

    private final LocalSchemaClient registry =
            new LocalSchemaClient(new InMemoryTopic().startNode(), new SchemaParser());

    @Test
    void everyConnectTypeComesBackUnchanged() throws IOException {
        Struct point = new Struct(POINT).put("x", Double.NaN);
        Struct row = new Struct(ROW)
                .put("tiny", (byte) -128)
                .put("small", (short) 300)
                .put("order total", null)
                .put("order_total", new BigDecimal("1.2E+3"))
                .put("day", new java.util.Date(-86_400_000))
                .put("time", new java.util.Date(1000))
                .put("at", new java.util.Date(1))
                .put("micros", Long.MIN_VALUE)
                .put("ratio", 0.1f)
                .put("blob", new byte[] {0, -1})
                .put("tags", Arrays.asList("ä", null))
                .put("flags", Map.of("a", true))
                .put("counts", Map.of(1, point))
                .put("from", point);

        byte[] bytes = converter().fromConnectData("orders", ROW, row);

        assertThat(converter().toConnectData("orders", bytes)).isEqualTo(new SchemaAndValue(ROW, row));
        GenericDatumReader<Object> avro =
                new GenericDatumReader<>(((AvroSchema) registry.byId(1).orElseThrow()).avro());
        assertThat(avro.read(null, DecoderFactory.get().binaryDecoder(bytes, 5, bytes.length - 5, null))
                        .toString())
                .contains("\"tiny\": -128, \"small\": 300, \"order_total2\": null", "\"to\": null");
    }

    @Test
    void aStructCanBeADefault() {
        SchemaBuilder decimal = SchemaBuilder.struct()
                .name("io.debezium.data.VariableScaleDecimal")
                .optional()
                .field("scale", Schema.INT32_SCHEMA)
                .field("value", Schema.BYTES_SCHEMA);
        Schema row = SchemaBuilder.struct()
                .field(
                        "n",
                        decimal.defaultValue(new Struct(decimal).put("scale", 1).put("value", new byte[] {-1}))
                                .build())
                .build();

        Struct read = (Struct) converter()
                .toConnectData("t", converter().fromConnectData("t", row, new Struct(row)))
                .value();

        assertThat(read.getWithoutDefault("n")).isNull();
        assertThat(((Struct) read.get("n")).getBytes("value")).containsExactly(-1);
    }

    @Test
    void addingAnOptionalColumnIsCompatibleAndARequiredOneIsNot() {
        write(SchemaBuilder.struct().field("id", Schema.STRING_SCHEMA));
        write(SchemaBuilder.struct().field("id", Schema.STRING_SCHEMA).field("note", Schema.OPTIONAL_STRING_SCHEMA));

        assertThatThrownBy(() -> write(
                        SchemaBuilder.struct().field("id", Schema.STRING_SCHEMA).field("name", Schema.STRING_SCHEMA)))
                .isInstanceOf(DataException.class)
                .hasMessageContainingAll("subject t-value", "field name");
    }

    @Test
    void readsSchemasThatNoConverterWrote() {
        String schema = """
            {"type":"record","name":"Event","fields":[
              {"name":"kind","type":{"type":"enum","name":"Kind","symbols":["A","B"]}},
              {"name":"price","type":{"type":"fixed","name":"Price","size":2,"logicalType":"decimal","precision":4,"scale":1}},
              {"name":"either","type":["null","int","string"]}]}\
            """;
        int id = registry.register(Registration.of("events", new SchemaSource(SchemaType.AVRO, schema, List.of())));

        Object value = converter()
                .toConnectData("t", WireFormat.frame(id, HexFormat.of().parseHex("02" + "000f" + "040278")))
                .value();

        assertThat(value).hasToString("Struct{kind=B,price=1.5,either=Struct{string=x}}");
    }

    @Test
    void topLevelBytesHaveNoLength() {
        byte[] bytes = converter().fromConnectData("t", Schema.OPTIONAL_BYTES_SCHEMA, new byte[] {7});

        assertThat(bytes).containsExactly(0, 0, 0, 0, 1, 7);
        assertThat((byte[]) converter().toConnectData("t", bytes).value()).containsExactly(7);
    }

    @Test
    void settingsAreHonoredOrRejected() {
        Struct point = new Struct(POINT).put("x", 1.0);
        assertThatThrownBy(() -> converter("auto.register.schemas", "false").fromConnectData("t", POINT, point))
                .hasMessageContaining("'t-value' not found");

        converter("value.subject.name.strategy", "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy")
                .fromConnectData("t", POINT, point);
        assertThat(registry.store()
                        .<List<String>>read(state -> state.subjects("").toList()))
                .containsExactly("t-my_db.geo.Point");

        assertThatThrownBy(() -> converter("use.latest.version", "true"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("use.latest.version");
        assertThatThrownBy(() -> converter("use.schema.id", "1"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("use.schema.id");
    }

    private void write(SchemaBuilder builder) {
        Struct struct = new Struct(builder.build());
        for (Field field : builder.fields()) {
            struct.put(field.name(), "x");
        }
        converter().fromConnectData("t", struct.schema(), struct);
    }

    private AvroConverter converter() {
        return converter("schemas.enable", "true");
    }

    private AvroConverter converter(String setting, String value) {
        AvroConverter converter = new AvroConverter(() -> registry);
        converter.configure(Map.of(setting, value), false);
        return converter;
    }
}
