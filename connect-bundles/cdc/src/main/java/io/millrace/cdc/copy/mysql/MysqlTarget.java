package io.millrace.cdc.copy.mysql;

import io.millrace.cdc.copy.database.Counter;
import io.millrace.cdc.copy.database.RowSink;
import io.millrace.cdc.copy.database.Sql;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.CopyText;
import io.millrace.cdc.copy.plan.Digest;
import io.millrace.cdc.copy.plan.Engine;
import io.millrace.cdc.copy.plan.TableName;
import io.millrace.cdc.copy.plan.TargetTable;
import io.millrace.cdc.copy.plan.TargetTable.Phase;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * MariaDB or MySQL as a target. DDL is not transactional, so each snapshot recreates its table, which readers see as
 * empty until the snapshot ends.
 */
final class MysqlTarget implements Target {

    private static final int STATEMENT_CHARS = 256 * 1024;
    private static final int KEYS_PER_DELETE = 200;
    /** Value errors that have no specific SQLSTATE: incorrect string, failed check, invalid JSON, invalid character. */
    private static final Set<Integer> VALUE_ERRORS = Set.of(1366, 3819, 3140, 1300);

    private final Sql sql;
    private final Engine engine;
    private final long maxStatementBytes;
    private final String tableOptions;
    private final boolean ignoresCase;
    private long lockWaitSeconds;

    MysqlTarget(Sql sql) throws SQLException {
        this.sql = sql;
        this.engine = MysqlDatabase.engine(sql);
        this.maxStatementBytes = Long.parseLong(sql.text("SELECT @@max_allowed_packet")) - 1024;
        this.ignoresCase = !sql.text("SELECT @@lower_case_table_names").equals("0");
        // A binary collation: strings that differ in the source must also differ in the target.
        this.tableOptions = " ENGINE=InnoDB DEFAULT COLLATE="
                + (engine == Engine.MARIADB ? "utf8mb4_nopad_bin" : "utf8mb4_0900_bin");
        sql.execute("SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED");
        sql.connection().setAutoCommit(false);
    }

    @Override
    public Engine engine() {
        return engine;
    }

    @Override
    public Sql sql() {
        return sql;
    }

    @Override
    public String identity() throws SQLException {
        return MysqlDatabase.identity(sql, engine);
    }

    @Override
    public TableName stateTable(String name) {
        return new TableName("", "millrace_copy_" + name);
    }

    @Override
    public void createStateTable(TableName name, String columns) throws SQLException {
        sql.execute("CREATE TABLE IF NOT EXISTS " + engine.quote(name) + " (" + columns + ")" + tableOptions);
    }

    @Override
    public void dryRunStateTables() throws SQLException {
        rehearse("(id int PRIMARY KEY)");
    }

    private void rehearse(String columns) throws SQLException {
        sql.execute("CREATE TEMPORARY TABLE millrace_copy_rehearsal " + columns + tableOptions);
        sql.execute("DROP TEMPORARY TABLE millrace_copy_rehearsal");
    }

    @Override
    public boolean exists(TableName table) throws SQLException {
        return sql.text(
                        "SELECT 1 FROM information_schema.tables WHERE table_schema = database() AND table_name = ?",
                        table.name())
                != null;
    }

    @Override
    public List<String> dryRun(TargetTable table) throws SQLException {
        rehearse(columns(table));
        return List.of();
    }

    private String columns(TargetTable table) {
        return table.columns().stream()
                .map(column -> engine.quote(column.name()) + " " + column.type() + column.options())
                .collect(Collectors.joining(", ", "(", ")"));
    }

    @Override
    public void limitLockWaits(Duration timeout) throws SQLException {
        lockWaitSeconds = timeout.toSeconds();
        sql.execute("SET lock_wait_timeout = " + lockWaitSeconds);
    }

    @Override
    public void reserve(TableName table) throws SQLException {
        if (!"1"
                .equals(sql.text(
                        "SELECT GET_LOCK(?, ?)",
                        "millrace_copy_" + Digest.of(sql.text("SELECT database()") + "." + canonical(table)),
                        lockWaitSeconds))) {
            throw new SQLException(
                    "another connection of a copy still works on the table; see SHOW PROCESSLIST", "40001");
        }
    }

    @Override
    public TableName canonical(TableName table) {
        return ignoresCase ? new TableName("", table.name().toLowerCase(Locale.ROOT)) : table;
    }

    @Override
    public void prepare(TargetTable table) {
        // MariaDB and MySQL tables have no dependencies.
    }

    @Override
    public List<String> reset(TargetTable previous, TargetTable next) throws SQLException {
        drop(next.name());
        sql.execute("CREATE TABLE " + engine.quote(next.name()) + " " + columns(next) + tableOptions);
        // InnoDB stores rows in the key's order, so adding it later would rewrite the table.
        return runAll(Stream.of(Phase.KEY, Phase.BEFORE_ROWS)
                .flatMap(phase -> next.steps().stream().filter(step -> step.phase() == phase))
                .toList());
    }

    @Override
    public List<String> complete(TargetTable table) throws SQLException {
        // AUTO_INCREMENT needs its index, so it must run last although it comes first in the steps.
        return runAll(table.steps().stream()
                .filter(step -> step.phase() == Phase.AFTER_ROWS)
                .sorted(Comparator.comparing(step -> step.sql().endsWith("AUTO_INCREMENT")))
                .toList());
    }

    @Override
    public void run(String statement) throws SQLException {
        sql.execute(statement);
    }

    @Override
    public void attach(TargetTable table, List<TableName> parents) {
        // Only tables for PostgreSQL have parents.
    }

