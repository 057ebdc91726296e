package io.millrace.cdc.copy.postgres;

import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.database.TargetRows;
import io.millrace.cdc.copy.plan.ColumnChange;
import io.millrace.cdc.copy.plan.Dependency;
import io.millrace.cdc.copy.plan.TargetTable;
import io.millrace.cdc.copy.plan.TargetTable.Phase;
import io.millrace.cdc.copy.plan.TargetTable.Step;
import io.millrace.cdc.copy.postgres.schema.Dependents;
import io.millrace.cdc.copy.postgres.schema.SuspendedObjects;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * PostgreSQL as a target. A table is altered in place and reloaded in one transaction, so it keeps its privileges and
 * readers never see half of it.
 */
final class PostgresTarget implements Target {

    private static final Engine ENGINE = Engine.POSTGRESQL;
    private static final String INSUFFICIENT_PRIVILEGE = "42501";
    private static final String ARCHIVE = "millrace_dropped";
    /** An arbitrary advisory lock: IF NOT EXISTS fails when two sessions create the same object at once. */
    private static final String SERIALIZE = "SELECT pg_advisory_xact_lock(7883950202137043813)";

    /** The descriptions of the steps whose objects a table has, and the endings of their undo statements. */
    private static final String PRESENT = """
        WITH t AS (SELECT to_regclass(?) AS oid)
        SELECT unnest(ARRAY[CASE WHEN attnotnull THEN 'NOT NULL of ' END, CASE WHEN atthasdef THEN 'default of ' END,
          CASE WHEN attidentity <> '' THEN 'identity of ' END]) || attname FROM pg_attribute JOIN t ON attrelid = t.oid
        UNION SELECT '"' || replace(name, '"', '""') || '"' FROM t, LATERAL (SELECT conname FROM pg_constraint WHERE conrelid = t.oid
          UNION SELECT relname FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE indrelid = t.oid) parts(name)
        """;

    private final Map<TableName, Long> written = new HashMap<>();
    private final Sql sql;
    private final PostgresDependencies dependencies;
    private final Dependents dependents;

    PostgresTarget(Sql sql) throws SQLException {
        this.sql = sql;
        this.dependencies = new PostgresDependencies(sql);
        this.dependents = new Dependents(this);
        try {
            // As in PostgreSQL's own replication: the rows already show the effects of triggers and foreign keys.
            sql.execute("SET session_replication_role = replica");
        } catch (SQLException e) {
            if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
        }
        // Operators of extension types, and unqualified names in the user's triggers, need the usual search path. Rows
        // are only ever looked up by key.
        sql.execute(
                "RESET search_path; SET enable_hashjoin = off; SET enable_mergejoin = off; SET enable_seqscan = off;"
                        + " SET work_mem = '32MB'");
        // A plan for a table that was small would be reused while it grows.
        sql.execute("SET plan_cache_mode = force_custom_plan");
        sql.connection().setAutoCommit(false);
    }

    @Override
    public Engine engine() {
        return ENGINE;
    }

    @Override
    public Sql sql() {
        return sql;
    }

    @Override
    public String identity() throws SQLException {
        return PostgresDatabase.identity(sql);
    }

    @Override
    public TableName stateTable(String name) {
        return new TableName("millrace_copy", name);
    }

    @Override
    public void createStateTable(TableName name, String columns) throws SQLException {
        sql.text(SERIALIZE);
        dependencies.create(List.of(Dependency.schema(name.schema())));
        sql.execute(
                "CREATE TABLE IF NOT EXISTS " + ENGINE.quote(name) + " (" + columns.replace("LONGTEXT", "text") + ")");
    }

    @Override
    public void dryRunStateTables() throws SQLException {
        try {
            createStateTable(stateTable("dry_run"), "id int");
        } finally {
            sql.connection().rollback();
        }
    }

    @Override
    public boolean exists(TableName table) throws SQLException {
        return sql.text("SELECT to_regclass(?)", ENGINE.quote(table)) != null;
    }

