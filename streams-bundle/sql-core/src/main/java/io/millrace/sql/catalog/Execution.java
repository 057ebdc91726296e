package io.millrace.sql.catalog;

import io.millrace.sql.plan.Plan;
import java.time.ZoneId;

/** What the session offers to a running {@link Command}. */
public interface Execution {

    /** Starts the plan of an INSERT, UPDATE or DELETE. */
    Cursor run(Plan plan);

    /** Counts heap that the command holds against the limit on query memory, until the statement ends. */
    void reserve(long bytes);

    Cancellation cancellation();

    /** Sends a notice to the client. */
    void notice(String text);

    ZoneId zone();

    /** Returns the value of a session setting; null if there is no such setting. */
    String setting(String name);
}
