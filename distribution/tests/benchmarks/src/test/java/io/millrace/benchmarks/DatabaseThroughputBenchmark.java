package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.postgres.EmbeddedPostgres;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/**
 * Measures rows of about 100 bytes from a table into a topic and back into a table, over one connection each: the JDBC
 * source and sink, a CDC snapshot and CDC streaming. Prints the throughput in rows/s (excluding the first fifth of the
 * rows), the node's CPU time per row, and the latency from a single change to its consumer.
 *
 * <p>{@code -Dmillrace.database.lanes=source,sink,snapshot,changes,delay} selects the measurements; sink needs source,
 * and changes runs after a snapshot. {@code -Dmillrace.database.ranges=2} lets the source read ahead, as it does by
 * default.
 */
class DatabaseThroughputBenchmark {

    private static final int RANGES = Integer.getInteger("millrace.database.ranges", 0);
    private static final int SINGLE_CHANGES = 1_000;
    private static final Duration MAX_PAUSE = Duration.ofMillis(10);
    /** Whether every record carries its schema, which is the converter's default, instead of plain JSON. */
    static final boolean SCHEMAS = Boolean.getBoolean("millrace.database.schemas");

    static final String[] JSON = SCHEMAS
            ? new String[0]
            : Stream.of("key", "value")
                    .flatMap(side -> Stream.of(
                            "--set",
                            side + ".converter=org.apache.kafka.connect.json.JsonConverter",
                            "--set",
                            side + ".converter.schemas.enable=false"))
                    .toArray(String[]::new);

    @TempDir
    private Path directory;

    @Test
    void run() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                Connection connection = DriverManager.getConnection(postgres.url(), "postgres", "");
                Statement statement = connection.createStatement();
                Millrace millrace = Millrace.start(directory.resolve("data"), JSON);
                RowMeter meter = new RowMeter(
                        "Millrace",
                        millrace.bootstrap(),
                        millrace::output,
                        ProcessHandle.of(millrace.pid()).orElseThrow())) {
            RowMeter.fill(statement);
            millrace.awaitPlugin("jdbc");
            millrace.awaitPlugin("cdc");
            for (int round = 0; round < RowMeter.ROUNDS; round++) {
                String name = "round" + round;
                if (RowMeter.LANES.contains("source") || RowMeter.LANES.contains("sink")) {
                    tables(
                            millrace,
                            statement,
                            meter,
                            name,
                            "\"connection.url\": \"" + postgres.url() + "\", \"connection.user\": \"postgres\"");
                }
                if (RowMeter.LANES.contains("snapshot")
                        || RowMeter.LANES.contains("changes")
                        || RowMeter.LANES.contains("delay")) {
                    capture(millrace, postgres, name);
                    meter.capture(statement, name + ".public.rows", SINGLE_CHANGES, MAX_PAUSE);
                    millrace.send("DELETE", "/connectors/capture-" + name, "");
                }
            }
        }
    }

    private static void tables(Millrace millrace, Statement statement, RowMeter meter, String name, String jdbc)
            throws Exception {
        millrace.send("POST", "/connectors", """
            {"name": "source-%1$s", "config": {"connector.class": "io.millrace.jdbc.JdbcSourceConnector", %2$s, "table.whitelist": "rows",
             "mode": "incrementing", "incrementing.column.name": "id", "topic.prefix": "%1$s-", "ranges.per.table": "%3$d"}}\
            """.formatted(name, jdbc, RANGES));
        meter.measureThroughput("JDBC source", () -> meter.endOffset(name + "-rows"));
        if (RowMeter.LANES.contains("sink")) {
            statement.execute("CREATE TABLE " + name + " (LIKE rows INCLUDING INDEXES)");
            millrace.send("POST", "/connectors", """
                {"name": "sink-%1$s", "config": {"connector.class": "io.millrace.jdbc.JdbcSinkConnector", %2$s, "topics": "%1$s-rows",
                 "table.name.format": "%1$s", "consumer.override.auto.offset.reset": "earliest"}}\
                """.formatted(name, jdbc));
            meter.measureThroughput(
                    "JDBC sink", () -> RowMeter.number(statement, "SELECT coalesce(max(id), 0) FROM " + name));
            millrace.send("DELETE", "/connectors/sink-" + name, "");
            assertThat(RowMeter.number(statement, "SELECT count(*) FROM " + name))
                    .isEqualTo(RowMeter.ROWS);
            copy(statement, meter, name);
        }
        millrace.send("DELETE", "/connectors/source-" + name, "");
    }

    /** Measures the current upper bound for a sink on this machine: one COPY of the same rows, already formatted. */
    private static void copy(Statement statement, RowMeter meter, String table) throws Exception {
        CopyManager server =
                statement.getConnection().unwrap(PGConnection.class).getCopyAPI();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        server.copyOut("COPY " + table + " TO STDOUT", text);
        InputStream rows = new ByteArrayInputStream(text.toByteArray());
        statement.execute("TRUNCATE " + table);
        long begin = System.nanoTime();
        long copied = server.copyIn("COPY " + table + " FROM STDIN", rows);
        meter.report("a bare COPY, rows/s", copied * 1e9 / (System.nanoTime() - begin));
        // Otherwise the server would vacuum and flush the table during the next measurement.
        statement.execute("DROP TABLE " + table);
        statement.execute("CHECKPOINT");
    }

    private static void capture(Millrace millrace, EmbeddedPostgres postgres, String name) throws Exception {
        millrace.send("POST", "/connectors", """
            {"name": "capture-%1$s", "config": {"connector.class": "io.millrace.cdc.CdcSourceConnector", "tables": "public.rows", "topic.prefix": "%1$s",
             "database.url": "%2$s"}}\
            """.formatted(
                        name, postgres.url().replace("jdbc:postgresql://", "postgresql://postgres@")));
    }
}