    @Override
    public boolean isPrepared(TargetTable table) throws SQLException {
        String name = ENGINE.quote(table.name());
        // A primary key of another name would make the plan's fail.
        String key =
                sql.text("SELECT conname FROM pg_constraint WHERE conrelid = to_regclass(?) AND contype = 'p'", name);
        return sql.text("""
            SELECT 1 FROM pg_class WHERE oid = to_regclass(?) AND relkind IN ('r', 'p') AND pg_has_role(relowner, 'USAGE')
              AND pg_get_partkeydef(oid) IS NOT DISTINCT FROM ?::text
            """, name, table.lineage().partitionKey()) != null
                && (key == null
                        || Stream.concat(table.steps().stream(), table.foreignKeys().stream())
                                .anyMatch(step -> step.sql().contains(ENGINE.quote(key) + " PRIMARY KEY")))
                && new PostgresColumns(this, table).match()
                && isEmpty(name);
    }

    private boolean isEmpty(String table) throws SQLException {
        return sql.text("SELECT 1 WHERE row_security_active(?)", table) == null
                ? sql.text("SELECT 1 FROM ONLY " + table + " LIMIT 1") == null
                : sql.text("SELECT pg_relation_size(?::regclass)", table).equals("0");
    }

    @Override
    public void release(String copyId, List<TableName> tables) throws SQLException {
        new SuspendedObjects(this, copyId).restore();
    }

    @Override
    public List<String> dryRun(TargetTable table) throws SQLException {
        Savepoint start = sql.connection().setSavepoint();
        try {
            dependencies.create(table.dependencies());
            if (exists(table.name())) {
                return List.of();
            }
            List<String> warnings = new ArrayList<>(reset(null, table));
            warnings.addAll(complete(table));
            return warnings;
        } finally {
            sql.connection().rollback(start);
            sql.connection().releaseSavepoint(start);
        }
    }

    @Override
    public void limitLockWaits(Duration timeout) throws SQLException {
        sql.execute("SET lock_timeout = " + timeout.toMillis());
        commit();
    }

    @Override
    public void awaitRowLocks() throws SQLException {
        sql.execute("SET LOCAL lock_timeout = 0");
    }

    @Override
    public void commitAsynchronously() throws SQLException {
        sql.execute("SET synchronous_commit = off");
        commit();
    }

    @Override
    public void reserve(TableName table) {
        // DDL is transactional, so checking the owner before the commit is enough.
    }

    @Override
    public void prepare(TargetTable table) throws SQLException {
        sql.text(SERIALIZE);
        dependencies.create(table.dependencies());
    }

    @Override
    public void changeColumns(List<ColumnChange> family) throws SQLException {
        PostgresColumnChanges.apply(sql, family);
    }

    @Override
    public void detach(TableName table, boolean alsoFromChildren) throws SQLException {
        if (sql.text("SELECT 1 FROM pg_inherits WHERE to_regclass(?) IN (inhrelid, inhparent)", ENGINE.quote(table))
                != null) {
            dependents.dropReferences(table);
        }
        for (String statement : sql.list("""
            SELECT CASE WHEN c.relispartition THEN format('ALTER TABLE %2$s DETACH PARTITION %1$s', inhrelid::regclass, inhparent::regclass)
              ELSE format('ALTER TABLE %s NO INHERIT %s', inhrelid::regclass, inhparent::regclass) END
            FROM pg_inherits JOIN pg_class c ON c.oid = inhrelid WHERE to_regclass(?) IN (inhrelid, CASE WHEN ? THEN inhparent END)\
            """, row -> row.getString(1), ENGINE.quote(table), alsoFromChildren)) {
            sql.execute(statement);
        }
    }

    @Override
    public void attach(TargetTable table, List<TableName> parents) throws SQLException {
        String child = ENGINE.quote(table.name());
        for (TableName parent : parents) {
            if (sql.text(
                            "SELECT 1 FROM pg_inherits WHERE inhrelid = to_regclass(?) AND inhparent = to_regclass(?)",
                            child,
                            ENGINE.quote(parent))
                    == null) {
                sql.execute(
                        table.lineage().bound() == null
                                ? "ALTER TABLE " + child + " INHERIT " + ENGINE.quote(parent)
                                : "ALTER TABLE " + ENGINE.quote(parent) + " ATTACH PARTITION " + child + " "
                                        + table.lineage().bound());
            }
        }
    }

