package io.millrace.sql.catalog;

import io.millrace.sql.plan.Plan;
import java.time.ZoneId;

/** What the session offers to a running {@link Command}. */
public interface Execution {

    /** Starts the plan of an INSERT, UPDATE or DELETE. */
    Cursor run(Plan plan);

    /** Counts heap that the command holds against the limit on query memory, until the statement ends. */
    void reserve(long bytes);

    /** Opens an account for heap that outlives the statement. It ends with the session at the latest. */
    Memory sessionAccount();

    Cancellation cancellation();

    /** How long the statement may wait for a lock before it fails with 55P03; 0 for no limit. */
    long lockTimeoutMillis();

    /** Reports that a statement with IF NOT EXISTS has created nothing. */
    void skip(String notice);

    /** Sends a notice to the client. */
    void notice(String text);

    ZoneId zone();

    /** Returns the value of a session setting; null if there is no such setting. */
    String setting(String name);
}
