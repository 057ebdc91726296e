package io.millrace.itest.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Pause;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tutorial and the pages about stream jobs, and compares their reports with PostgreSQL's own results. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag(Suite.COMPAT)
class TutorialIT {

    private static final String TUTORIAL = "docs/start/tutorial.md";
    private static final String SALES = """
        SELECT region, date_trunc('minute', created), count(*), sum(amount)
        FROM orders JOIN customers ON customers.id = customer GROUP BY 1, 2\
        """;

    /** A reader takes longer to type a command than the pipeline takes to catch up. */
    private static final String AWAIT_OUTPUT = """
        shown=$(tail -n +2 $BLOCK | sed 's/[][*?\\]/\\\\&/g; s/[.][.][.]/*/g')
        for attempt in $(seq 300); do
            [[ "$(eval "$(head -1 $BLOCK | cut -c3-)" 2> /dev/null || true)" != $shown ]] || break
            sleep 0.2
        done
        +\
        """;

    /** Subscribes until the first row arrives, because a subscription does not end. */
    private static final String README_EXAMPLE = """
        millrace start --background
        grep -v ^SUBSCRIBE $BLOCK | millrace sql | grep -E 'south .* 3 . 11.00'
        millrace sql -c "$(grep ^SUBSCRIBE $BLOCK)" > changes &
        until grep south changes; do kill -0 $!; sleep 0.2; done
        kill $!\
        """;

    private static final Duration CATCH_UP = Duration.ofMinutes(3);
    private static final String UNDEFINED_TABLE = "42P01";

    @TempDir
    private Path directory;

