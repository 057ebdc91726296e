package io.millrace.connect.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SqlPasswordsTest {

    private static final String CONNECTOR = "sql-shop-0123abcd";
    private static final Map<String, String> STORED = Map.of(
            "database.url", "postgresql://postgres:postgres@host:5432/shop?sslpassword=x&sslmode=require",
            "connection.url", "jdbc:postgresql://host:5432/shop",
            "connection.password", "x");

    @Test
    void onlyThePasswordsOfConnectorsFromSqlAreHidden() {
        assertThat(SqlPasswords.hide(CONNECTOR, STORED))
                .isEqualTo(Map.of(
                        "database.url",
                                "postgresql://postgres:[hidden]@host:5432/shop?sslpassword=[hidden]&sslmode=require",
                        "connection.url", "jdbc:postgresql://host:5432/shop",
                        "connection.password", "[hidden]"));
        assertThat(SqlPasswords.hide("sql-server", STORED)).isEqualTo(STORED);
    }

    @Test
    void whatWasShownCanBeSentBackWithChanges() {
        Map<String, String> sent = new HashMap<>(SqlPasswords.hide(CONNECTOR, STORED));
        assertThat(SqlPasswords.restore(CONNECTOR, sent, STORED)).isEqualTo(STORED);
        sent.put("connection.password", "new");
        assertThat(SqlPasswords.restore(CONNECTOR, sent, STORED)).containsEntry("connection.password", "new");
    }
}
