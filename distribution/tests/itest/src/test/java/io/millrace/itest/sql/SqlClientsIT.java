package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code millrace sql} and a PostgreSQL driver on a real node. */
@Tag(Suite.COMPAT)
class SqlClientsIT {

    private static final Duration LIMIT = Duration.ofSeconds(120);

    @Test
    void theSettingsLimitWhatClientsCanDo(@TempDir Path directory) throws Exception {
        int port = Millrace.freePort();
        String[] options = Stream.of(
                        "sql.listen=127.0.0.1:" + port,
                        "sql.max.connections=1",
                        "sql.max.statement.bytes=1000",
                        "sql.query.memory.bytes=1048576")
                .flatMap(setting -> Stream.of("--set", setting))
                .toArray(String[]::new);
        try (Millrace node = Millrace.start(directory.resolve("data"), options)) {
            node.await("the SQL route", LIMIT, () -> sql(node, "SELECT 1").exitCode() == 0);
            assertThat(sql(node, "SET TIME ZONE 1; SELECT 2 AS n, timestamptz 'epoch' AS at")
                            .output())
                    .contains("{\"n\":2,\"at\":\"1970-01-01 01:00:00+01\"}");
            Result tooLong = sql(node, "SELECT '" + "x".repeat(1000) + "'");
            assertThat(tooLong.exitCode()).isEqualTo(1);
            assertThat(tooLong.output()).contains("ERROR 54000", "sql.max.statement.bytes");
            String url = "jdbc:postgresql://127.0.0.1:" + port + "/millrace?user=ann";
            try (Connection connection = DriverManager.getConnection(url)) {
                assertThatThrownBy(() -> DriverManager.getConnection(url))
                        .isInstanceOf(SQLException.class)
                        .hasMessageContaining("sql.max.connections");
                assertThatThrownBy(
                                () -> connection.createStatement().execute("SELECT DISTINCT generate_series(1, 20000)"))
                        .hasMessageContaining("sql.query.memory.bytes");
            }
        }
    }

    private static Result sql(Millrace node, String statements) {
        try {
            return Millrace.command(LIMIT, "sql", "--url", node.url(), "--json", "-c", statements);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
