package io.millrace.itest.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PageExample;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.Result;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The whole product on real input, headless: capture, stream, process, deliver, and count every order once. */
@Order(1)
class DemoIT {

    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final Pattern BEHIND = Pattern.compile("counted ([0-9,]+)");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void ordersAreCountedExactlyOnceAcrossKillNine() throws Exception {
        Path data = folder.resolve("data");
        try (Millrace demo = Millrace.fork(data, "demo", "--seconds", "600", "--rate", "200")) {
            demo.await("orders to come back counted", LIMIT, () -> counted(demo) > 1_000);
            // Objects are STARTING until the first health check.
            PipelineObjects.of(demo).await("source demo", source -> source.path("state").asText().equals("RUNNING"));
            whatIsTypedBesideItWorks(demo);
            String stored = Millrace.commandWith(Map.of("MILLRACE_URL", demo.url()), LIMIT, "sql", "--json", "-c",
                    "SHOW CREATE SOURCE demo; SHOW CREATE MATERIALIZED VIEW order_stats; SHOW CREATE SINK demo_report").output();
            List<String> statements = new ObjectMapper().readerForMapOf(String.class).<Map<String, String>>readValues(stored).readAll().stream()
                    .map(row -> row.get("statement")).toList();
            assertThat(demo.output()).as("it shows what it runs").contains(String.join(";\n", statements), "CREATE SINK");
            demo.kill();
        }
        try (Millrace again = Millrace.fork(data, "demo", "--seconds", "10", "--rate", "200")) {
            assertThat(again.exitCode(LIMIT)).as(again.output()).isZero();
            assertThat(again.output()).contains("reconciled exactly");
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void theKafkaStreamsJobCountsOrdersExactlyOnceAcrossKillNine() throws IOException, InterruptedException {
        try (Millrace demo = Millrace.fork(folder.resolve("data"), "demo", "--kafka-streams", "--seconds", "600", "--rate", "200")) {
            demo.await("orders to come back counted", LIMIT, () -> counted(demo) > 1_000);
            assertThat(Millrace.commandWith(Map.of("MILLRACE_URL", demo.url()), LIMIT, "job", "plan", "order-stats").output())
                    .contains("Engine: millrace", "KSTREAM-SOURCE");
            demo.kill();
        }
        assertThat(reconciled("--kafka-streams", "--seconds", "5")).doesNotContain("CREATE");
    }

    private static void whatIsTypedBesideItWorks(Millrace demo) throws IOException, InterruptedException {
        List<String> lines = PageExample.of(Files.readString(Path.of("..", "..", "..", "README.md"))).stream().map(PageExample::command)
                .filter(command -> command.startsWith("./millrace consume order_stats")).flatMap(String::lines).toList();
        assertThat(lines).hasSizeGreaterThan(1);
        for (String line : lines) {
            // Three windows rather than all until Ctrl-C.
            String ends = line.replace("--follow", "--follow --count 3");
            Result shown = Millrace.commandWith(Map.of("MILLRACE_URL", demo.url()), LIMIT, ends.substring(ends.indexOf(' ') + 1).split(" "));
            assertThat(shown.exitCode()).as(shown.output()).isZero();
            assertThat(shown.output()).as(line).containsPattern(line.contains("--follow") ? "orders" : "RUNNING");
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void ordersAreCountedExactlyOnceWhileNodesOfAClusterAreKilled() throws InterruptedException {
        assertThat(reconciled("--nodes", "3", "--kill", "--seconds", "25")).contains("killed node 1");
    }

    @Test
    @Tag(Suite.FAULTS)
    void aClusterReconcilesHoursAfterOneNodeRanInTheSameDirectory() throws Exception {
        reconciled("--kafka-streams", "--seconds", "2", "--rate", "1000");
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(folder.resolve("data/postgres"));
                Connection connection = DriverManager.getConnection(postgres.url() + "?user=postgres"); Statement statement = connection.createStatement()) {
            assertThat(statement.executeUpdate("UPDATE orders SET placed_at = placed_at - interval '3 hours'")).isPositive();
            statement.execute("UPDATE order_stats SET window_start = window_start - interval '3 hours', window_end = window_end - interval '3 hours'");
        }
        assertThat(reconciled("--kafka-streams", "--nodes", "3", "--kill", "--seconds", "14")).contains("killed node 1");
    }

    @Test
    @Tag(Suite.FAULTS)
    void aBacklogOlderThanTheGracePeriodIsCountedBeforeNewOrdersAreWritten() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(folder.resolve("postgres"));
                Connection connection = DriverManager.getConnection(postgres.url() + "?user=postgres"); Statement statement = connection.createStatement()) {
            statement.execute("""
                    CREATE TABLE customers (id bigint PRIMARY KEY, name text NOT NULL, city text NOT NULL);
                    CREATE TABLE orders (id bigint PRIMARY KEY, customer_id bigint, amount_cents bigint, status text, placed_at timestamptz);
                    INSERT INTO customers VALUES (1, 'one', 'Cork');
                    INSERT INTO orders SELECT id, 1, 100, 'placed', now() - interval '3 hours' FROM generate_series(1, 3000) id""");
            String url = postgres.url().replace("jdbc:postgresql://", "postgresql://postgres@");
            assertThat(reconciled("--kafka-streams", "--seconds", "1", "--postgres", url)).contains("counting the orders that the last run left behind");
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void aDirectoryOfAnEarlierReleaseKeepsItsDslJob() throws IOException, InterruptedException {
        String earlier = "{\"name\": \"order-stats\", \"job\": \"order-stats\", \"config\": {\"grace.seconds\": \"600\"}}";
        Path job = Files.writeString(Files.createDirectories(folder.resolve("data/etc/jobs")).resolve("order-stats.json"), earlier);
        reconciled("--kafka-streams", "--seconds", "2");
        assertThat(job).hasContent(earlier);
    }

    /** @return the demo's output */
    private String reconciled(String... options) throws InterruptedException {
        try (Millrace demo = Millrace.fork(folder.resolve("data"), Stream.concat(Stream.of("demo"), Stream.of(options)).toArray(String[]::new))) {
            assertThat(demo.exitCode(LIMIT)).as(demo.output()).isZero();
            assertThat(demo.output()).contains("reconciled exactly");
            return demo.output();
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void ordersOfSomebodysServerAreCountedExactlyOnceWhileTheSinkBundleIsSwappedAndNothingStaysThere() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(folder.resolve("postgres"));
                Connection connection = DriverManager.getConnection(postgres.url() + "?user=postgres"); Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE of_somebody (id int)");
            String url = postgres.url().replace("jdbc:postgresql://", "postgresql://postgres@");
            try (Millrace demo = Millrace.fork(folder.resolve("data"), "demo", "--seconds", "16", "--rate", "200", "--swap", "--postgres", url)) {
                assertThat(demo.exitCode(LIMIT)).as(demo.output()).isZero();
                assertThat(demo.output()).contains("reconciled exactly").containsPattern("[2-9] swaps of the JDBC sink bundle");
            }
            try (ResultSet left = statement.executeQuery("SELECT string_agg(name, ' ') FROM (SELECT slot_name::text FROM pg_replication_slots UNION ALL SELECT pubname FROM pg_publication "
                    + "UNION ALL SELECT tablename FROM pg_tables WHERE schemaname = 'public') there (name)")) {
                left.next();
                assertThat(left.getString(1)).isEqualTo("of_somebody");
            }
        }
    }

    private static long counted(Millrace demo) {
        long last = 0;
        Matcher matcher = BEHIND.matcher(demo.output());
        while (matcher.find()) {
            last = Long.parseLong(matcher.group(1).replace(",", ""));
        }
        return last;
    }
}
