package io.millrace.sql.function;

import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SearchPath;
import java.time.ZoneId;
import java.util.List;

/** What functions can learn about the session. Views cannot use such functions. */
public interface SessionInfo {

    String user();

    String database();

    int processId();

    /** The start of the transaction, or of the statement if there is none, as a timestamptz. */
    long transactionTime();

    long statementTime();

    long clockTime();

    ZoneId zone();

    /** Returns null if there is no such setting. */
    String setting(String name);

    SearchPath searchPath();

    /** The schemas on the search path that exist. A schema exists while the user may describe a relation in it. */
    List<String> currentSchemas();

    /** Whether there is a source, table, view or sink with this name that the user may describe. */
    boolean hasObject(RelationName name);

    /** @param value null for the default */
    void set(String name, String value, boolean untilTransactionEnds);

    /** Cancels the statement of a session, or ends the session. Returns false if there is no such session. */
    boolean stopSession(long processId, boolean terminate);

    void notice(String text);

    CatalogInfo catalog();
}
