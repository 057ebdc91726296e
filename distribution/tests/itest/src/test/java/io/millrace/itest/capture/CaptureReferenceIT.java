package io.millrace.itest.capture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.TopicTail;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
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
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Captures random transactions twice: with the CDC connector, and with {@code millrace capture}, which runs Debezium's
 * own engine. The events must be equal, field by field and in the same order. Both also snapshot an altered table
 * again, at different times, so those events are ignored. {@code -Dmillrace.capture.transactions=} sets the number of
 * transactions, and {@code -Dseed=} repeats a run.
 */
@Tag(Suite.COMPAT)
class CaptureReferenceIT {

    private static final int TRANSACTIONS = Integer.getInteger("millrace.capture.transactions", 300);
    private static final long SEED = Seed.get();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int KEYS = 8;
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ALTERED_TABLE = "plain";
    private static final List<String> TABLES = List.of(ALTERED_TABLE, "whole", "two_keys");
    private static final String TYPES = """
        (id int, part text DEFAULT 'a', n numeric, price numeric(12,3), big bigint, small smallint, real4 real, real8 double precision, yes boolean, txt text, fixed char(5),
         bin bytea, day date, at timestamp, at_zone timestamptz, clock time, span interval, doc jsonb, uid uuid, list int[], words text[], address inet, bits bit(5), point point,
         mood mood, later text DEFAULT 'later', PRIMARY KEY (%s))\
        """;
    /** SQL assignments, with placeholders for random numbers. */
    private static final List<String> VALUES = List.of(
            "n = %1$d.%2$d",
            "n = NULL",
            "price = %1$d / 7.0",
            "big = %2$d * 9007199254740993",
            "small = %2$d",
            "real4 = %1$d / 3.0",
            "real8 = 1e300 / (%2$d + 1)",
            "yes = NOT coalesce(yes, false)",
            "txt = 'ä\"\\n%1$d'",
            "txt = repeat('x%1$d', 3000)",
            "txt = ''",
            "fixed = 'a%2$d'",
            "bin = '\\x00ff%2$02d'",
            "day = date '2000-02-29' + %1$d",
            "day = 'infinity'",
            "at = timestamp '1969-12-31 23:59:59.999999' + %1$d * interval '1.000001 s'",
            "at_zone = timestamptz '2026-10-25 02:30:00+02' + %2$d * interval '1 h'",
            "clock = time '23:59:59.999' - %2$d * interval '1 s'",
            "span = interval '%2$d mon %1$d s'",
            "doc = '{\"a\": [%1$d, null, \"ü\"]}'",
            "uid = '00000000-0000-0000-0000-0000000000%2$02d'",
            "list = ARRAY[%1$d, NULL, %2$d]",
            "words = ARRAY['a,b', '\"%2$d\"', '']",
            "address = '10.0.0.%2$d'",
            "bits = (%2$d)::bit(5)",
            "point = point(%1$d, %2$d)",
            "mood = 'sad'",
            "mood = NULL",
            "later = NULL");

    @TempDir
    private Path directory;

