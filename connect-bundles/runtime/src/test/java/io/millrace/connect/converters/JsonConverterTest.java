package io.millrace.connect.converters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.junit.jupiter.api.Test;

class JsonConverterTest {

    private static final int SEEDS = 300;
    private static final List<Schema> COLUMNS = List.of(
            Schema.OPTIONAL_STRING_SCHEMA,
            Schema.INT32_SCHEMA,
            Schema.FLOAT64_SCHEMA,
            Schema.OPTIONAL_BYTES_SCHEMA,
            Schema.OPTIONAL_BOOLEAN_SCHEMA,
            Decimal.builder(2).optional().build(),
            Timestamp.SCHEMA,
            SchemaBuilder.int64()
                    .defaultValue(7L)
                    .optional()
                    .doc("a \"default\"")
                    .build(),
            SchemaBuilder.float32().defaultValue(1.5f).build(),
            Schema.INT8_SCHEMA,
            Schema.OPTIONAL_INT16_SCHEMA,
            SchemaBuilder.string().name("io.debezium.data.Json").build(),
            SchemaBuilder.array(Schema.OPTIONAL_STRING_SCHEMA).build(),
            SchemaBuilder.map(Schema.INT32_SCHEMA, Schema.OPTIONAL_STRING_SCHEMA)
                    .build());