    @Override
    public List<String> reset(TargetTable previous, TargetTable next) throws SQLException {
        String name = ENGINE.quote(next.name());
        String partitionKey = next.lineage().partitionKey();
        if (previous == null && !exists(next.name())) {
            sql.execute("CREATE TABLE " + name
                    + next.columns().stream()
                            .map(PostgresColumns::definition)
                            .collect(Collectors.joining(", ", " (", ")"))
                    + (partitionKey == null ? "" : " PARTITION BY " + partitionKey));
        } else if (previous != null) {
            clearWay(next.name(), List.of(), true);
            if (partitionKey == null) {
                rows(next).truncate();
            }
            undoAll(previous.steps());
            new PostgresColumns(this, next).alterFrom(previous);
        } else if (partitionKey == null) {
            dropUnvalidatedChecks(next);
        }
        return runMissing(next, step -> step.phase() == Phase.BEFORE_ROWS);
    }

    /** Old rows need not satisfy them, so a prepared table gets them back after its rows. */
    private void dropUnvalidatedChecks(TargetTable table) throws SQLException {
        List<Step> checks = table.steps().stream()
                .filter(step -> step.sql().endsWith(" NOT VALID"))
                .toList();
        if (!checks.isEmpty()) {
            detach(table.name(), true);
            undoAll(checks);
        }
    }

    @Override
    public void clearWay(TableName table, List<String> columns, boolean reload) throws SQLException {
        dependents.dropForChange(table, columns, reload);
    }

    @Override
    public List<String> undoAll(List<Step> steps) throws SQLException {
        for (Step step : steps) {
            if (step.phase() != Phase.BEFORE_ROWS) {
                dependents.dropForUndo(step);
            }
        }
        return Target.super.undoAll(steps);
    }

    @Override
    public List<String> complete(TargetTable table) throws SQLException {
        return runMissing(table, step -> step.phase() != Phase.BEFORE_ROWS);
    }

    /** Skips what a prepared table already has. */
    private List<String> runMissing(TargetTable table, Predicate<Step> due) throws SQLException {
        Set<String> present = new HashSet<>(sql.list(PRESENT, row -> row.getString(1), ENGINE.quote(table.name())));
        present.remove(null);
        return runAll(table.steps().stream()
                .filter(due)
                .filter(step -> step.phase() == Phase.BEFORE_ROWS
                        ? !present.contains(step.description())
                        : step.undo() == null || present.stream().noneMatch(step.undo()::endsWith))
                .toList());
    }

    @Override
    public void run(String statement) throws SQLException {
        sql.atomically(
                () -> sql.execute("SET LOCAL enable_hashjoin = on; SET LOCAL enable_seqscan = on; " + statement));
    }

    @Override
    public void prepareArchive() throws SQLException {
        sql.text(SERIALIZE);
        dependencies.create(List.of(Dependency.schema(ARCHIVE)));
    }

    @Override
    public TableName archive(TableName table, List<String> columns) throws SQLException {
        TableName archive;
        int number = 1;
        do {
            archive = new TableName(ARCHIVE, ENGINE.shorten(table.name() + "_" + number++));
        } while (exists(archive));
        sql.execute("CREATE TABLE " + ENGINE.quote(archive) + " AS SELECT "
                + (columns.isEmpty() ? "*" : ENGINE.quote(columns)) + " FROM ONLY " + ENGINE.quote(table));
        return archive;
    }

    @Override
    public void drop(TableName table) throws SQLException {
        dependents.dropAll(table);
        detach(table, true);
        sql.execute("DROP TABLE IF EXISTS " + ENGINE.quote(table));
    }

    @Override
    public TargetRows rows(TargetTable table) {
        return new PostgresRows(sql, dependents, table, rows -> written.merge(table.name(), rows, Long::sum));
    }

    @Override
    public long writtenRows(TableName table) {
        return written.getOrDefault(table, 0L);
    }

    @Override
    public void beginSnapshot() throws SQLException {
        commit();
        sql.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL search_path = ''; SELECT 1;"
                + " SAVEPOINT unlocked");
    }
}
