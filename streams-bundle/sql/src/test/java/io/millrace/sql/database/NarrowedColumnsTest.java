package io.millrace.sql.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NarrowedColumnsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        numeric     | integer      | 1.5                        | true
        numeric     | bigint       | -0.001                     | true
        numeric     | bigint       | 100.00                     | false
        numeric     | bigint       | NaN                        | false
        numeric     | bigint       |                            | false
        numeric     | numeric(5,0) | 1.5                        | false
        float8      | smallint     | 1e-07                      | true
        float8      | bigint       | 1.5e+15                    | false
        timestamp   | date         | 2026-01-02 00:00:00        | false
        timestamp   | date         | 2026-01-02 00:00:00.000001 | true
        timestamp   | date         | 2026-01-02 00:01:00        | true
        timestamp   | date         | infinity                   | false
        timestamptz | date         | 2026-01-02 00:00:00+00     | false
        timestamptz | date         | 2026-01-02 23:00:00+00     | true
        """)
    void aColumnIsReportedOnlyIfAValueLosesAPart(String wanted, String declared, String value, boolean reported) {
        NarrowedColumns columns =
                new NarrowedColumns(List.of(new Column("v", SqlType.parse(wanted))), List.of(), Map.of("v", declared));

        columns.check(JsonNodeFactory.instance.objectNode().put("v", value));

        assertThat(columns.problem().isPresent()).isEqualTo(reported);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        numeric(8,2) | numeric(8,0)                   | 1.20                       | true
        numeric(8,2) | numeric(8,1)                   | 1.20                       | false
        numeric      | integer                        | 1.5                        | true
        timestamptz  | timestamp(0) with time zone    | 2026-01-02 10:00:00.2+00   | true
        timestamptz  | timestamp(0) with time zone    | 2026-01-02 10:00:01+00     | false
        timestamp    | timestamp(3) without time zone | 2026-01-02 10:00:00.123    | false
        timestamp    | timestamp(3) without time zone | 2026-01-02 10:00:00.123001 | true
        time         | time(1) without time zone      | 10:00:00.25                | true
        int8         | real                           | 16777216                   | false
        int8         | real                           | 16777217                   | true
        int8         | double precision               | 9007199254740993           | true
        float8       | real                           | Infinity                   | false
        """)
    void aKeyColumnMustNotRound(String wanted, String declared, String value, boolean reported) {
        List<Column> key = List.of(new Column("v", SqlType.parse(wanted)));
        NarrowedColumns columns = new NarrowedColumns(key, key, Map.of("v", declared));

        columns.check(JsonNodeFactory.instance.objectNode().put("v", value));

        assertThat(columns.hasChangedKey()).isEqualTo(reported);
    }
}
