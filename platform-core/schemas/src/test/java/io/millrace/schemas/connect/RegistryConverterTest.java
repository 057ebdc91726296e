package io.millrace.schemas.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.schema.JsonStyle;
import io.millrace.api.schema.WireFormat;
import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.format.SchemaType;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What the converters of all formats have in common. */
class RegistryConverterTest {

    @ParameterizedTest
    @CsvSource({
        "PROTOBUF, wrapper.for.nullables=false",
        "PROTOBUF, wrapper.for.nullables=true",
        "JSON, decimal.format=BASE64",
        "JSON, decimal.format=numeric"
    })
    void everyConnectTypeComesBackUnchanged(SchemaType type, String setting) {
        ConverterFixture fixture = new ConverterFixture(type);
        Struct row = EveryType.row(0.1);

        byte[] bytes = fixture.converter(setting).fromConnectData("t", EveryType.ROW, row);

        assertThat(fixture.converter().toConnectData("t", bytes)).isEqualTo(new SchemaAndValue(EveryType.ROW, row));
    }

    @ParameterizedTest
    @EnumSource
    @Tag(Suite.SEEDED)
    void nestedAndNullValuesComeBackUnchanged(SchemaType type) {
        Random random = new Random(Seed.get());
        ConverterFixture fixture = new ConverterFixture(type);
        RegistryConverter converter = fixture.converter();
        for (int i = 0; i < Seed.count(60); i++) {
            SchemaAndValue data = generate(random, 4, false);

            byte[] bytes = converter.fromConnectData("t" + i, data.schema(), data.value());

            assertThat(converter.toConnectData("t", bytes)).isEqualTo(data);
            // The format's library accepts the data.
            ParsedSchema schema = fixture.schema(WireFormat.schemaId(bytes).orElseThrow());
            schema.encode(schema.decode(WireFormat.payload(bytes), JsonStyle.STANDARD), JsonStyle.STANDARD);
        }
    }

    private static SchemaAndValue generate(Random random, int depth, boolean isOptional) {
        SchemaAndValue child = depth == 0 ? null : generate(random, depth - 1, random.nextBoolean());
        int kind = random.nextInt(depth == 0 ? 4 : 12);
        SchemaBuilder builder = switch (kind) {
            case 0 -> SchemaBuilder.string().doc("a \"quoted\"\\\n é").parameter("allowed", "a,b");
            case 1 -> SchemaBuilder.int16();
            case 2 -> Decimal.builder(3);
            case 3 -> Timestamp.builder();
            case 4, 5, 6 -> SchemaBuilder.array(child.schema()).name("list");
            case 7 -> SchemaBuilder.map(Schema.STRING_SCHEMA, child.schema());
            case 8 -> SchemaBuilder.map(Schema.OPTIONAL_INT64_SCHEMA, child.schema());
            default -> SchemaBuilder.struct().name("a.Row").field("first", child.schema());
        };
        Schema schema = (isOptional ? builder.optional() : builder).build();
        Object value = switch (kind) {
            case 0 -> "";
            case 1 -> (short) 0;
            case 2 -> BigDecimal.valueOf(random.nextLong(), 3);
            case 3 -> new java.util.Date(random.nextInt());
            case 4 -> List.of();
            case 5, 6 -> Arrays.asList(child.value(), child.value());
            case 7 -> Collections.singletonMap("", child.value());
            case 8 -> Collections.singletonMap(null, child.value());
            default -> new Struct(schema).put("first", child.value());
        };
        return new SchemaAndValue(schema, isOptional && random.nextInt(3) == 0 ? null : value);
    }

    @ParameterizedTest
    @EnumSource
    void anOptionalColumnCanBeAddedButNoTypeChanged(SchemaType type) {
        RegistryConverter converter = new ConverterFixture(type).converter();
        write(converter, Schema.OPTIONAL_STRING_SCHEMA);
        write(converter, Schema.OPTIONAL_STRING_SCHEMA, Schema.OPTIONAL_INT32_SCHEMA);

        assertThatThrownBy(() -> write(converter, Schema.OPTIONAL_BOOLEAN_SCHEMA, Schema.OPTIONAL_INT32_SCHEMA))
                .isInstanceOf(DataException.class)
                .hasMessageContainingAll("subject t-value", "c0");
    }

    private static void write(RegistryConverter converter, Schema... columns) {
        SchemaBuilder row = SchemaBuilder.struct();
        Stream.of(columns).forEach(column -> row.field("c" + row.fields().size(), column));
        converter.fromConnectData("t", row.build(), new Struct(row.build()));
    }

    @ParameterizedTest
    @CsvSource({
        "AVRO, ignore.default.for.nullables=false",
        "PROTOBUF, ignore.default.for.nullables=false",
        "JSON, replace.null.with.default=true"
    })
    void aNullBecomesTheDefaultOnlyOnRequest(SchemaType type, String setting) {
        RegistryConverter converter = new ConverterFixture(type).converter(setting);

        Struct read = (Struct) converter
                .toConnectData("t", converter.fromConnectData("t", EveryType.ROW, EveryType.row(1)))
                .value();

        assertThat(read.getWithoutDefault("order total")).isEqualTo(new BigDecimal("-1.50"));
    }

    @ParameterizedTest
    @CsvSource({
        "PROTOBUF, optional.for.nullables=false",
        "PROTOBUF, decimal.format=NUMERIC",
        "JSON, decimal.format=HEX",
        "JSON, wrapper.for.nullables=true",
        "JSON, use.latest.version=true"
    })
    void anUnsupportedSettingIsRejectedByName(SchemaType type, String setting) {
        assertThatThrownBy(() -> new ConverterFixture(type).converter(setting))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("setting " + setting.split("=")[0]);
    }
}
