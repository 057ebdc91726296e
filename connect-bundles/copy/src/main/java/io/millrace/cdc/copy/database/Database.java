package io.millrace.cdc.copy.database;

import java.sql.SQLException;

/** A database identified by a URL. No connection is opened until a method is called. */
public interface Database {

    /** @param copyId the name of the objects that the copy creates on the server */
    Source openSource(String copyId, Connections connections) throws SQLException;

    Target openTarget(Connections connections) throws SQLException;

    /** Opens a target that evaluates expressions as the source does. It may print timestamps with another offset. */
    default Target openTargetOf(Database source, Connections connections) throws SQLException {
        return openTarget(connections);
    }

    /** The URL without password and parameters. */
    String displayUrl();
}
