package io.millrace.jdbc.sink;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ColumnLimitTest {

    @ParameterizedTest
    @CsvSource({
        "smallint, 32767, ",
        "smallint, 32768, integer",
        "smallint, 2147483648, bigint",
        "integer, -2147483648, ",
        "integer, -2147483649, bigint",
        "bigint, 9223372036854775807, "
    })
    void anIntegerGetsTheNarrowestTypeThatFits(String declared, long value, String wider) {
        assertThat(ColumnLimit.of(declared).widerType(value)).isEqualTo(wider);
    }

    @ParameterizedTest
    @CsvSource({
        "'numeric(5,2)', 999.99, ",
        "'numeric(5,2)', 999.990, ",
        "'numeric(5,2)', 1000, numeric",
        "'numeric(5,2)', 0.001, numeric",
        "'numeric(3,5)', 0.00123, ",
        "'numeric(2,-3)', 45000, ",
        "integer, 7.00, ",
        "integer, 7.5, numeric",
        "bigint, 9223372036854775808, numeric"
    })
    void noDigitOfADecimalNumberIsLost(String declared, BigDecimal value, String wider) {
        assertThat(ColumnLimit.of(declared).widerType(value)).isEqualTo(wider);
    }

    @Test
    void stringsAreMeasuredInCharactersAndNumbersInDigits() {
        assertThat(ColumnLimit.of("character varying(2)").widerType("😀😀")).isNull();
        assertThat(ColumnLimit.of("character varying(2)").widerType("abc")).isEqualTo("text");
        assertThat(ColumnLimit.of("real").widerType(0.1)).isNull();
        assertThat(ColumnLimit.of("real").widerType(0.123456789)).isEqualTo("double precision");
    }

    @Test
    void valuesOfUnrelatedTypesDoNotWidenAColumn() {
        assertThat(ColumnLimit.of("integer").widerType("7")).isNull();
        assertThat(ColumnLimit.of("integer").widerType(null)).isNull();
        assertThat(ColumnLimit.of("text")).isNull();
        assertThat(ColumnLimit.of("timestamp(3) with time zone")).isNull();
    }
}
