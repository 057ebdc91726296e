package io.millrace.itest.capture;

import io.millrace.itest.support.Pause;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An application that inserts, updates, re-keys and deletes rows of one MariaDB table in concurrent transactions. It
 * reconnects when the server restarts.
 */
final class Payments implements AutoCloseable {

    private static final int WRITERS = 3;
    /** Enough keys that most rows are not touched again; a later change would hide a lost one. */
    private static final int KEYS = 20_000;

    private final String url;
    private final List<Thread> writers = new ArrayList<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final List<String> numericColumns = new CopyOnWriteArrayList<>(List.of("amount"));
    private volatile boolean stopped;

    private Payments(String url) {
        this.url = url;
    }

    static Payments start(String url, long seed) throws SQLException {
        Payments payments = new Payments(url);
        payments.executeDdl(
                "CREATE TABLE payments (id int PRIMARY KEY, amount decimal(12, 2) NOT NULL, due date, note text, raw"
                        + " blob)");
        for (int i = 0; i < WRITERS; i++) {
            Random random = new Random(seed * 31 + i);
            payments.writers.add(Thread.ofPlatform().name("payments " + i).start(() -> payments.write(random)));
        }
        return payments;
    }

    void addColumn() throws SQLException {
        String name = "fee" + numericColumns.size();
        executeDdl("ALTER TABLE payments ADD COLUMN " + name + " bigint AFTER id");
        numericColumns.add(name);
    }

    private void executeDdl(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private void write(Random random) {
        while (!stopped) {
            try (Connection connection = DriverManager.getConnection(url);
                    Statement statement = connection.createStatement()) {
                while (!stopped) {
                    statement.execute("BEGIN");
                    for (int i = random.nextInt(5); i >= 0; i--) {
                        statement.execute(change(random));
                        Pause.ofWriter(random.nextInt(60_000_000));
                    }
                    statement.execute(random.nextInt(10) == 0 ? "ROLLBACK" : "COMMIT");
                }
            } catch (SQLException e) {
                // Expected errors: the server is down, a duplicate key, or a deadlock.
                if (!String.valueOf(e.getSQLState()).matches("08...|23000|40001")) {
                    failures.add(e.getSQLState() + " " + e.getMessage());
                }
                Pause.aMoment();
            }
        }
    }

    private String change(Random random) {
        String some = " WHERE id >= " + random.nextInt(KEYS) + " ORDER BY id LIMIT ";
        return switch (random.nextInt(7)) {
            case 0 -> "DELETE FROM payments" + some + 1;
            case 1 -> "UPDATE payments SET id = " + random.nextInt(KEYS) + some + 1;
            case 2 ->
                "UPDATE payments SET " + LedgerValues.pick(random, numericColumns) + " = " + random.nextInt() + some
                        + 3;
            case 3 -> "UPDATE payments SET due = NULL, raw = x'" + digits(random) + "'" + some + 1;
            default ->
                "INSERT INTO payments (id, amount, due, note, raw) VALUES (%d, %d / 100, '2026-01-01' + INTERVAL %d DAY, 'ü€😀''%s', x'%s')"
                        .formatted(
                                random.nextInt(KEYS),
                                random.nextInt(),
                                random.nextInt(999),
                                digits(random),
                                digits(random));
        };
    }

    /** Returns random hex digits, occasionally enough for PostgreSQL to move the value to TOAST storage. */
    private static String digits(Random random) {
        byte[] bytes = new byte[random.nextInt(10) == 0 ? 5_000 : random.nextInt(20)];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns the table's rows in a form that is the same for all databases, or none if it cannot be read. */
    static Set<String> rows(String url) {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT * FROM payments")) {
            Set<String> rows = new HashSet<>();
            while (row.next()) {
                Map<String, Object> values = new TreeMap<>();
                for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
                    if (row.getObject(i) != null) {
                        values.put(row.getMetaData().getColumnLabel(i), value(row, i));
                    }
                }
                rows.add(values.toString());
            }
            return rows;
        } catch (SQLException _) {
            return Set.of();
        }
    }

    private static Object value(ResultSet row, int column) throws SQLException {
        return switch (row.getMetaData().getColumnLabel(column)) {
            case "amount" -> new BigDecimal(row.getString(column)).stripTrailingZeros();
            case "raw" -> Arrays.hashCode(row.getBytes(column));
            case "note" -> row.getString(column).hashCode();
            default -> row.getString(column);
        };
    }

    /** Stops the writers and returns the unexpected errors. */
    List<String> stop() throws InterruptedException {
        close();
        for (Thread writer : writers) {
            writer.join();
        }
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        stopped = true;
    }
}
