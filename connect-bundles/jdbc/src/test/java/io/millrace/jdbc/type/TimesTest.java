package io.millrace.jdbc.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.database.type.FieldType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimesTest {

    @ParameterizedTest
    @CsvSource({
        // Debezium 3.6
        "Date, -2147472692, infinity",
        "Date, -2147472691, -infinity",
        "Timestamp, 9223372036825200, infinity",
        "Timestamp, -9223372036832400, -infinity",
        "MicroTimestamp, 9223372036825200000, infinity",
        "MicroTimestamp, -9223372036832400000, -infinity",
        // Debezium 3.8
        "Date, 2146033979, infinity",
        "Timestamp, 9223372036825200000, infinity",
        "Timestamp, -9223372036832400000, -infinity",
        "MicroTimestamp, 9223372036854775807, infinity",
        "MicroTimestamp, -9223372036854775808, -infinity",
        // PostgreSQL's last date
        "Date, 2145042905, 5874897-12-31"
    })
    void onlyDebeziumsNumbersForInfinityAreWrittenAsInfinity(String encoding, long number, String literal) {
        Object value = FieldType.parse(encoding).decode(number);

        assertThat(Times.literal(value, encoding.equals("Date") ? "date" : "timestamp without time zone"))
                .isEqualTo(literal);
    }
}
