package io.millrace.cdc.copy.mysql;

import io.millrace.cdc.copy.database.ColumnStatements;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.database.TargetRows;
import io.millrace.cdc.copy.plan.ColumnChange;
import io.millrace.cdc.copy.plan.MysqlDialects;
import io.millrace.cdc.copy.plan.TargetTable;
import io.millrace.cdc.copy.plan.TargetTable.Phase;
import io.millrace.database.sql.Digest;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * MariaDB or MySQL as a target. DDL is not transactional, so each snapshot recreates its table, which readers see as
 * empty until the snapshot ends.
 */
final class MysqlTarget implements Target {

    /** A foreign key that refers to a new table lacks its column, type or index there. */
    private static final Set<Integer> FOREIGN_KEY_ERRORS = Set.of(1005, 1215, 1822, 3734, 3780, 6125);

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
        this.tableOptions = " ENGINE=InnoDB DEFAULT COLLATE=" + MysqlDialects.binaryCollation(engine);
        // Tables are loaded in any order, and the source has already checked and cascaded each change.
        sql.execute("SET foreign_key_checks = 0");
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
        createAndDrop("(id int PRIMARY KEY)");
    }

    private void createAndDrop(String columns) throws SQLException {
        sql.execute("CREATE TEMPORARY TABLE millrace_copy_dry_run " + columns + tableOptions);
        sql.execute("DROP TEMPORARY TABLE millrace_copy_dry_run");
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
        createAndDrop(columns(table, ""));
        return List.of();
    }

    private String columns(TargetTable table, String more) {
        return table.columns().stream()
                .map(column -> engine.quote(column.name()) + " " + column.type() + column.options())
                .collect(Collectors.joining(", ", "(", more + ")"));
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
    public void prepare(TargetTable table) throws SQLException {
        // If one is refused, so is the default that needs it, which is reported.
        runAll(table.dependencies().stream()
                .map(sequence -> new TargetTable.Step(sequence.name(), Phase.BEFORE_ROWS, sequence.create(), null))
                .toList());
    }

    @Override
    public boolean isPrepared(TargetTable table) throws SQLException {
        PreparedTables prepared = new PreparedTables(this);
        return prepared.fits(table) && prepared.isEmpty(table.name());
    }

    @Override
    public void adopt(TableName table) throws SQLException {
        new PreparedTables(this).add(table);
    }

    @Override
    public void release(String copyId, List<TableName> tables) throws SQLException {
        limitLockWaits(Duration.ofSeconds(10));
        new SuspendedObjects(this)
                .restore(SuspendedObjects.owners(this, copyId, tables), new DroppedObjects(this, copyId).labels());
        PreparedTables prepared = new PreparedTables(this);
        for (TableName table : tables) {
            prepared.remove(table);
        }
    }

    @Override
    public List<String> reset(TargetTable previous, TargetTable next) throws SQLException {
        List<String> warnings = new ArrayList<>();
        PreparedTables prepared = new PreparedTables(this);
        if (prepared.contains(next.name())) {
            if (prepared.fits(next)
                    && (previous == null
                            || (previous.columns().equals(next.columns())
                                    && previous.steps().equals(next.steps())))) {
                prepared.reset(next.name());
                return warnings;
            }
            prepared.remove(next.name());
            warnings.add("the prepared table was replaced, because it no longer fits the source's");
        }
        sql.execute("DROP TABLE IF EXISTS " + engine.quote(next.name()));
        // Foreign keys that refer to the table need its key from the start.
        Optional<TargetTable.Step> key = steps(next, Phase.KEY).findFirst();
        String create = "CREATE TABLE " + engine.quote(next.name()) + " "
                + columns(
                        next,
                        key.map(step -> ", " + clause(next.name(), step).substring("ADD ".length()))
                                .orElse("")) + tableOptions;
        try {
            sql.execute(create);
        } catch (SQLException e) {
            if (!FOREIGN_KEY_ERRORS.contains(e.getErrorCode())) {
                throw e;
            }
            warnings.addAll(dropReferencesTo(next.name()));
            sql.execute(create);
        }
        warnings.addAll(alter(
                next.name(),
                Stream.concat(steps(next, Phase.KEY).skip(1), steps(next, Phase.BEFORE_ROWS))
                        .toList()));
        return warnings;
    }

    /** The cutover adds those again that the source has. */
    private List<String> dropReferencesTo(TableName table) throws SQLException {
        return sql.list(
                "SELECT table_name, constraint_name FROM information_schema.referential_constraints"
                        + " WHERE constraint_schema = database() AND unique_constraint_schema = database()"
                        + " AND CAST(referenced_table_name AS BINARY) = ?",
                row -> {
                    run("ALTER TABLE " + engine.quote(row.getString(1)) + " DROP FOREIGN KEY "
                            + engine.quote(row.getString(2)));
                    return "the target's foreign key " + row.getString(2) + " of " + row.getString(1)
                            + " was dropped, so that this table could be created again";
                },
                canonical(table).name());
    }

    private static Stream<TargetTable.Step> steps(TargetTable table, Phase phase) {
        return table.steps().stream().filter(step -> step.phase() == phase);
    }

    private String clause(TableName table, TargetTable.Step step) {
        return step.sql().substring(("ALTER TABLE " + engine.quote(table) + " ").length());
    }

    @Override
    public List<String> complete(TargetTable table) throws SQLException {
        PreparedTables prepared = new PreparedTables(this);
        // AUTO_INCREMENT needs its index, so it must run last although it comes first in the steps.
        List<TargetTable.Step> steps = steps(table, Phase.AFTER_ROWS)
                .sorted(Comparator.comparing(step -> step.description().startsWith("default of ")))
                .toList();
        return alter(
                table.name(),
                prepared.contains(table.name())
                        ? prepared.missing(
                                table.name(),
                                Stream.concat(steps(table, Phase.KEY), steps.stream())
                                        .toList())
                        : steps);
    }

    /** Runs the steps as one statement if the server accepts that, so that it reads the table once. */
    private List<String> alter(TableName table, List<TargetTable.Step> steps) throws SQLException {
        String prefix = "ALTER TABLE " + engine.quote(table) + " ";
        // No comma may precede a partitioning clause.
        List<TargetTable.Step> together = steps.stream()
                .takeWhile(step -> !step.description().equals("partitioning"))
                .toList();
        if (together.size() < 2) {
            return runAll(steps);
        }
        try {
            run(together.stream().map(step -> clause(table, step)).collect(Collectors.joining(", ", prefix, "")));
        } catch (SQLException e) {
            if (Sql.isTransient(e)) {
                throw e;
            }
            return runAll(steps);
        }
        return runAll(steps.subList(together.size(), steps.size()));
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
    public ColumnStatements columnStatements(ColumnChange change, List<TargetTable.Step> undo) {
        return MysqlColumnChanges.of(change, undo);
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
        new PreparedTables(this).remove(table);
        new SuspendedObjects(this).forget(Set.of(canonical(table).name()));
    }

    @Override
    public TargetRows rows(TargetTable table) {
        return new MysqlRows(sql, engine, maxStatementBytes, table);
    }

    @Override
    public void beginSnapshot() throws SQLException {
        commit();
        sql.execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
        sql.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT");
    }
}
