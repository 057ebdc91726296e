package io.millrace.itest.capture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.math.BigDecimal;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Transfers money between accounts in concurrent PostgreSQL transactions, and copies the tables through the JDBC source
 * and sink into a SQLite file while the node is killed repeatedly. In the end both databases must be equal, and each
 * row of the insert-only entries table must have been written exactly once.
 *
 * <p>{@code -Dmillrace.ledger.target=jdbc:mariadb://...} selects another target, whose driver must be on the class
 * path. {@code -Dmillrace.ledger.kills=} sets the number of kills, and {@code -Dseed=} repeats a run.
 */
@Tag(Suite.FAULTS)
class LedgerIT {

    private static final int KILLS = Integer.getInteger("millrace.ledger.kills", 3);
    private static final int WRITERS = 3;
    private static final int ACCOUNTS = 40;
    private static final int ENTRIES_BETWEEN_KILLS = 150;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String ENTRIES = "SELECT id, account, amount, raw, note FROM entries ORDER BY id";
    private static final String BALANCES = "SELECT id, balance, note FROM accounts ORDER BY id";

    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;

    @TempDir
    private Path directory;

    @Test
    @Tag(Suite.E2E)
    void twoDatabasesAreEqualAlthoughTheNodeBetweenThemIsKilled() throws Exception {
        long seed = Seed.get();
        System.out.println("seed=" + seed);
        String target = System.getProperty("millrace.ledger.target", "jdbc:sqlite:" + directory.resolve("copy.db"));
        int port = Millrace.freePort();
        Path data = directory.resolve("data");
        Millrace millrace = null;
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                Connection source = connect(postgres);
                Connection copy = DriverManager.getConnection(target)) {
            execute(
                    source,
                    "CREATE TABLE accounts (id int PRIMARY KEY, balance bigint NOT NULL, note text, changed"
                            + " timestamptz NOT NULL DEFAULT now())",
                    "CREATE INDEX ON accounts (changed, id)",
                    "INSERT INTO accounts SELECT n, 1000 FROM generate_series(1, " + ACCOUNTS + ") n",
                    "CREATE TABLE entries (id bigserial PRIMARY KEY, account int NOT NULL, amount numeric(12, 2) NOT"
                            + " NULL, raw bytea, note text)");
            List<Thread> writers = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                Random random = new Random(seed + i);
                writers.add(Thread.ofPlatform().name("writer " + i).start(() -> transfer(postgres, random)));
            }
            millrace = Millrace.startOn(port, data);
            create(millrace, postgres.url(), target);
            for (int kill = 1; kill <= KILLS; kill++) {
                int expected = count(copy) + ENTRIES_BETWEEN_KILLS;
                millrace.await("entries in the copy", TIMEOUT, () -> count(copy) >= expected);
                millrace.kill();
                millrace = Millrace.startOn(port, data);
            }
            stopped = true;
            for (Thread writer : writers) {
                writer.join();
            }
            assertThat(failures).isEmpty();
            List<String> entries = rows(source, ENTRIES);
            List<String> balances = rows(source, BALANCES);
            millrace.await(
                    "all entries in the copy",
                    TIMEOUT,
                    () -> count(copy) >= entries.size() && balances.equals(rows(copy, BALANCES)));
            List<String> copied = rows(copy, ENTRIES);
            assertThat(copied).as("duplicate entries").doesNotHaveDuplicates();
            assertThat(copied).isEqualTo(entries);
            checkPipeline(millrace, postgres, source);
            System.out.printf("%d entries in %d accounts are equal after %d kills%n", entries.size(), ACCOUNTS, KILLS);
        } finally {
            stopped = true;
            if (millrace != null) {
                millrace.close();
            }
        }
    }

    /** The source writes in transactions, so each partition ends with a marker that the sink never commits. */
    private static void checkPipeline(Millrace node, EmbeddedPostgres postgres, Connection source) throws Exception {
        PipelineObjects pipeline = PipelineObjects.of(node);
        assertThat(PipelineObjects.refs(pipeline.awaitFresh("connector from-entries"), "inputs"))
                .singleElement()
                .asString()
                .matches("external [\\w.]+:" + postgres.port() + "/postgres");
        JsonNode sink = pipeline.awaitFresh("connector to-entries");
        assertThat(PipelineObjects.refs(sink, "inputs")).containsExactly("topic ledger-entries");
        assertThat(PipelineObjects.refs(sink, "parts")).containsExactly("group connect-to-entries");

        node.send("PUT", "/connectors/to-entries/stop", null);
        pipeline.await(
                "connector to-entries",
                object -> object.path("state").asText().equals("STOPPED")
                        && object.path("lag").asLong(-1) == 0);
        execute(source, "INSERT INTO entries (account, amount) VALUES (1, 1), (2, -1)");
        sink = pipeline.await(
                "connector to-entries", object -> object.path("lag").asLong() == 2);
        assertThat(sink.at("/problem/fix").asText()).isEqualTo("run millrace connector resume to-entries");
    }

    private void transfer(EmbeddedPostgres postgres, Random random) {
        try (Connection connection = connect(postgres);
                PreparedStatement change = connection.prepareStatement(
                        "UPDATE accounts SET balance = balance + ?, note = ?, changed = now() WHERE id = ?");
                PreparedStatement entry = connection.prepareStatement(
                        "INSERT INTO entries (account, amount, raw, note) VALUES (?, ?, ?, ?)")) {
            connection.setAutoCommit(false);
            while (!stopped) {
                int from = 1 + random.nextInt(ACCOUNTS - 1);
                int amount = random.nextInt(100);
                // Lock the accounts in ascending order to avoid deadlocks.
                for (int account : new int[] {from, from + 1 + random.nextInt(ACCOUNTS - from)}) {
                    int signed = account == from ? -amount : amount;
                    String note = random.nextInt(5) == 0
                            ? null
                            : "ü '\"\\ "
                                    + Integer.toString(random.nextInt(), 36).repeat(1 + random.nextInt(20));
                    byte[] raw = new byte[random.nextInt(40)];
                    random.nextBytes(raw);
                    bind(change, signed, note, account);
                    bind(
                            entry,
                            account,
                            new BigDecimal(signed).movePointLeft(2),
                            random.nextInt(5) == 0 ? null : raw,
                            note);
                    LockSupport.parkNanos(random.nextLong(Duration.ofMillis(random.nextInt(20) == 0 ? 300 : 10)
                            .toNanos()));
                }
                if (random.nextInt(10) == 0) {
                    connection.rollback();
                } else {
                    connection.commit();
                }
            }
            connection.rollback();
        } catch (SQLException e) {
            failures.add(e);
        }
    }

    private static void bind(PreparedStatement statement, Object... values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        statement.executeUpdate();
    }

    private static void create(Millrace millrace, String source, String target) throws Exception {
        millrace.awaitPlugin("jdbc");
        millrace.sendFile("POST", "/plugins?filename=driver.jar", driver(target));
        String json = "\"value.converter\": \"org.apache.kafka.connect.json.JsonConverter\","
                + " \"value.converter.schemas.enable\": \"true\", \"key.converter\":"
                + " \"org.apache.kafka.connect.json.JsonConverter\"";
        for (String[] table : new String[][] {
            {"accounts", "timestamp", "upsert", "record_key"}, {"entries", "incrementing", "insert", "none"}
        }) {
            millrace.send("POST", "/connectors", """
                {"name": "from-%1$s", "config": {"connector.class": "io.millrace.jdbc.JdbcSourceConnector", "connection.url": "%2$s", "connection.user": "postgres",
                 "table.whitelist": "%1$s", "mode": "%3$s", "timestamp.column.name": "changed", "topic.prefix": "ledger-", "poll.interval.ms": "50", %4$s}}\
                """.formatted(table[0], source, table[1], json));
            millrace.send("POST", "/connectors", """
                {"name": "to-%1$s", "config": {"connector.class": "io.millrace.jdbc.JdbcSinkConnector", "connection.url": "%2$s", "topics": "ledger-%1$s",
                 "table.name.format": "%1$s", "insert.mode": "%3$s", "pk.mode": "%4$s", "auto.create": "true", "retry.backoff.ms": "200",
                 "consumer.override.auto.offset.reset": "earliest", %5$s}}\
                """.formatted(table[0], target, table[2], table[3], json));
        }
    }

    /** Returns the driver jar that the test itself uses to read the copy. */
    static Path driver(String target) throws SQLException, URISyntaxException {
        return Path.of(DriverManager.getDriver(target)
                .getClass()
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
    }

    private static int count(Connection connection) {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM entries")) {
            row.next();
            return row.getInt(1);
        } catch (SQLException _) {
            // The sink has not created the table yet.
            return 0;
        }
    }

    /** Strips trailing zeros from numbers, because not every database keeps them. */
    private static List<String> rows(Connection connection, String sql) {
        List<String> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            while (row.next()) {
                List<String> values = new ArrayList<>();
                for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                    values.add(
                            switch (row.getMetaData().getColumnLabel(i)) {
                                case "amount" ->
                                    new BigDecimal(row.getString(i))
                                            .stripTrailingZeros()
                                            .toPlainString();
                                case "raw" ->
                                    row.getBytes(i) == null
                                            ? null
                                            : HexFormat.of().formatHex(row.getBytes(i));
                                default -> row.getString(i);
                            });
                }
                rows.add(String.join("|", values.stream().map(String::valueOf).toList()));
            }
            return rows;
        } catch (SQLException e) {
            return List.of(e.getMessage());
        }
    }

    private static Connection connect(EmbeddedPostgres postgres) throws SQLException {
        return DriverManager.getConnection(postgres.url(), "postgres", "");
    }

    private static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
