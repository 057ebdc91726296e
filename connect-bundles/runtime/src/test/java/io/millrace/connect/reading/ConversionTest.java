package io.millrace.connect.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.record.RecordConverters.Content;
import io.millrace.api.record.RecordConverters.Writing;
import io.millrace.connect.catalog.Provided;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a converter that embeds the schema in the record, as Avro converters embed the schema id. */
class ConversionTest {

    private static final Schema ITEM = SchemaBuilder.struct()
            .field("name", Schema.STRING_SCHEMA)
            .field("pieces", Schema.INT32_SCHEMA)
            .build();
    private static final Schema ORDER = SchemaBuilder.struct()
            .field("id", Schema.INT64_SCHEMA)
            .field("price", Decimal.schema(2))
            .field("weight", Schema.FLOAT32_SCHEMA)
            .field("note", Schema.OPTIONAL_STRING_SCHEMA)
            .field("items", SchemaBuilder.array(ITEM))
            .build();
    private static final String ORDER_JSON =
            "{\"id\":9007199254740993,\"price\":9.50,\"weight\":0.1,\"note\":null,\"items\":[{\"name\":\"Äpfel\",\"pieces\":3}]}";

    private final Conversion conversion =
            Conversion.open(new Provided(null, JsonConverter.class.getName()), Map.of("schemas.enable", "true"), false);

    @AfterEach
    void close() {
        conversion.close();
    }

    private static Content order() {
        Struct order = new Struct(ORDER)
                .put("id", 9_007_199_254_740_993L)
                .put("price", new BigDecimal("9.50"))
                .put("weight", 0.1f)
                .put("items", List.of(new Struct(ITEM).put("name", "Äpfel").put("pieces", 3)));
        try (JsonConverter writer = new JsonConverter()) {
            writer.configure(Map.of("schemas.enable", "true"), false);
            return new Content(writer.fromConnectData("orders", ORDER, order), Map.of());
        }
    }

    @Test
    void aRoundTripThroughJsonYieldsTheSameBytes() {
        Content order = order();
        byte[] json = conversion.read("orders", List.of(order)).getFirst().json();
        assertThat(json).asString(StandardCharsets.UTF_8).isEqualTo(ORDER_JSON);
        assertThat(conversion.write("orders", json, order).bytes()).isEqualTo(order.bytes());
        assertThat(conversion
                        .write("orders", ORDER_JSON.replace("9.50", "9.5").getBytes(StandardCharsets.UTF_8), order)
                        .bytes())
                .isEqualTo(order.bytes());
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** A record may also include a new schema, which the following records then use. */
    @Test
    void recordsInheritThePreviousSchemaUntilOneDoesNotFit() {
        String word = "{\"schema\":{\"type\":\"string\"},\"payload\":\"pear\"}";
        List<Writing> written = conversion.write(
                "orders",
                List.of(utf8(ORDER_JSON), utf8(word), utf8("\"plum\""), utf8("{\"id\":1}"), utf8("\"fig\"")),
                order());
        assertThat(written)
                .extracting(Writing::problem)
                .hasSize(4)
                .startsWith("", "", "")
                .last()
                .asString()
                .isNotBlank();
        assertThat(written.getFirst().content().bytes()).isEqualTo(order().bytes());
        assertThat(conversion
                        .read("orders", List.of(written.get(2).content()))
                        .getFirst()
                        .json())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("\"plum\"");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\"pieces\":3   | \"pieces\":\"3\"        | items.0.pieces cannot be \"3\"",
                "\"pieces\":3   | \"piece\":3             | has no field items.piece; its fields are name, pieces",
                "\"pieces\":3   | \"pieces\":3000000000   | items.0.pieces cannot be 3000000000",
                "\"price\":9.50 | \"price\":null          | price is required",
                "\"price\":9.50 | \"price\":9.505         | price allows at most 2 decimal places",
                "\"note\":null  | \"note\":null,          | invalid JSON",
            })
    void aSchemaViolationIsRejectedWithTheFieldName(String valid, String invalid, String expectedMessage) {
        assertThatThrownBy(() -> conversion.write(
                        "orders", ORDER_JSON.replace(valid, invalid).getBytes(StandardCharsets.UTF_8), order()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(expectedMessage);
    }

    @Test
    void anUnreadableRecordIsReportedWithoutAffectingOthers() {
        var readings = conversion.read(
                "orders", List.of(new Content("{".getBytes(StandardCharsets.UTF_8), Map.of()), order()));
        assertThat(readings.getFirst().json()).isNull();
        assertThat(readings.getFirst().problem()).isNotBlank();
        assertThat(readings.getLast().problem()).isEmpty();
    }
}
