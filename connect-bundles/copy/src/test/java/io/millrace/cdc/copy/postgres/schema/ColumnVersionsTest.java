package io.millrace.cdc.copy.postgres.schema;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ColumnVersionsTest {

    private static final String VERSION =
            "ALTER TABLE ONLY \"public\".\"m\" ALTER COLUMN \"it's \"\"$1\" SET (pg_attver=24766816);\n";

    @Test
    void onlyTheUsersOptionsRemain() {
        String start = "ALTER FOREIGN TABLE ONLY \"public\".\"f\" ALTER COLUMN \"a\" SET ";

        assertThat(remove("MATERIALIZED VIEW", VERSION + VERSION)).isEmpty();
        assertThat(remove("FOREIGN TABLE", start + "(pg_attver=24766816, n_distinct=3);\n"))
                .isEqualTo(start + "(n_distinct=3);\n");
    }

    @Test
    void usersTextStays() {
        String text = VERSION.replace("'", "");
        String view = "CREATE MATERIALIZED VIEW \"public\".\"m\" AS\n SELECT '\n" + text + "' AS \"a\";\n";

        assertThat(remove("MATERIALIZED VIEW", view + VERSION)).isEqualTo(view);
        assertThat(remove("FUNCTION", VERSION)).isEqualTo(VERSION);
    }

    private static String remove(String kind, String statements) {
        return ColumnVersions.remove(new DumpArchive.Item("1259:16384", kind, statements));
    }
}