    @Override
    public TableName archive(TableName table, List<String> columns) throws SQLException {
        TableName archive;
        int number = 1;
        do {
            archive = new TableName("", engine.shorten("millrace_dropped_" + table.name() + "_" + number++));
        } while (exists(archive));
        sql.execute("CREATE TABLE " + engine.quote(archive) + " AS SELECT "
                + (columns.isEmpty() ? "*" : engine.quote(columns)) + " FROM " + engine.quote(table));
        return archive;
    }

    @Override
    public void drop(TableName table) throws SQLException {
        sql.execute("DROP TABLE IF EXISTS " + engine.quote(table));
    }

    @Override
    public void insert(TargetTable table, List<byte[]> lines) throws SQLException {
        List<TargetTable.Column> columns = table.writtenColumns();
        List<ValueKind> kinds =
                columns.stream().map(column -> ValueKind.of(column.baseType())).toList();
        String start = "INSERT INTO " + engine.quote(table.name()) + " ("
                + engine.quote(columns.stream().map(TargetTable.Column::name).toList()) + ") VALUES ";
        StringBuilder rows = new StringBuilder();
        for (byte[] line : lines) {
            String row = tuple(kinds, Arrays.asList(CopyText.decode(line)));
            if (!rows.isEmpty() && rows.length() + row.length() > STATEMENT_CHARS) {
                write(start + rows);
                rows.setLength(0);
            }
            rows.append(rows.isEmpty() ? "" : ",").append(row);
        }
        write(start + rows);
    }

    private int write(String statement) throws SQLException {
        if (statement.length() > maxStatementBytes / 3
                && statement.getBytes(StandardCharsets.UTF_8).length > maxStatementBytes) {
            throw new SQLException(
                    "the row is larger than the target's max_allowed_packet; raise that setting and run verify"
                            + " --repair",
                    "22001");
        }
        try (Statement plain = sql.connection().createStatement()) {
            plain.setEscapeProcessing(false);
            return plain.executeUpdate(statement);
        } catch (SQLException e) {
            throw VALUE_ERRORS.contains(e.getErrorCode()) ? new SQLException(e.getMessage(), "22000", e) : e;
        }
    }

    private static String tuple(List<ValueKind> kinds, List<String> values) {
        StringJoiner tuple = new StringJoiner(",", "(", ")");
        for (int i = 0; i < kinds.size(); i++) {
            tuple.add(kinds.get(i).literal(values.get(i)));
        }
        return tuple.toString();
    }

    @Override
    public int delete(TargetTable table, Collection<List<String>> keys) throws SQLException {
        List<TargetTable.Column> columns = table.keyColumns();
        List<String> conditions =
                keys.stream().map(key -> condition(table, columns, key)).toList();
        int size = table.key().isEmpty() ? 1 : KEYS_PER_DELETE;
        int deleted = 0;
        for (int from = 0; from < conditions.size(); from += size) {
            deleted += write("DELETE FROM " + engine.quote(table.name()) + " WHERE "
                    + String.join(" OR ", conditions.subList(from, Math.min(from + size, conditions.size())))
                    + (table.key().isEmpty() ? " LIMIT 1" : ""));
        }
        return deleted;
    }

    private String condition(TargetTable table, List<TargetTable.Column> columns, List<String> key) {
        StringJoiner condition = new StringJoiner(" AND ", "(", ")");
        for (int i = 0; i < columns.size(); i++) {
            TargetTable.Column column = columns.get(i);
            ValueKind kind = ValueKind.of(column.baseType());
            String name = engine.quote(column.name());
            // Without a key, rows that are equal under the collation must be distinguished.
            boolean exact = table.key().isEmpty() && (kind == ValueKind.TEXT || kind == ValueKind.BINARY);
            condition.add(
                    exact
                            ? "CAST(" + kind.select(name, column.type()) + " AS BINARY) <=> CAST("
                                    + kind.literal(key.get(i)) + " AS BINARY)"
                            : name + " <=> " + kind.literal(key.get(i)));
        }
        return condition.toString();
    }

    @Override
    public boolean canUpdate(TargetTable table) {
        return false;
    }

    @Override
    public int update(TargetTable table, BitSet omitted, List<String[]> rows) {
        throw new UnsupportedOperationException("rows are deleted and inserted instead");
    }

    @Override
    public String[] find(TargetTable table, List<String> key) throws SQLException {
        List<String[]> rows = new ArrayList<>();
        scanOf(table)
                .run(
                        sql,
                        table.name(),
                        " WHERE " + condition(table, table.keyColumns(), key),
                        line -> rows.add(CopyText.decode(line)));
        return rows.isEmpty() ? null : rows.getFirst();
    }

    @Override
    public void truncate(TargetTable table) throws SQLException {
        // TRUNCATE would commit the transaction.
        write("DELETE FROM " + engine.quote(table.name()));
    }

    @Override
    public void beginSnapshot() throws SQLException {
        commit();
        sql.execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
        sql.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT");
    }

    @Override
    public void scan(TargetTable table, RowSink rows) throws SQLException {
        scanOf(table).run(sql, table.name(), "", rows);
    }

    private static TableScan scanOf(TargetTable table) {
        TableScan scan = new TableScan();
        table.writtenColumns().forEach(column -> scan.add(column.name(), column.type(), column.baseType()));
        return scan;
    }

    @Override
    public void setCounter(Counter counter, TargetTable owner) throws SQLException {
        if (owner != null && counter.value() > 0) {
            sql.execute("ALTER TABLE " + engine.quote(owner.name()) + " AUTO_INCREMENT = "
                    + Long.toUnsignedString(counter.value() + (counter.used() ? 1 : 0)));
        }
    }
}
