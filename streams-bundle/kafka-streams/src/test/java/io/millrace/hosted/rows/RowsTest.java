package io.millrace.hosted.rows;

import static io.millrace.hosted.rows.Messages.bytes;
import static io.millrace.hosted.rows.Messages.struct;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Messages are written and read by Connect's converter. Day and microsecond counts are PostgreSQL's, such as
 * {@code extract(epoch FROM timestamp '2026-03-01 09:00:05.123456') * 1000000}.
 */
class RowsTest {

    private static final long MICROS = 1_772_355_605_123_456L;
    private static final LocalDateTime TIME = LocalDateTime.parse("2026-03-01T09:00:05.123456");

    enum Status {
        PAID
    }

    record Flag(boolean v) {}

    record Count(int v) {}

    record Ratio(double v) {}

    record Amount(BigDecimal v) {}

    record State(Status v) {}

    record Moment(Instant v) {}

    record Local(LocalDateTime v) {}

    record Day(LocalDate v) {}

    record Clock(LocalTime v) {}

    record Tags(List<String> v) {}

    record Node(Node next) {}

    private static Schema debezium(SchemaBuilder type, String name) {
        return type.name("io.debezium.time." + name).build();
    }

    private static <T extends Record> T read(Class<T> type, Struct row, String valuesHeader) {
        RecordHeaders headers = new RecordHeaders();
        headers.add("millrace.values", valuesHeader.getBytes(UTF_8));
        return new SinkRowDeserializer<>(type, RecordType.of(type)).deserialize("t", headers, bytes(row));
    }

    static Stream<Arguments> columns() {
        return Stream.of(
                arguments(Schema.INT16_SCHEMA, (short) 1, new Flag(true)),
                arguments(Schema.INT64_SCHEMA, 7L, new Count(7)),
                arguments(Decimal.schema(0), new BigDecimal("7"), new Count(7)),
                arguments(Schema.FLOAT32_SCHEMA, 0.1f, new Ratio(0.10000000149011612)),
                arguments(Decimal.schema(2), new BigDecimal("-12.50"), new Amount(new BigDecimal("-12.50"))),
                arguments(Schema.INT64_SCHEMA, 7L, new Amount(new BigDecimal("7"))),
                arguments(Schema.STRING_SCHEMA, "PAID", new State(Status.PAID)),
                arguments(
                        debezium(SchemaBuilder.string(), "ZonedTimestamp"),
                        "2026-03-01T11:00:05.5+02:00",
                        new Moment(Instant.ofEpochMilli(1_772_355_605_500L))),
                arguments(Timestamp.SCHEMA, new Date(5), new Moment(Instant.ofEpochMilli(5))),
                arguments(debezium(SchemaBuilder.int64(), "MicroTimestamp"), MICROS, new Local(TIME)),
                arguments(debezium(SchemaBuilder.int64(), "NanoTimestamp"), MICROS * 1000, new Local(TIME)),
                arguments(
                        debezium(SchemaBuilder.int64(), "Timestamp"),
                        -1L,
                        new Local(LocalDateTime.parse("1969-12-31T23:59:59.999"))),
                arguments(debezium(SchemaBuilder.int32(), "Date"), 20_513, new Day(TIME.toLocalDate())),
                arguments(debezium(SchemaBuilder.int64(), "MicroTime"), 32_405_123_456L, new Clock(TIME.toLocalTime())),
                arguments(
                        SchemaBuilder.array(Schema.OPTIONAL_STRING_SCHEMA).build(),
                        Arrays.asList("a", null),
                        new Tags(Arrays.asList("a", null))));
    }

    @ParameterizedTest
    @MethodSource("columns")
    void aColumnIsReadAsItsComponent(Schema schema, Object value, Record expected) {
        assertThat(read(expected.getClass(), struct("v", schema, value), "")).isEqualTo(expected);
    }

    static Stream<Arguments> mismatches() {
        Schema micros = debezium(SchemaBuilder.int64(), "MicroTimestamp");
        return Stream.of(
                arguments(Schema.OPTIONAL_INT32_SCHEMA, null, Count.class, "declare it as Integer"),
                arguments(Schema.INT64_SCHEMA, 1L << 31, Count.class, "2147483648 does not fit Integer"),
                arguments(Decimal.schema(1), new BigDecimal("1.5"), Count.class, "1.5 does not fit Integer"),
                arguments(Decimal.schema(0), BigDecimal.ONE, Ratio.class, "declare the component as BigDecimal"),
                arguments(Schema.INT16_SCHEMA, (short) 2, Flag.class, "2 does not fit Boolean"),
                arguments(Schema.STRING_SCHEMA, "NEW", State.class, "no constant \"NEW\""),
                arguments(Schema.STRING_SCHEMA, "__debezium_unavailable_value", State.class, "TOAST"),
                arguments(micros, MICROS, Moment.class, "declare the component as LocalDateTime"),
                arguments(micros, 9_223_372_036_825_200_000L, Local.class, "infinity does not fit"),
                arguments(micros, -9_223_372_036_832_400_000L, Local.class, "infinity does not fit"),
                arguments(debezium(SchemaBuilder.int32(), "Date"), -2_147_472_692, Day.class, "infinity does not fit"),
                arguments(debezium(SchemaBuilder.int32(), "Date"), 2_146_033_979, Day.class, "infinity does not fit"),
                arguments(debezium(SchemaBuilder.string(), "ZonedTimestamp"), "infinity", Moment.class, "infinity"),
                arguments(debezium(SchemaBuilder.int64(), "MicroTime"), 86_400_000_000L, Clock.class, "PT24H"));
    }

