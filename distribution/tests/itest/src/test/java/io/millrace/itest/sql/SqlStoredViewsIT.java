package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SqlConnection;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.io.IOException;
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
        Path data = unpack("sql-88073247.tar.gz", directory);
        extendIdleTimeout(data.resolve("streams/jobs/sql-rated-50d981d7.json"));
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

    /** The archive is of commit 7fb91bc7, after {@code sql-alterations.sql}. Bill 2 fell due after the node had stopped. */
    @Test
    @Tag(Suite.E2E)
    void indexesClocksAndReplacedRenamedOrPausedObjectsContinue(@TempDir Path directory) throws Exception {
        int port = Millrace.freePort();
        try (Millrace node = Millrace.start(
                        unpack("sql-7fb91bc7.tar.gz", directory), "--set", "sql.listen=127.0.0.1:" + port);
                SqlConnection sql = SqlConnection.to(node, port)) {
            assertThat(sql.run("SHOW MATERIALIZED VIEWS")).anyMatch(row -> row.startsWith("paused|PAUSED"));
            assertThat(sql.run("TABLE paused")).containsExactly("3");
            sql.run("ALTER MATERIALIZED VIEW paused RESUME; FLUSH");
            sql.run("UPDATE bills SET cents = 110 WHERE id = 1; FLUSH");
            sql.run("INSERT INTO reminders VALUES (1), (3); FLUSH");

            assertThat(sql.run("TABLE paused")).containsExactly("4");
            assertThat(sql.run("SELECT * FROM totals, largest")).containsExactly("a|130|130", "b|120|130");
            assertThat(sql.run("TABLE overdue")).containsExactly("1", "2");
            assertThat(sql.run("TABLE reminded")).containsExactly("1|10", "1|110", "3|40");
            String large = "SELECT id FROM bills WHERE cents > 50";
            assertThat(sql.run(large)).containsExactly("1", "4");
            assertThat(sql.run("EXPLAIN " + large)).anyMatch(line -> line.contains("by_cents"));
        }
    }

    /**
     * The archive's temporal join has the default timeout. After ten idle seconds its watermark would move to that of
     * the input that is ahead, and release rows that PostgreSQL's equivalent holds back.
     */
    private static void extendIdleTimeout(Path job) throws IOException {
        String stored = Files.readString(job);
        String timeout = "\"idle.timeout.ms\" : \"%d\"";
        assertThat(stored).contains(timeout.formatted(10_000));
        Files.writeString(job, stored.replace(timeout.formatted(10_000), timeout.formatted(86_400_000)));
    }

    private static Path unpack(String archive, Path directory) throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        List<String> unpack = List.of("tar", "-xzf", "src/test/resources/data/" + archive, "-C", data.toString());
        assertThat(Result.of(SqlConnection.LIMIT, unpack, Map.of()).exitCode()).isZero();
        return data;
    }
}
