package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes that are read after their table's columns have changed in the catalog. */
@ExtendWith(Server.class)
class FormerColumnsIT {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        former_dropped | ALTER TABLE former_dropped DROP place, DROP bits
        former_renamed | ALTER TABLE former_renamed RENAME place TO site
        former_retyped | ALTER TABLE former_retyped ALTER place TYPE text, ALTER amount TYPE varbit USING NULL
        former_typeless | DROP TYPE former_typeless_place CASCADE
        former_gone | DROP TABLE former_gone
        """)
    void valuesKeepTheTypeThatTheyWereWrittenWith(String table, String change) throws Exception {
        String insert = "INSERT INTO " + table + " VALUES (%d, ('Main Street', 12), '0010', 7)";
        Server.run(
                "CREATE TYPE " + table + "_place AS (street text, zip int)",
                "CREATE TABLE " + table + " (id int PRIMARY KEY, place " + table + "_place, bits varbit, amount int)",
                insert.formatted(1));
        try (Capture capture = Capture.of(table, "public." + table).start()) {
            capture.take(table + ".public." + table, 1);
            Server.run("DO $$ BEGIN " + insert.formatted(2) + "; " + change + "; END $$");

            Struct row = ((Struct) capture.take(table + ".public." + table, 1)
                            .getFirst()
                            .value())
                    .getStruct("after");
            assertThat(row.schema().fields().stream().map(row::get))
                    .containsExactly(2, "(\"Main Street\",12)", "0010", 7);
        }
    }

    /** A second connection could deadlock with the locks of the first. */
    @Test
    void aChangedTableIsReadWithoutAnotherConnection() throws Exception {
        Server.run(
                "CREATE ROLE former_login SUPERUSER LOGIN",
                "CREATE TABLE former_login (id int PRIMARY KEY)",
                "INSERT INTO former_login VALUES (1)");
        try (Capture capture = Capture.of("former_login", "public.former_login")
                .with(Map.of("database.url", Server.url("former_login")))
                .start()) {
            capture.take("former_login.public.former_login", 1);
            Server.run("INSERT INTO former_login VALUES (2)");
            capture.take("former_login.public.former_login", 1);
            try {
                Server.run(
                        "ALTER ROLE former_login NOLOGIN",
                        "ALTER TABLE former_login ADD bits varbit",
                        "INSERT INTO former_login VALUES (3, '01')");
                assertThat(capture.take("former_login.public.former_login", 1)
                                .getFirst()
                                .value())
                        .asString()
                        .contains("bits=01");
            } finally {
                Server.run("ALTER ROLE former_login LOGIN");
            }
        }
    }
}
