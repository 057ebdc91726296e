package io.millrace.sql.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.database.type.ColumnType;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectTypesTest {
    /** The values are those that capture writes for the texts. */
    @ParameterizedTest
    @CsvSource({
        "Date, 20513, date, 2026-03-01",
        "Date, -2147472692, date, infinity",
        "Date, -2147472691, date, -infinity",
        "Time, 86400000, time, 24:00:00",
        "NanoTime, 1000001000, time, 00:00:01.000001",
        "Timestamp, 9223372036825200, timestamp, infinity",
        "MicroTimestamp, -9223372036832400000, timestamp, -infinity",
        "NanoTimestamp, -1000, timestamp, 1969-12-31 23:59:59.999999",
        "Decimal:2, \"BNI=\", numeric, 12.34"
    })
    void aCapturedValueReadsAsItsSource(String encoding, String json, String typeName, String text) {
        SqlType type = ConnectTypes.type(encoding);
        Object value =
                new JsonValues(type, false, encoding).read(json.getBytes(StandardCharsets.UTF_8), 0, json.length());

        assertThat(SqlType.named(typeName)).contains(type);
        assertThat(TextFormat.format(type, value, ZoneOffset.UTC)).isEqualTo(text);
    }

    /** The values are those that Debezium 3.8 writes. */
    @ParameterizedTest
    @CsvSource({
        "Date, 2146033979, date, infinity",
        "Timestamp, 9223372036825200000, timestamp, infinity",
        "Timestamp, -9223372036832400000, timestamp, -infinity",
        "MicroTimestamp, 9223372036854775807, timestamp, infinity",
        "MicroTimestamp, -9223372036854775808, timestamp, -infinity",
        "NanoTimestamp, 9223372036854775807, timestamp, infinity",
        "NanoTimestamp, -9223372036854775808, timestamp, -infinity"
    })
    void theInfinityOfALaterDebeziumReadsAsInfinity(String encoding, String json, String typeName, String text) {
        aCapturedValueReadsAsItsSource(encoding, json, typeName, text);
    }

    @Test
    void onlyDurationsBitsAndHexAreReadAsTheirPlainTypes() {
        assertThat(ColumnType.values())
                .filteredOn(type -> ConnectTypes.type(type) == null)
                .containsExactly(ColumnType.MICRO_DURATION, ColumnType.NANO_DURATION, ColumnType.BITS, ColumnType.HEX);
    }
}
