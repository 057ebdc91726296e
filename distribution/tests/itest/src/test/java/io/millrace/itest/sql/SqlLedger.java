package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.SqlConnection;
import java.net.URI;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Random transactions and DDL in PostgreSQL, and readers that watch views and a sink meanwhile. Each transaction
 * increments a counter that is part of every result, so each result names the commit that it must equal. Each
 * replacement of a view adds a thousand to its counts, so each result also names its version.
 */
final class SqlLedger implements AutoCloseable {

    private static final String TOTALS =
            "SELECT b.region, count(*) AS accounts, sum(a.balance) AS total FROM ledger.accounts a JOIN ledger.branches b ON b.id = a.branch GROUP BY 1";
    private static final String STAMPED = "SELECT n, region, accounts, total::bigint AS total FROM ledger.clock, ";
    private static final List<String> TYPES = List.of("bigint", "numeric(20, 0)", "numeric(24, 2)");

    private final SqlShop shop;
    private final int port;
    /** PostgreSQL's rows after each commit. */
    private final Map<Long, List<String>> expected = new ConcurrentHashMap<>();

    private final List<Reader> readers = new ArrayList<>();
    private volatile boolean closed;
    private String table = "accounts";
    private String balance = "balance";
    private int widenings;
    private long commits;
    private int swaps;

    private interface Reading {
        void run(Reader reader) throws SQLException;
    }

    /** Reads until the ledger is closed, and connects again after a kill. */
    private final class Reader {
        final String name;
        final CompletableFuture<Void> done;
        final Set<Long> seen = ConcurrentHashMap.newKeySet();
        volatile long last = -1;
        volatile int lastVersion;

        Reader(String name, Reading reading) {
            this.name = name;
            done = CompletableFuture.runAsync(
                    () -> {
                        while (!closed) {
                            try {
                                reading.run(this);
                            } catch (SQLException e) {
                                // A snapshot expires (40001) if a restart takes more than a minute.
                                assertThat(closed || e.getSQLState().matches("(08|57|58|55).*|40001"))
                                        .as("%s: %s", name, e)
                                        .isTrue();
                                Pause.betweenStatusRequests();
                            }
                        }
                    },
                    Thread::startVirtualThread);
        }

        void check(List<String> rows) {
            long commit = rows.isEmpty() ? -1 : Long.parseLong(rows.getFirst().split("\\|", -1)[0]);
            int version = rows.isEmpty()
                    ? lastVersion
                    : Integer.parseInt(rows.getFirst().split("\\|", -1)[2]) / 1000;
            assertThat(rows)
                    .as("%s at commit %d", name, commit)
                    .isEqualTo(expected.getOrDefault(commit, List.of()).stream()
                            .map(row -> inVersion(row, version))
                            .toList());
            assertThat(version).as("the versions of %s", name).isGreaterThanOrEqualTo(lastVersion);
            lastVersion = version;
            assertThat(commit).as("the order of %s", name).isGreaterThanOrEqualTo(last);
            seen.add(commit);
            last = commit;
        }
    }

    SqlLedger(SqlShop shop, SqlConnection sql, int port, int partitions) throws SQLException {
        this.shop = shop;
        this.port = port;
        shop.source.run("""
            CREATE TABLE clock (id int PRIMARY KEY, n bigint NOT NULL); INSERT INTO clock VALUES (1, 0);
            CREATE TABLE branches (id int PRIMARY KEY, region text NOT NULL);
            CREATE TABLE accounts (id int PRIMARY KEY, branch int, balance int);
            INSERT INTO branches SELECT i, 'r' || i % 4 FROM generate_series(0, 9) i;
            INSERT INTO accounts SELECT i, i % 10, 1000 FROM generate_series(0, 499) i\
            """);
        remember();
        String with = " WITH (partitions = " + partitions + ") AS ";
        sql.run("CREATE SOURCE ledger FROM '" + shop.url("shop")
                + "' WITH (tables = 'clock, branches, accounts', history = '1 second')");
        sql.run("CREATE MATERIALIZED VIEW totals" + with + TOTALS);
        sql.run("CREATE MATERIALIZED VIEW stamped" + with + STAMPED + "totals");
        sql.run("CREATE SINK statement FROM stamped INTO '" + shop.url("reports") + "'");
        int postgres = URI.create(shop.url("")).getPort();
        readers.add(new Reader("a view", reader -> poll(reader, port, "millrace?user=test", "TABLE stamped")));
        readers.add(new Reader("a join", reader -> poll(reader, port, "millrace?user=test", STAMPED + "totals")));
        readers.add(new Reader(
                "a sink",
                reader -> poll(
                        reader, postgres, "reports?user=postgres", "SELECT n, region, accounts, total FROM stamped")));
        readers.add(new Reader("a subscription", reader -> subscribe(reader, port)));
    }

    private static String inVersion(String row, int version) {
        String[] values = row.split("\\|", -1);
        values[2] = Integer.toString(Integer.parseInt(values[2]) + 1000 * version);
        return String.join("|", values);
    }

    private void poll(Reader reader, int port, String database, String query) throws SQLException {
        try (SqlConnection sql = SqlConnection.to(port, database)) {
            while (!closed) {
                reader.check(sql.run(query));
                Pause.aMoment();
            }
        }
    }

