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
                new NarrowedColumns(List.of(new Column("v", SqlType.parse(wanted))), Map.of("v", declared));

        columns.check(JsonNodeFactory.instance.objectNode().put("v", value));

        assertThat(columns.problem().isPresent()).isEqualTo(reported);
    }
}