    @ParameterizedTest
    @MethodSource("mismatches")
    void aMismatchNamesTheColumnAndTheComponent(
            Schema schema, Object value, Class<? extends Record> type, String reason) {
        assertThatThrownBy(() -> read(type, struct("v", schema, value), ""))
                .isInstanceOf(SerializationException.class)
                .hasMessageStartingWith("topic t: column v (" + type.getSimpleName() + ".v): ")
                .hasMessageContaining(reason);
    }

    @Test
    void aValueInTheHeaderOverridesItsField() {
        assertThat(read(Ratio.class, struct("v", Schema.FLOAT64_SCHEMA, 0.0), "v=-Infinity"))
                .isEqualTo(new Ratio(Double.NEGATIVE_INFINITY));
        assertThatThrownBy(() -> read(Amount.class, struct("v", Decimal.schema(0), BigDecimal.ZERO), "w=1&v=NaN"))
                .hasMessageContaining("NaN cannot be read as BigDecimal");
    }

    @Test
    void aDecimalWhoseExponentOverflowsNamesItsColumn() {
        byte[] json = new String(Messages.bytes(struct("v", Decimal.schema(0), BigDecimal.ONE)), UTF_8)
                .replace("\"AQ==\"", "1e99999999999")
                .getBytes(UTF_8);
        try (Serde<Amount> serde = Rows.sinkSerde(Amount.class)) {
            assertThatThrownBy(() -> serde.deserializer().deserialize("t", json))
                    .isInstanceOf(SerializationException.class)
                    .hasMessageContainingAll("column v", "1e99999999999 does not fit");
        }
    }

    @Test
    void aMissingColumnIsNamed() {
        assertThatThrownBy(() -> read(Count.class, struct("w", Schema.INT32_SCHEMA, 1), ""))
                .hasMessageContaining("Count.v matches none of the columns [w]");
    }

    @Test
    void connectReadsSinkRowsWithTheirLogicalTypes() {
        record Total(long orderCount, BigDecimal sum, BigDecimal none, LocalDateTime seenAt, LocalDate day, Status s) {}
        Total total = new Total(3, new BigDecimal("2.56"), null, TIME, TIME.toLocalDate(), Status.PAID);
        try (Serde<Total> serde = Rows.sinkSerde(Total.class)) {
            byte[] bytes = serde.serializer().serialize("t", total);
            Struct row = (Struct) Messages.read(bytes).value();

            assertThat(row.get("order_count")).isEqualTo(3L);
            assertThat(row.getStruct("sum").schema().name()).isEqualTo("io.debezium.data.VariableScaleDecimal");
            assertThat(row.getStruct("sum").get("scale")).isEqualTo(2);
            assertThat(row.getStruct("sum").getBytes("value")).containsExactly(1, 0);
            assertThat(row.get("none")).isNull();
            assertThat(row.get("seen_at")).isEqualTo(MICROS);
            assertThat(row.get("day")).isEqualTo(20_513);
            assertThat(row.get("s")).isEqualTo("PAID");
            assertThat(serde.deserializer().deserialize("t", bytes)).isEqualTo(total);
            assertThat(serde.serializer().serialize("t", null)).isNull();
        }
    }

    @Test
    void aNumberThatConnectWouldReadAsZeroIsNotWritten() {
        try (Serde<Ratio> serde = Rows.sinkSerde(Ratio.class)) {
            assertThatThrownBy(() -> serde.serializer().serialize("t", new Ratio(Double.NaN)))
                    .hasMessageContaining("Ratio.v is NaN");
        }
    }

    @Test
    void theStoredFormatIsFixed() {
        record Stored(Amount amount, List<Moment> times, Ratio ratio, Local local, Status status, Long none) {}
        Stored value = new Stored(
                new Amount(new BigDecimal("1.50")),
                List.of(new Moment(Instant.EPOCH)),
                new Ratio(Double.NaN),
                new Local(TIME),
                Status.PAID,
                null);
        byte[] bytes = """
            {"amount":{"v":1.50},"times":[{"v":"1970-01-01T00:00:00Z"}],"ratio":{"v":"NaN"},\
            "local":{"v":"2026-03-01T09:00:05.123456"},"status":"PAID","none":null}\
            """.getBytes(UTF_8);
        try (Serde<Stored> serde = Rows.serde(Stored.class)) {
            assertThat(serde.serializer().serialize("t", value)).isEqualTo(bytes);
            assertThat(serde.deserializer().deserialize("t", bytes)).isEqualTo(value);
        }
    }

    @Test
    void storedValuesSurviveAddedAndRemovedComponents() {
        record Updated(String added, int kept) {}
        try (Serde<Updated> serde = Rows.serde(Updated.class)) {
            assertThat(serde.deserializer().deserialize("t", "{\"removed\":{\"kept\":1},\"kept\":2}".getBytes(UTF_8)))
                    .isEqualTo(new Updated(null, 2));
        }
    }

    @Test
    void unsupportedTypesAreRejectedWhenTheTopologyIsBuilt() {
        record Attributes(Map<String, String> values) {}

        assertThatThrownBy(() -> Rows.serde(Attributes.class))
                .hasMessageContaining("Attributes.values has the unsupported type java.util.Map");
        assertThatThrownBy(() -> Rows.serde(Node.class)).hasMessageContaining("Node contains itself");
        assertThatThrownBy(() -> Rows.sinkSerde(Tags.class)).hasMessageContaining("Tags.v has the type List<String>");
    }
}