    @Test
    void serializesToTheSameBytesAsKafkasConverter() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            Map<String, ?> settings = Map.of(
                    "schemas.enable",
                    Boolean.toString(random.nextInt(5) > 0),
                    "decimal.format",
                    random.nextBoolean() ? "NUMERIC" : "BASE64",
                    "replace.null.with.default",
                    Boolean.toString(random.nextBoolean()));
            try (JsonConverter converter = new JsonConverter();
                    var reference = new org.apache.kafka.connect.json.JsonConverter()) {
                converter.configure(settings, false);
                reference.configure(settings, false);
                List<Schema> schemas = new ArrayList<>();
                for (int i = 0; i < 3; i++) {
                    schemas.add(schema(random, 2));
                }
                for (int i = 0; i < 20; i++) {
                    Schema schema = random.nextInt(10) == 0 ? null : schemas.get(random.nextInt(schemas.size()));
                    Object value = schema == null ? random.nextBoolean() ? null : "text" : value(random, schema);
                    assertThat(converter.fromConnectData("t", schema, value))
                            .as("seed %d, record %d", seed, i)
                            .isEqualTo(reference.fromConnectData("t", schema, value));
                }
            }
        }
    }

    private static Schema schema(Random random, int depth) {
        SchemaBuilder builder =
                SchemaBuilder.struct().name("row" + random.nextInt(3)).optional();
        for (int i = random.nextInt(6); i >= 0; i--) {
            builder.field(
                    text(random) + i,
                    depth > 0 && random.nextInt(4) == 0
                            ? schema(random, depth - 1)
                            : COLUMNS.get(random.nextInt(COLUMNS.size())));
        }
        return builder.build();
    }

    private static Object value(Random random, Schema schema) {
        if (schema.isOptional() && random.nextInt(5) == 0) {
            return null;
        }
        if (Decimal.LOGICAL_NAME.equals(schema.name())) {
            return new BigDecimal(random.nextInt()).movePointLeft(2);
        }
        if (Timestamp.LOGICAL_NAME.equals(schema.name())) {
            return new Date(random.nextInt());
        }
        return switch (schema.type()) {
            case STRING -> text(random);
            case INT8 -> (byte) random.nextInt();
            case INT16 -> (short) random.nextInt();
            case INT32 -> random.nextInt() >> random.nextInt(32);
            case INT64 -> random.nextInt(9) == 0 ? Long.MIN_VALUE : random.nextLong() >> random.nextInt(64);
            case FLOAT32 -> Float.intBitsToFloat(random.nextInt());
            case FLOAT64 ->
                random.nextInt(9) == 0 ? Double.NEGATIVE_INFINITY : Double.longBitsToDouble(random.nextLong());
            case BYTES -> random.nextBoolean() ? bytes(random) : ByteBuffer.wrap(bytes(random));
            case BOOLEAN -> random.nextBoolean();
            case ARRAY ->
                Stream.generate(() -> random.nextInt(5) == 0 ? null : text(random))
                        .limit(random.nextInt(4))
                        .toList();
            case MAP -> Map.of(random.nextInt(), "b");
            case STRUCT -> {
                Struct struct = new Struct(schema);
                for (Field field : schema.fields()) {
                    struct.put(field, value(random, field.schema()));
                }
                yield struct;
            }
            default -> throw new IllegalStateException(schema.type().toString());
        };
    }

    private static byte[] bytes(Random random) {
        byte[] bytes = new byte[random.nextInt(9)];
        random.nextBytes(bytes);
        return bytes;
    }

    /** Returns ASCII only, or any characters: those of two and three bytes in UTF-8, and unpaired surrogates. */
    private static String text(Random random) {
        return random.ints(random.nextInt(40), 0, random.nextBoolean() ? 0x80 : 0x10000)
                .collect(StringBuilder::new, (text, c) -> text.append((char) c), StringBuilder::append)
                .toString();
    }

    @Test
    void parsesSchemalessJsonLikeKafkasConverter() {
        Map<String, ?> settings = Map.of("schemas.enable", "false");
        try (JsonConverter converter = new JsonConverter();
                var reference = new org.apache.kafka.connect.json.JsonConverter()) {
            converter.configure(settings, false);
            reference.configure(settings, false);
            for (long seed = 0; seed < 20 * SEEDS; seed++) {
                String json = json(new Random(seed), 3);
                byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
                assertThat(read(converter, bytes)).as("seed %d: %s", seed, json).isEqualTo(read(reference, bytes));
            }
        }
    }

    /** @return the value, or the error message */
    private static Object read(org.apache.kafka.connect.json.JsonConverter converter, byte[] json) {
        try {
            return converter.toConnectData("t", json);
        } catch (DataException e) {
            return e.getMessage();
        }
    }

    private static String json(Random random, int depth) {
        return switch (random.nextInt(depth > 0 ? 14 : 11)) {
            case 0 -> "null";
            case 1 -> Boolean.toString(random.nextBoolean());
            case 2 -> Long.toString(random.nextLong() >> random.nextInt(64));
            case 3 -> new BigInteger(90, random).toString();
            case 4 -> Double.toString(Double.longBitsToDouble(random.nextLong()));
            case 5 -> random.nextInt(100) + "." + random.nextInt(1000);
            case 6 ->
                List.of(
                                "-0.0",
                                "0",
                                "007",
                                "-0",
                                "1e400",
                                "-1e-400",
                                "1e99999999999",
                                "",
                                " ",
                                "{",
                                "[1,",
                                "tru",
                                "1 2",
                                "\"\\ud800\"")
                        .get(random.nextInt(14));
            case 11 ->
                Stream.generate(() -> json(random, depth - 1))
                        .limit(random.nextInt(4))
                        .collect(Collectors.joining(",", "[", "]"));
            case 12, 13 ->
                Stream.generate(() -> "\"f" + random.nextInt(4) + "\" : " + json(random, depth - 1))
                        .limit(random.nextInt(5))
                        .collect(Collectors.joining(", ", "{", "}"));
            default -> "\"ü\\n\\u20ac" + random.nextInt() + "\"";
        };
    }

    @Test
    void rejectsInvalidValuesLikeKafkasConverter() {
        Schema row = SchemaBuilder.struct()
                .field("number", Schema.OPTIONAL_INT32_SCHEMA)
                .build();
        Schema other = SchemaBuilder.struct()
                .field("text", Schema.OPTIONAL_STRING_SCHEMA)
                .build();
        try (JsonConverter converter = new JsonConverter();
                var reference = new org.apache.kafka.connect.json.JsonConverter()) {
            converter.configure(Map.of("schemas.enable", "false"), false);
            reference.configure(Map.of("schemas.enable", "false"), false);
            for (int i = 0; i < 3; i++) {
                converter.fromConnectData("t", row, new Struct(row));
            }
            for (Object wrong : List.of(new Struct(other), "text", 5)) {
                String message = catchThrowableOfType(
                                DataException.class, () -> reference.fromConnectData("t", row, wrong))
                        .getMessage();
                assertThatThrownBy(() -> converter.fromConnectData("t", row, wrong))
                        .isInstanceOf(DataException.class)
                        .hasMessage(message);
            }
        }
    }
}