    @Test
    @Tag(Suite.E2E)
    void theWordCountRunsAsItsPageSays() throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("reader"))) {
            reader.read(
                    "docs/build/streams.md",
                    directory.resolve("streams"),
                    Map.of("millrace job run", "millrace start --background\n+"));
            reader.read(
                    "docs/build/jobs.md",
                    directory.resolve("streams"),
                    Map.of(
                            "{\"name\": \"wordcount\"",
                                    "cp $BLOCK job.json\nmillrace job delete wordcount\nmillrace job create job.json",
                            "millrace plugin update", "cp wordcount-1.0.0.jar wordcount-1.1.0.jar\n+"));
            reader.assertAllExamplesPassed();
        }
    }

    @Test
    void theTutorialRunsAsItStandsAndThenTheExamplesThatBuildOnIt() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                PageReader reader = reader(postgres)) {
            reader.read(TUTORIAL, directory.resolve("shop"), Map.of("$ ", AWAIT_OUTPUT));
            reader.assertAllExamplesPassed();
            assertThat(rows(postgres, "shop", "SELECT slot_name FROM pg_replication_slots"))
                    .isEmpty();

            reader.read(
                    "README.md",
                    directory.resolve("shop"),
                    Map.of("CREATE SOURCE shop", README_EXAMPLE, "./millrace ", "# StartPagesIT"));
            reader.with(Map.of("PGHOST", "localhost", "PGUSER", "user"));
            reader.read(
                    "docs/build/sql-changes.md", directory.resolve("shop"), Map.of("ALTER ", "millrace sql -f $BLOCK"));
            reader.assertAllExamplesPassed();
            awaitEqual(postgres, "reports", "TABLE revenue", SALES.replace("sum(amount)", "sum(amount), sum(tax)"));
        }
    }

    @Test
    void theJavaReportFollowsRandomChangesOnSeveralPartitionsAndBothEngines() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                PageReader reader = reader(postgres);
                HttpClient http = HttpClient.newHttpClient()) {
            reader.where("job create sales Sales", "job create sales Sales engine=millrace")
                    .where("millrace start --background", """
                        millrace start --background
                        millrace topic create db.public.orders --partitions 3
                        millrace topic create db.public.customers --partitions 2
                        echo http://localhost:$HTTP_PORT/jobs > jobs-url\
                        """);
            reader.read(TUTORIAL + "#1. Create the databases", directory.resolve("shop"), Map.of());
            reader.read("docs/build/database-rows.md", directory.resolve("shop"), Map.of());
            reader.assertAllExamplesPassed();
            Random random = new Random(Seed.get());
            changeAndCompare(postgres, random);

            String jobs = Files.readString(directory.resolve("shop/jobs-url")).strip();
            send(http, HttpRequest.newBuilder(URI.create(jobs + "/sales")).DELETE());
            send(http, HttpRequest.newBuilder(URI.create(jobs)).POST(BodyPublishers.ofString("""
                {"name": "sales", "job": "Sales", "config": {"engine": "kafka-streams"}}\
                """)));
            changeAndCompare(postgres, random);
        }
    }

    @Test
    void everyColumnTypePassesThroughAJobUnchanged() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                PageReader reader = reader(postgres)) {
            reader.read(
                    "distribution/tests/itest/src/test/resources/io/millrace/itest/row-types.md",
                    directory.resolve("types"),
                    Map.of());
            reader.assertAllExamplesPassed();
            String original = "SELECT id, flag, small, whole, single, wide, price, exact, body, mood::text, token,"
                    + " data, seen_at, local_at AT TIME ZONE 'UTC', day, clock, array_to_string(tags, '+') FROM samples";
            awaitEqual(postgres, "shop", "TABLE copies", original);
            assertThat(columnTypes(postgres, "copies"))
                    .containsExactlyInAnyOrder(
                            "(id,bigint)",
                            "(flag,boolean)",
                            "(small,smallint)",
                            "(whole,integer)",
                            "(single,real)",
                            "(wide,\"double precision\")",
                            "(price,numeric)",
                            "(exact,numeric)",
                            "(body,text)",
                            "(mood,text)",
                            "(token,uuid)",
                            "(data,bytea)",
                            "(seen_at,\"timestamp with time zone\")",
                            "(local_at,\"timestamp with time zone\")",
                            "(day,date)",
                            "(clock,\"time without time zone\")",
                            "(tags,text)");

            // The WAL has none of the TOAST values that this update leaves unchanged.
            PageFixtures.run(
                    postgres, "shop", "UPDATE samples SET whole = 7 WHERE id <> 2", "DELETE FROM samples WHERE id = 2");
            awaitEqual(postgres, "shop", "TABLE copies", original);
        }
    }

    private PageReader reader(EmbeddedPostgres postgres) throws IOException {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(programs -> Files.isExecutable(Path.of(programs, "psql"))),
                "psql is not installed");
        return new PageReader(directory.resolve("reader"))
                .with(Map.of("PGPORT", Integer.toString(postgres.port())))
                .where("localhost:5432", "localhost:" + postgres.port());
    }

    private static void send(HttpClient http, HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    }

    private static void changeAndCompare(EmbeddedPostgres postgres, Random random) throws IOException, SQLException {
        for (int round = 0; round < 2; round++) {
            PageFixtures.run(
                    postgres,
                    "shop",
                    Stream.generate(() -> change(random)).limit(500).toArray(String[]::new));
            awaitEqual(postgres, "shop", "TABLE sales", SALES);
        }
    }

    /** Orders may refer to customers that do not exist yet, or no longer exist. */
    private static String change(Random random) {
        int order = random.nextInt(200);
        int customer = random.nextInt(20);
        return switch (random.nextInt(10)) {
            case 0 -> "DELETE FROM orders WHERE id = " + order;
            case 1 ->
                random.nextInt(4) == 0
                        ? "DELETE FROM customers WHERE id = " + customer
                        : "UPDATE orders SET id = (SELECT max(id) + 1000 FROM orders) WHERE id = " + order;
            case 2, 3 ->
                "INSERT INTO customers VALUES (%d, 'region %d') ON CONFLICT (id) DO UPDATE SET region = excluded.region"
                        .formatted(customer, random.nextInt(4));
            default -> """
                INSERT INTO orders VALUES (%d, %d, %d / 100.0, timestamptz '2026-03-01 09:00Z' + interval '%d ms')
                ON CONFLICT (id) DO UPDATE
                SET (customer, amount, created) = (excluded.customer, excluded.amount, excluded.created)\
                """.formatted(order, customer, random.nextInt(100_000), random.nextInt(600_000));
        };
    }

    private static void awaitEqual(EmbeddedPostgres postgres, String database, String actual, String expected)
            throws SQLException {
        List<String> rows = rows(postgres, "shop", expected);
        assertThat(rows).isNotEmpty();
        long deadline = System.nanoTime() + CATCH_UP.toNanos();
        while (!rows(postgres, database, actual).equals(rows) && System.nanoTime() - deadline < 0) {
            Pause.aMoment();
        }
        assertThat(rows(postgres, database, actual)).isEqualTo(rows);
    }

    private static List<String> columnTypes(EmbeddedPostgres postgres, String table) throws SQLException {
        return rows(
                postgres,
                "shop",
                "SELECT column_name, data_type FROM information_schema.columns WHERE table_name = '" + table + "'");
    }

    /** Returns the rows as PostgreSQL prints them, sorted. A table that does not exist yet has none. */
    private static List<String> rows(EmbeddedPostgres postgres, String database, String query) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(
                        postgres.url().replaceFirst("postgres$", database), "postgres", "");
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT r::text FROM (" + query + ") r ORDER BY 1")) {
            while (result.next()) {
                rows.add(result.getString(1));
            }
        } catch (SQLException e) {
            if (!UNDEFINED_TABLE.equals(e.getSQLState())) {
                throw e;
            }
        }
        return rows;
    }
}
