package io.millrace.sql.function;

import io.millrace.sql.type.NamedOid;
import io.millrace.sql.type.SqlType.Kind;
import java.time.ZoneId;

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

    /** Returns the regclass, regtype or regnamespace with this name. */
    NamedOid lookUp(Kind kind, String name);

    NamedOid lookUp(Kind kind, long oid);

    /** Returns the text that defines a view, index, constraint or default with this object id; null if there is none. */
    String definition(long oid);
}
