package io.millrace.itest.capture;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * One seed's database, its writer threads, and its copy. A CDC connector and JDBC sources keep the copy up to date
 * through JDBC sinks.
 */
final class LedgerLane {

    private static final int WRITERS = 3;
    /** SQL states that concurrent writers must expect: a duplicate key, a deadlock, or a table that was altered. */
    private static final Set<String> EXPECTED_SQL_STATES =
            Set.of("23505", "23502", "40P01", "42703", "42P01", "42804", "55P03", "0A000");

    private final long seed;
    private final int port;
    private final LedgerTables tables = new LedgerTables();
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<String> changes = new ArrayList<>();
    private volatile boolean stopped;

    /** @param port the port of the server that has both databases */
    LedgerLane(long seed, int port) {
        this.seed = seed;
        this.port = port;
    }

    long seed() {
        return seed;
    }

    private String name() {
        return "ledger" + seed;
    }

    private Connection connect(String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/" + database + "?options=-c%20TimeZone=UTC", "postgres", "");
    }

    private static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    void create() throws SQLException {
        try (Connection server = connect("postgres")) {
            execute(server, "CREATE DATABASE " + name(), "CREATE DATABASE " + name() + "_copy");
        }
        String[] definitions = tables.create(new Random(seed)).toArray(String[]::new);
        try (Connection source = connect(name());
                Connection copy = connect(name() + "_copy")) {
            for (Connection database : List.of(source, copy)) {
                execute(database, definitions);
                execute(
                        database,
                        "CREATE TABLE accounts (id int PRIMARY KEY, balance bigint NOT NULL, note text, changed"
                                + " timestamptz NOT NULL DEFAULT now())",
                        "CREATE TABLE entries (id bigserial PRIMARY KEY, account int NOT NULL, amount numeric(12, 2)"
                                + " NOT NULL, raw bytea, note text)");
            }
            execute(
                    source,
                    "CREATE INDEX ON accounts (changed, id)",
                    "INSERT INTO accounts SELECT n, 1000 FROM generate_series(1, 20) n");
            // No primary key, so that an entry that is delivered twice shows up as a duplicate.
            execute(
                    copy,
                    "CREATE SCHEMA polled",
                    "CREATE TABLE polled.accounts (LIKE accounts INCLUDING ALL)",
                    "CREATE TABLE polled.entries (LIKE entries)");
        }
    }

    /** @param serverPort the port through which the connectors reach the server */
    void createConnectors(Millrace millrace, int serverPort) throws IOException, InterruptedException {
        boolean schemas = seed % 2 == 0;
        String json = """
            "key.converter": "org.apache.kafka.connect.json.JsonConverter", "key.converter.schemas.enable": "%1$s",
            "value.converter": "org.apache.kafka.connect.json.JsonConverter", "value.converter.schemas.enable": "%1$s\"\
            """.formatted(schemas);
        String source = "jdbc:postgresql://127.0.0.1:" + serverPort + "/" + name();
        millrace.send("POST", "/connectors", """
            {"name": "capture-%1$s", "config": {"connector.class": "io.millrace.cdc.CdcSourceConnector", "topic.prefix": "%1$s",
             "database.url": "postgresql://postgres@127.0.0.1:%2$d/%1$s", %3$s}}\
            """.formatted(name(), serverPort, json));
        millrace.send("POST", "/connectors", """
            {"name": "copy-%1$s", "config": {"connector.class": "io.millrace.jdbc.JdbcSinkConnector", "topics.regex": "%1$s\\\\.public\\\\..*",
             "connection.url": "%2$s_copy", "connection.user": "postgres", "insert.mode": "upsert", "pk.mode": "record_key", "delete.enabled": "true",
             "auto.create": "true", "auto.evolve": "true", "consumer.override.metadata.max.age.ms": "2000", %3$s}}\
            """.formatted(name(), source, json));
        for (String[] table : new String[][] {
            {"accounts", "timestamp", "upsert", "record_key"}, {"entries", "incrementing", "insert", "none"}
        }) {
            millrace.send("POST", "/connectors", """
                {"name": "%1$s-from-%2$s", "config": {"connector.class": "io.millrace.jdbc.JdbcSourceConnector", "connection.url": "%3$s", "connection.user": "postgres",
                 "table.whitelist": "%2$s", "mode": "%4$s", "timestamp.column.name": "changed", "topic.prefix": "%1$s-", "poll.interval.ms": "100", %5$s}}\
                """.formatted(name(), table[0], source, table[1], json));
            millrace.send("POST", "/connectors", """
                {"name": "%1$s-to-%2$s", "config": {"connector.class": "io.millrace.jdbc.JdbcSinkConnector", "connection.url": "%3$s_copy", "connection.user": "postgres",
                 "topics": "%1$s-%2$s", "table.name.format": "polled.%2$s", "insert.mode": "%4$s", "pk.mode": "%5$s", "auto.create": "true", %6$s}}\
                """.formatted(name(), table[0], source, table[2], table[3], json));
        }
    }

