package io.millrace.cdc.copy.database;

import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** A connection to the source database. Log positions are positive and monotonically increasing. For one thread. */
public interface Source extends AutoCloseable {

    Engine engine();

    Sql sql();

    /** Returns a value that distinguishes this database from all others, including a new server at the same address. */
    String identity() throws SQLException;

    /** Server settings and privileges that prevent a copy, each with its fix. */
    List<String> problems() throws SQLException;

    /** Server settings that may make tables fail later. */
    default List<String> warnings() throws SQLException {
        return List.of();
    }

    /** Lists the objects that a copy skips, such as views and triggers, with one sentence for each kind. */
    List<String> omissions() throws SQLException;

    /** Whether the log has the rows that foreign keys change. */
    default boolean logsCascades() throws SQLException {
        return true;
    }

    long position() throws SQLException;

    /**
     * Returns a value that changes with every schema change and is cheaper than {@link #tables}; null if unsupported.
     */
    String schemaVersion() throws SQLException;

    List<SourceTable> tables() throws SQLException;

    /**
     * For a source whose log does not say how columns changed.
     *
     * @param tableIds parents first
     */
    default Definitions definitions(List<String> tableIds) throws SQLException {
        throw new UnsupportedOperationException("the log has the changes of columns");
    }

    /** Cheaper than {@link #tables}. */
    List<TableName> tableNames() throws SQLException;

    /** Returns row counts from the server's statistics, by table id. */
    Map<String, Long> estimatedRows() throws SQLException;

    /** Adds the table to the change log, or removes it. Idempotent. */
    void publish(String tableId, boolean published) throws SQLException;

    /**
     * Starts a read-only transaction, after which this connection is usable only for the snapshot. May wait for running
     * transactions.
     *
     * @param wanted the tables that will be read
     */
    Snapshot snapshot(Predicate<TableName> wanted, Duration timeout) throws SQLException;

    /**
     * Describes an open or prepared transaction that has written one of the tables, which no snapshot shows. Gives it a
     * moment to end.
     */
    Optional<String> uncommittedWrite(Collection<SourceTable> tables) throws SQLException, InterruptedException;

    /** Whether the log is still complete from this position on. The other values are from {@link ChangeLog}. */
    boolean canResume(long position, long logId, long lastCommit) throws SQLException;

    /** Makes the server retain its log from now on, and returns the position. */
    long startLog() throws SQLException;

    /**
     * The log uses this connection until it is closed.
     *
     * @param logId what {@link ChangeLog#id} was at the position
     * @param copied returns the definition that the target follows for a table id; null if that is unknown
     */
    ChangeLog readLog(long position, long logId, Rules rules, Function<String, SourceTable> copied) throws SQLException;

    /** Returns the unsigned value that the table's numbered column gets next; 1 if it has none. */
    long nextValue(SourceTable table) throws SQLException;

    /** Removes the objects that the copy created on the server. Idempotent. */
    void removeLog() throws SQLException;

    @Override
    void close();
}
