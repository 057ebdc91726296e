package io.millrace.cdc.copy.database;

import io.millrace.cdc.copy.plan.Engine;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.cdc.copy.plan.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A connection to the database that is copied. Positions in its log are positive and only rise. For one thread. */
public interface Source extends AutoCloseable {

    Engine engine();

    /** Tells this database from all others, and from a server that took over its address. */
    String identity() throws SQLException;

    /** Server settings and privileges that prevent a copy, each with its fix. */
    List<String> problems() throws SQLException;

    /** Objects that a copy leaves out, such as views and triggers: one sentence for each kind. */
    List<String> omissions() throws SQLException;

    long position() throws SQLException;

    /** Changes with every schema change, and is cheaper than {@link #tables}; null if the server has nothing like it. */
    String schemaVersion() throws SQLException;

    List<SourceTable> tables() throws SQLException;

    /** From the server's statistics, by table id. */
    Map<String, Long> estimatedRows() throws SQLException;

    /** Makes the log carry the table's changes, or stop carrying them. Harmless to repeat. */
    void publish(String tableId, boolean published) throws SQLException;

    /**
     * Starts a read-only transaction on this connection, which is good for nothing else afterwards. It may wait for running transactions.
     *
     * @param only the one table that will be read; null for all
     */
    Snapshot snapshot(TableName only, Duration timeout) throws SQLException;

    /** Whether the log is still complete from this position on. */
    boolean canResume(long position) throws SQLException;

    /** Makes the server keep its log from now on, and returns the position. */
    long startLog() throws SQLException;

    /** The log uses this connection until it is closed. */
    ChangeLog readLog(long position, Rules rules) throws SQLException;

    List<Counter> counters() throws SQLException;

    /** Removes what the copy created on the server. Harmless to repeat. */
    void removeLog() throws SQLException;

    @Override
    void close();
}
