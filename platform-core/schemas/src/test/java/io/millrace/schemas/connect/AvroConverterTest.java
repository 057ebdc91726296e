package io.millrace.schemas.connect;

import static io.millrace.schemas.connect.EveryType.POINT;
import static io.millrace.schemas.connect.EveryType.ROW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.schema.SchemaId;
import io.millrace.api.schema.WireFormat;
import io.millrace.schemas.avro.AvroSchema;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SchemaSource;
import io.millrace.schemas.store.InMemoryTopic;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.junit.jupiter.api.Test;

class AvroConverterTest {

    private final LocalSchemaClient registry =
            new LocalSchemaClient(new InMemoryTopic().startNode(), new SchemaParser());

    @Test
    void everyConnectTypeComesBackUnchanged() throws IOException {
        Struct row = EveryType.row(Double.NaN);

        byte[] bytes = converter().fromConnectData("orders", ROW, row);

        assertThat(converter().toConnectData("orders", bytes)).isEqualTo(new SchemaAndValue(ROW, row));
        GenericDatumReader<Object> avro = new GenericDatumReader<>(
                ((AvroSchema) registry.byId(SchemaId.of(1), "").orElseThrow().schema()).avro());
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
        int id = registry.register(Registration.of("events", new SchemaSource(SchemaType.AVRO, schema, List.of())))
                .id();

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

    private RegistryConverter converter() {
        return converter("schemas.enable", "true");
    }

    private RegistryConverter converter(String setting, String value) {
        RegistryConverter converter = new RegistryConverter(SchemaType.AVRO, () -> registry);
        converter.configure(Map.of(setting, value), false);
        return converter;
    }
}
