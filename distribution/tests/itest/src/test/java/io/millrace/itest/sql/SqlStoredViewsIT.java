package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SqlConnection;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Views continue with the plans and state of an earlier release. {@code data/sql-88073247.tar.gz} is the data directory
 * of a stopped node of that commit, after {@code sql-views.sql} and rounds 0 and 1 of {@code sql-changes.sql}.
 */
@Tag(Suite.COMPAT)
class SqlStoredViewsIT {

    @Test
    void everyOperatorContinuesWithItsState(@TempDir Path directory) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        List<String> unpack =
                List.of("tar", "-xzf", "src/test/resources/data/sql-88073247.tar.gz", "-C", data.toString());
        assertThat(Result.of(SqlConnection.LIMIT, unpack, Map.of()).exitCode()).isZero();
        int port = Millrace.freePort();
        try (EmbeddedPostgres server = EmbeddedPostgres.start(directory.resolve("postgres"));
                SqlConnection postgres = SqlConnection.to(server, "postgres");
                Millrace node = Millrace.start(data, "--set", "sql.listen=127.0.0.1:" + port);
                SqlConnection sql = SqlConnection.to(node, port)) {
            SqlViews views = new SqlViews(postgres);
            views.change();
            views.change();
            views.assertExact(sql);
            for (int round = 0; round < 3; round++) {
                views.change(sql);
                views.assertExact(sql);
            }
        }
    }
}