    private void subscribe(Reader reader, int port) throws SQLException {
        try (SqlConnection sql = SqlConnection.to(port, "millrace?user=test");
                Statement statement = sql.jdbc().createStatement()) {
            sql.jdbc().setAutoCommit(false);
            statement.setFetchSize(1);
            ResultSet changes = statement.executeQuery("SUBSCRIBE stamped WITH (progress = true)");
            List<String> rows = new ArrayList<>();
            while (!closed && changes.next()) {
                String row = String.join(
                        "|", changes.getString(2), changes.getString(3), changes.getString(4), changes.getString(5));
                switch (changes.getString(1)) {
                    case "+" -> rows.add(row);
                    case "-" -> assertThat(rows.remove(row)).isTrue();
                    default -> reader.check(rows.stream().sorted().toList());
                }
            }
        }
    }

    private String inPostgres(String sql) {
        return sql.replace("ledger.accounts", table).replace("balance", balance).replace("ledger.", "");
    }

    private void remember() throws SQLException {
        expected.put(commits, shop.source.run(inPostgres(STAMPED + "(" + TOTALS + ") t")));
    }

    /** Commits transactions, of which one changes the schema. */
    void run(Random random, int transactions) throws SQLException {
        run(random, transactions, random.nextInt(transactions));
    }

    /** Commits transactions that leave the schema alone. */
    void transact(Random random, int transactions) throws SQLException {
        run(random, transactions, -1);
    }

    /** Starts to replace the view that all readers depend on. */
    void beginSwap(SqlConnection sql) throws SQLException {
        if (swaps++ == 0) {
            String both =
                    "SELECT n, region, s.accounts, s.total + t.accounts - s.accounts FROM stamped s FULL JOIN totals t USING (region)";
            readers.add(
                    new Reader("a view and its dependent", reader -> poll(reader, port, "millrace?user=test", both)));
        }
        sql.run("FLUSH");
        sql.run("CREATE OR REPLACE MATERIALIZED VIEW totals WITH (wait = false) AS "
                + TOTALS.replace("count(*)", "count(*) + " + 1000 * swaps)
                        .replace("ledger.accounts", "ledger." + table)
                        .replace("balance", balance));
    }

    /** Commits transactions until the new version has taken over, and is about to write or has written. */
    void transactUntilSwitch(SqlConnection sql, Random random) throws SQLException {
        while (!sql.run("SHOW CREATE MATERIALIZED VIEW totals").getFirst().contains("+ " + 1000 * swaps)) {
            assertThat(sql.run("SHOW MATERIALIZED VIEWS")).noneMatch(row -> row.contains("replacement failed"));
            transact(random, 1);
        }
    }

    private void run(Random random, int transactions, int migration) throws SQLException {
        for (int i = 0; i < transactions; i++) {
            shop.source.run("BEGIN; UPDATE clock SET n = " + ++commits);
            change(random);
            while (i == migration && migrate(random)) {
                change(random);
            }
            change(random);
            remember();
            shop.source.run("COMMIT");
            Pause.aMoment();
        }
    }

    private void change(Random random) throws SQLException {
        int id = random.nextInt(600);
        shop.source.run(inPostgres(
                switch (random.nextInt(12)) {
                    case 0 -> "UPDATE branches SET region = 'r" + id % 5 + "' WHERE id = " + random.nextInt(10);
                    case 1 -> "DELETE FROM ledger.accounts WHERE id BETWEEN " + (id + 1) + " AND " + (id + 9);
                    case 2 ->
                        (id < 60 ? "TRUNCATE ledger.accounts; " : "")
                                + "INSERT INTO ledger.accounts SELECT i, i % 10, 7 FROM generate_series(0, " + id
                                + ") i ON CONFLICT DO NOTHING";
                    case 3 -> "UPDATE ledger.accounts SET balance = balance + id % 7 - 3";
                    case 4 -> "UPDATE ledger.accounts SET branch = (branch + 1) % 10 WHERE id % 50 = " + id % 50;
                    default ->
                        "UPDATE ledger.accounts SET balance = balance + " + (widenings > 0 ? "3000000000" : "13")
                                + " WHERE id = " + id;
                }));
    }

    /** Returns whether another change of the schema follows. */
    private boolean migrate(Random random) throws SQLException {
        String alter = "ALTER TABLE " + table + " ";
        String name = "x" + commits + "_" + random.nextInt(1_000_000);
        switch (random.nextInt(8)) {
            case 0, 1 -> {
                shop.source.run(alter + "RENAME " + balance + " TO " + name);
                balance = name;
            }
            case 2 -> {
                shop.source.run(alter + "RENAME TO " + name);
                table = name;
            }
            case 3 ->
                shop.source.run(
                        alter + "ALTER " + balance + " TYPE " + TYPES.get(Math.min(widenings++, TYPES.size() - 1)));
            case 4 -> shop.source.run(alter + "ALTER branch TYPE int USING (branch + 3) % 10");
            case 5 -> shop.source.run(alter + "ADD IF NOT EXISTS extra text DEFAULT 'e'");
            case 6 -> shop.source.run(alter + "DROP IF EXISTS extra");
            default -> shop.source.run(alter + "ADD " + name + " int");
        }
        return random.nextInt(4) == 0;
    }

    /** Waits until all readers have seen the last commit, and returns how many states they have compared. */
    int awaitReaders(Millrace node) {
        for (Reader reader : readers) {
            node.await(
                    reader.name + " at commit " + commits,
                    SqlConnection.LIMIT,
                    () -> (reader.last == commits && reader.lastVersion == swaps) || reader.done.isDone());
            reader.done.getNow(null);
        }
        return readers.stream().mapToInt(reader -> reader.seen.size()).sum();
    }

    void drop(SqlConnection sql) throws SQLException {
        close();
        sql.run("DROP SOURCE ledger CASCADE");
        readers.forEach(reader -> reader.done.join());
        shop.source.run("DROP TABLE clock, branches, " + table);
        shop.reports.run("DROP TABLE stamped");
    }

    @Override
    public void close() {
        closed = true;
    }
}