    void start(int schemaChanges) {
        for (int i = 0; i < WRITERS; i++) {
            Random random = new Random(seed * 31 + i);
            threads.add(Thread.ofPlatform()
                    .name("writer " + seed + "." + i)
                    .start(() -> repeat(connection -> transaction(connection, random))));
        }
        Random random = new Random(seed * 31 + WRITERS);
        threads.add(Thread.ofPlatform()
                .name("schema changes " + seed)
                .start(() -> repeat(connection -> {
                    if (changes.size() < schemaChanges) {
                        changes.add(tables.evolve(connection, random, 3 * seed + changes.size()));
                    }
                    LockSupport.parkNanos(
                            Duration.ofMillis(random.nextInt(1_500)).toNanos());
                })));
    }

    private interface Work {
        void run(Connection connection) throws SQLException;
    }

    private void repeat(Work work) {
        while (!stopped) {
            try (Connection connection = connect(name())) {
                while (!stopped) {
                    try {
                        work.run(connection);
                    } catch (SQLException e) {
                        String state = String.valueOf(e.getSQLState());
                        if (state.startsWith("08") || state.startsWith("57")) {
                            throw e;
                        }
                        if (!EXPECTED_SQL_STATES.contains(state)) {
                            failures.add(state + " " + e.getMessage());
                        }
                        if (!connection.getAutoCommit()) {
                            connection.rollback();
                        }
                    }
                }
            } catch (SQLException _) {
                // The server is down or has terminated the session.
                Pause.aMoment();
            }
        }
    }

    private void transaction(Connection connection, Random random) throws SQLException {
        connection.setAutoCommit(false);
        for (int i = random.nextInt(6); i >= 0; i--) {
            if (random.nextInt(3) == 0) {
                int account = 1 + random.nextInt(20);
                int amount = random.nextInt(200) - 100;
                execute(
                        connection,
                        "INSERT INTO entries (account, amount, raw, note) VALUES (" + account + ", " + amount
                                + " / 100.0, " + LedgerValues.value(random, "bytea") + ", "
                                + LedgerValues.value(random, "text") + ")",
                        "UPDATE accounts SET balance = balance + " + amount + ", changed = now() WHERE id = "
                                + account);
            } else {
                execute(connection, tables.change(random));
            }
            LockSupport.parkNanos(random.nextLong(
                    Duration.ofMillis(random.nextInt(20) == 0 ? 200 : 15).toNanos()));
        }
        if (random.nextInt(10) == 0) {
            connection.rollback();
        } else {
            connection.commit();
        }
    }

    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    void drop(Statement server) throws SQLException {
        server.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE database = '"
                + name() + "'");
        server.execute("DROP DATABASE " + name() + " WITH (FORCE)");
        server.execute("DROP DATABASE " + name() + "_copy WITH (FORCE)");
    }

    List<String> changes() {
        return changes;
    }

    /** Returns a readable description of the current differences, or an empty string if there are none. */
    String differences() {
        try (Connection source = connect(name());
                Connection copy = connect(name() + "_copy")) {
            List<String> differences = new ArrayList<>(failures);
            List<String> captured = new ArrayList<>(tables.names());
            captured.addAll(List.of("accounts", "entries"));
            for (String table : captured) {
                differences.add(DatabaseDifference.of(source, table, copy, "public." + table));
            }
            differences.add(DatabaseDifference.of(source, "accounts", copy, "polled.accounts"));
            differences.add(DatabaseDifference.of(source, "entries", copy, "polled.entries"));
            differences.removeIf(String::isEmpty);
            return String.join("\n", differences);
        } catch (SQLException e) {
            return e.getMessage();
        }
    }
}
