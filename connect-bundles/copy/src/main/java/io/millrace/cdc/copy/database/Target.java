package io.millrace.cdc.copy.database;

import io.millrace.cdc.copy.plan.ColumnChange;
import io.millrace.cdc.copy.plan.TargetTable;
import io.millrace.cdc.copy.plan.TargetTable.Step;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A connection to the database that receives the copy. Everything happens in a transaction that the caller commits. For
 * one thread.
 */
public interface Target extends AutoCloseable {

    /** Part of the warning about an object that could not be dropped. */
    String STILL_THERE = " is still in the target: ";

    Engine engine();

    Sql sql();

    /** See {@link Source#identity}. */
    String identity() throws SQLException;

    /** Returns the name of one of the copy's state tables. */
    TableName stateTable(String name);

    /**
     * Creates one of the copy's own tables unless it exists. In the columns, {@code LONGTEXT} stands for text of any
     * length.
     */
    void createStateTable(TableName name, String columns) throws SQLException;

    /** Fails if the user may not create the copy's own tables. */
    void dryRunStateTables() throws SQLException;

    boolean exists(TableName table) throws SQLException;

    /** Whether the table exists, is empty and fits the plan, so that {@code reset(null, table)} takes it as it is. */
    default boolean isPrepared(TargetTable table) throws SQLException {
        return false;
    }

    /** Records that a table is prepared, if the server cannot do so in the transaction of its snapshot. Commits. */
    default void adopt(TableName table) throws SQLException {}

    /** Restores what the copy has suspended in the target. Call before its state is deleted. */
    void release(String copyId, List<TableName> tables) throws SQLException;

    /**
     * Tests the table's definition in a dry run that leaves nothing behind.
     *
     * @return warnings
     * @throws SQLException if the table cannot be created
     */
    List<String> dryRun(TargetTable table) throws SQLException;

    /** Makes statements fail instead of waiting longer for a lock. Call outside a transaction. */
    void limitLockWaits(Duration timeout) throws SQLException;

    /** Lifts that limit from row locks for the rest of the transaction. */
    default void awaitRowLocks() throws SQLException {}

    /** Lets commits return before they are on disk, if the server can. After a crash it may then lack the last ones. */
    default void commitAsynchronously() throws SQLException {}

    /** Keeps other jobs, also of a node that has lost the copy, from the table until this connection is closed. */
    void reserve(TableName table) throws SQLException;

    /** Returns the same value for all names that the server takes for the same table. */
    default TableName canonical(TableName table) {
        return table;
    }

    /** Creates the table's dependencies. Commit before using the table. */
    void prepare(TargetTable table) throws SQLException;

    /**
     * Leaves an empty table with the columns of {@code next}, ready for rows.
     *
     * @param previous null if the table does not exist or {@link #isPrepared is prepared}
     * @return warnings
     */
    List<String> reset(TargetTable previous, TargetTable next) throws SQLException;

    /**
     * Drops the copied views, foreign keys and other objects that would prevent a change of the table, which
     * {@link SchemaCopy#follow} restores. Objects of the target's user stay. Commit soon: this locks other tables.
     *
     * @param columns those that will be dropped or get another type
     * @param reload  whether the table will be emptied, lose its keys or be detached
     */
    default void clearWay(TableName table, List<String> columns, boolean reload) throws SQLException {}

    /** Adds indexes and constraints after the rows are loaded, and returns warnings. */
    List<String> complete(TargetTable table) throws SQLException;

    /** Runs a step; if it fails, the transaction stays usable. */
    void run(String sql) throws SQLException;

    /** Detaches the table from its parents, because attached tables cannot be altered one by one. */
    default void detach(TableName table, boolean alsoFromChildren) throws SQLException {}

    /**
     * Changes columns and keeps the rows, on a server with transactional DDL.
     *
     * @param family parents first
     */
    default void changeColumns(List<ColumnChange> family) throws SQLException {
        throw new UnsupportedOperationException("DDL is not transactional");
    }

    /** Takes the place of {@link #changeColumns} on other servers. */
    default ColumnStatements columnStatements(ColumnChange change, List<Step> undo) throws SQLException {
        throw new UnsupportedOperationException("DDL is transactional");
    }

    /** Attaches the table to the given parents. Idempotent. */
    void attach(TargetTable table, List<TableName> parents) throws SQLException;

    /** Creates what {@link #archive} needs. Commit before using it. */
    default void prepareArchive() throws SQLException {}

    /** Saves columns, or all if none are given, in a new table, and returns its name. */
    TableName archive(TableName table, List<String> columns) throws SQLException;

    void drop(TableName table) throws SQLException;

    TargetRows rows(TargetTable table);

    /** Returns a lower bound of the rows that this connection has inserted, updated or deleted. */
    default long writtenRows(TableName table) {
        return 0;
    }

    /** Starts a read-only transaction that sees the database as it is now. */
    void beginSnapshot() throws SQLException;

    default void commit() throws SQLException {
        sql().connection().commit();
    }

    /** Runs the steps. Failures are returned as warnings, except a failure to create the key. */
    default List<String> runAll(List<Step> steps) throws SQLException {
        List<String> warnings = new ArrayList<>();
        for (Step step : steps) {
            try {
                run(step.sql());
            } catch (SQLException e) {
                if (step.phase() == TargetTable.Phase.KEY || Sql.isTransient(e)) {
                    throw e;
                }
                warnings.add(step.description() + " is not copied: " + Sql.reason(e));
            }
        }
        return warnings;
    }

    /** Undoes the steps in reverse order, and returns failures as warnings. */
    default List<String> undoAll(List<Step> steps) throws SQLException {
        List<String> warnings = new ArrayList<>();
        for (Step step : steps.reversed()) {
            try {
                run(step.undo());
            } catch (SQLException e) {
                if (Sql.isTransient(e)) {
                    throw e;
                }
                warnings.add(step.description() + STILL_THERE + Sql.reason(e));
            }
        }
        return warnings;
    }

    @Override
    default void close() {
        sql().close();
    }
}
