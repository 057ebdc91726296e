package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.Millrace;
import io.millrace.postgres.EmbeddedPostgres;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.Iterator;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the time from sending an INSERT to PostgreSQL until a client's SUBSCRIBE returns the row of a join view. The
 * view has one partition, which is the default for a database, and then two, which adds a shuffle.
 */
class SqlLatencyBenchmark {

    private static final int SECONDS = Integer.getInteger("millrace.sql.latency.seconds", 15);
    private static final int RATE = Integer.getInteger("millrace.sql.latency.rate", 200);
    private static final int WARM_UP_ROWS = 5 * RATE;
    private static final int ROWS = WARM_UP_ROWS + SECONDS * RATE;
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    Path directory;

    @Test
    void run() throws Exception {
        int sqlPort = Millrace.freePort();
        try (EmbeddedPostgres server = EmbeddedPostgres.start(directory.resolve("postgres"));
                Connection postgres = connect(server.port(), "postgres");
                Millrace node = Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + sqlPort);
                Connection sql = connect(sqlPort, "millrace")) {
            execute(postgres, """
                CREATE TABLE customers (id int PRIMARY KEY, region text);
                CREATE TABLE orders (id int PRIMARY KEY, customer int, run int, sent bigint);
                INSERT INTO customers SELECT i, 'region ' || i % 7 FROM generate_series(0, 999) i\
                """);
            execute(sql, "CREATE SOURCE shop FROM 'postgresql://postgres@127.0.0.1:" + server.port() + "/postgres'");
            for (int partitions = 1; partitions <= 2; partitions++) {
                execute(
                        sql,
                        "CREATE MATERIALIZED VIEW joined WITH (partitions = " + partitions + ") AS SELECT o.sent, o.id,"
                                + " c.region FROM shop.orders o JOIN shop.customers c ON c.id = o.customer"
                                + " WHERE o.run = " + partitions);
                long[] nanos = measure(node, postgres, partitions);
                execute(sql, "DROP MATERIALIZED VIEW joined");
                System.out.printf(
                        "p50 %d ms, p99 %d ms, max %d ms for %d rows with partitions = %d%n",
                        nanos[nanos.length / 2] / 1_000_000,
                        nanos[nanos.length * 99 / 100] / 1_000_000,
                        nanos[nanos.length - 1] / 1_000_000,
                        nanos.length,
                        partitions);
            }
        }
    }

    /** Returns the sorted latencies of the rows after the warm-up. */
    private static long[] measure(Millrace node, Connection postgres, int run) throws Exception {
        HttpRequest subscribe = HttpRequest.newBuilder(URI.create(node.url() + "/sql"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"sql\": \"SUBSCRIBE joined\"}"))
                .build();
        try (HttpClient http = HttpClient.newHttpClient();
                Stream<String> lines = http.send(subscribe, HttpResponse.BodyHandlers.ofLines())
                        .body()) {
            FutureTask<long[]> latencies = new FutureTask<>(() -> receive(lines.iterator()));
            Thread.ofPlatform().daemon().start(latencies);
            long start = System.nanoTime();
            for (int row = 0; row < ROWS; row++) {
                TimeUnit.NANOSECONDS.sleep(start + TimeUnit.SECONDS.toNanos(row) / RATE - System.nanoTime());
                execute(
                        postgres,
                        "INSERT INTO orders VALUES (%d, %d, %d, %d)"
                                .formatted(run * ROWS + row, row % 1000, run, System.nanoTime()));
            }
            return latencies.get(1, TimeUnit.MINUTES);
        }
    }

    private static long[] receive(Iterator<String> lines) throws IOException {
        long[] nanos = new long[ROWS];
        for (int received = 0; received < ROWS; ) {
            JsonNode event = JSON.readTree(lines.next());
            assertThat(event.has("error")).as("%s", event).isFalse();
            if (event.has("row")) {
                nanos[received++] = System.nanoTime() - event.get("row").get(1).asLong();
            }
        }
        return Arrays.stream(nanos, WARM_UP_ROWS, ROWS).sorted().toArray();
    }

    private static Connection connect(int port, String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/" + database + "?socketTimeout=180", "postgres", "");
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