    @Test
    void connectorEventsEqualThoseOfDebeziumsOwnEngine() throws Exception {
        System.out.println("seed " + SEED);
        Path printed = directory.resolve("reference.txt");
        Process reference = null;
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                Connection first = connect(postgres);
                Connection second = connect(postgres);
                Millrace millrace = Millrace.start(directory.resolve("data"))) {
            execute(first, "CREATE TYPE mood AS ENUM ('sad', 'ok')");
            for (String table : TABLES) {
                execute(first, "CREATE TABLE " + table + TYPES.formatted(table.equals("two_keys") ? "part, id" : "id"));
            }
            execute(first, "ALTER TABLE whole REPLICA IDENTITY FULL");
            String url = postgres.url().replace("//", "//postgres@");
            reference = new ProcessBuilder(
                            Millrace.home().resolve("bin").resolve("millrace").toString(), "capture", url, "--json")
                    .redirectOutput(printed.toFile())
                    .redirectError(directory.resolve("remarks.txt").toFile())
                    .start();
            millrace.awaitPlugin("cdc");
            millrace.send("POST", "/connectors", """
                {"name": "same", "config": {"connector.class": "io.millrace.cdc.CdcSourceConnector", "database.url": "%s", "topic.prefix": "capture", "snapshot.mode": "no_data",
                 "decimal.handling.mode": "string", "interval.handling.mode": "string", "time.precision.mode": "isostring", "tombstones.on.delete": "false",
                 "value.converter": "org.apache.kafka.connect.json.JsonConverter", "value.converter.schemas.enable": "false"}}\
                """.formatted(url));
            // A slot is already active while it is being created, and misses what is written during that time.
            millrace.await(
                    "both slots to stream",
                    TIMEOUT,
                    () -> number(
                                    first,
                                    "SELECT count(*) FROM pg_replication_slots WHERE active AND confirmed_flush_lsn IS"
                                            + " NOT NULL")
                            == 2);

            new Writers(new Random(SEED), first, second).run();
            for (String table : TABLES) {
                execute(first, "INSERT INTO " + table + " (id) VALUES (-1)");
            }
            millrace.await(
                    "the reference to print all events", TIMEOUT, () -> countEndMarkers(printed) == TABLES.size());
            List<JsonNode> expected = new ArrayList<>();
            for (String line : Files.readAllLines(printed)) {
                expected.add(comparable(line));
            }
            expected.removeIf(CaptureReferenceIT::isRepeatedSnapshotRow);
            int events = 0;
            for (String table : TABLES) {
                String topic = "capture.public." + table;
                millrace.await(
                        "topic " + topic + " to have all events",
                        TIMEOUT,
                        () -> TopicTail.committed(millrace.bootstrap(), topic).stream()
                                .anyMatch(CaptureReferenceIT::isEndMarker));
                List<JsonNode> captured = new ArrayList<>();
                for (String value : TopicTail.committed(millrace.bootstrap(), topic)) {
                    captured.add(comparable(value));
                }
                captured.removeIf(CaptureReferenceIT::isRepeatedSnapshotRow);
                events += captured.size();
                assertThat(captured)
                        .as("events of table " + table)
                        .containsExactlyElementsOf(expected.stream()
                                .filter(event -> event.path("source")
                                        .path("table")
                                        .asText()
                                        .equals(table))
                                .toList());
            }
            assertThat(events).isEqualTo(expected.size()).isGreaterThan(TRANSACTIONS);
            System.out.println(events + " events of " + TRANSACTIONS + " transactions are the same");
            assertShowAndSnapshotCommands(millrace, first);
        } finally {
            if (reference != null) {
                reference.destroy();
                reference.waitFor(10, TimeUnit.SECONDS);
            }
        }
    }

    private static void assertShowAndSnapshotCommands(Millrace millrace, Connection database) throws Exception {
        String slot =
                text(database, "SELECT slot_name FROM pg_replication_slots WHERE slot_name LIKE 'millrace_same%'");
        Result shown = command(millrace, "show", "same");
        assertThat(shown.output())
                .contains(
                        "same           127.0.0.1:",
                        "reads changes",
                        "\ntables         public.plain\n               public.two_keys\n               public.whole\n",
                        "\nslot           " + slot + ", read by process",
                        "\nlag            ",
                        "\npublication    " + slot + "\n")
                .doesNotContain("{");
        JsonNode json =
                JSON.readTree(command(millrace, "show", "same", "--json").output());
        assertThat(json.path("slot").path("name").asText()).isEqualTo(slot);
        assertThat(json.path("slot").path("behind_bytes").isIntegralNumber()).isTrue();

        String topic = "capture.public.two_keys";
        long rows = number(database, "SELECT count(*) FROM two_keys");
        assertThat(command(millrace, "snapshot", "same", "public.two_keys").output())
                .contains("millrace capture show same");
        millrace.await(
                "the rows of the new snapshot",
                TIMEOUT,
                () -> TopicTail.committed(millrace.bootstrap(), topic).stream()
                                .filter(event -> event.contains("\"op\":\"r\""))
                                .count()
                        == rows);
        // The snapshot of the altered table may still be running.
        millrace.await(
                "the requested snapshot to complete",
                TIMEOUT,
                () -> showOutput(millrace).contains("Incremental Snapshot completed"));
        Result rejected = command(millrace, "snapshot", "same", "public.nothing");
        assertThat(rejected.exitCode()).isNotZero();
        assertThat(rejected.output()).contains("table public.nothing does not exist");
    }

    private static String showOutput(Millrace millrace) {
        try {
            return command(millrace, "show", "same").output();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static Result command(Millrace millrace, String... arguments) throws Exception {
        List<String> line = new ArrayList<>(List.of("capture"));
        line.addAll(List.of(arguments));
        line.addAll(List.of("--url", millrace.url()));
        return Millrace.command(TIMEOUT, line.toArray(String[]::new));
    }

    private static String text(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }

    /** Two sessions whose transactions overlap. Each writes its own rows, so that neither blocks the other. */
    private record Writers(Random random, Connection first, Connection second) {

        void run() throws SQLException {
            first.setAutoCommit(false);
            second.setAutoCommit(false);
            for (int done = 0; done < TRANSACTIONS; done++) {
                Connection writer = random.nextBoolean() ? first : second;
                for (int change = random.nextInt(5); change >= 0; change--) {
                    change(writer);
                }
                if (random.nextInt(20) == 0) {
                    writer.rollback();
                } else if (random.nextInt(3) > 0) {
                    writer.commit();
                }
                if (done == TRANSACTIONS / 2) {
                    first.commit();
                    second.commit();
                    execute(
                            first,
                            "ALTER TABLE " + ALTERED_TABLE + " ADD COLUMN added int DEFAULT 7, DROP COLUMN small");
                    first.commit();
                }
            }
            first.commit();
            second.commit();
            first.setAutoCommit(true);
            second.setAutoCommit(true);
        }

        private void change(Connection writer) throws SQLException {
            String table = TABLES.get(random.nextInt(TABLES.size()));
            int id = key(writer);
            switch (random.nextInt(10)) {
                case 0, 1, 2 ->
                    execute(
                            writer,
                            "INSERT INTO " + table + " (id, txt) VALUES (" + id + ", 'new') ON CONFLICT DO NOTHING");
                case 3 -> execute(writer, "DELETE FROM " + table + " WHERE id = " + id);
                case 4 -> {
                    int other = key(writer);
                    execute(
                            writer,
                            "UPDATE " + table + " SET id = " + other + " WHERE id = " + id
                                    + " AND NOT EXISTS (SELECT 1 FROM " + table + " WHERE id = " + other + ")");
                }
                default -> {
                    String value = VALUES.get(random.nextInt(VALUES.size()));
                    if (!value.startsWith("small")) {
                        execute(
                                writer,
                                "UPDATE " + table + " SET "
                                        + value.formatted(random.nextInt(100_000), random.nextInt(100)) + " WHERE id = "
                                        + id);
                    }
                }
            }
        }

        private int key(Connection writer) {
            return 2 * random.nextInt(KEYS) + (writer == first ? 0 : 1);
        }
    }

    /** Removes the timestamps that say when the event was created. */
    private static JsonNode comparable(String event) throws IOException {
        ObjectNode read = (ObjectNode) JSON.readTree(event);
        read.remove(List.of("ts_ms", "ts_us", "ts_ns"));
        return read;
    }

    private static boolean isRepeatedSnapshotRow(JsonNode event) {
        JsonNode source = event.path("source");
        return event.path("op").asText().equals("r")
                && source.path("snapshot").asText().equals("incremental")
                && source.path("table").asText().equals(ALTERED_TABLE);
    }

    private static boolean isEndMarker(String event) {
        return event.contains("\"after\":{\"id\":-1,") && event.contains("\"op\":\"c\"");
    }

    private static long countEndMarkers(Path printed) {
        try {
            return Files.readAllLines(printed).stream()
                    .filter(CaptureReferenceIT::isEndMarker)
                    .count();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static Connection connect(EmbeddedPostgres postgres) throws SQLException {
        return DriverManager.getConnection(postgres.url(), "postgres", "");
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static int number(Connection connection, String query) {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getInt(1);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
