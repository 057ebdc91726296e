package io.millrace.cdc.copy.database;

import java.sql.SQLException;

/** A database that a URL names. Nothing is connected until a method is called. */
public interface Database {

    /** @param copyId names what the copy creates on the server */
    Source openSource(String copyId, Connections connections) throws SQLException;

    Target openTarget(Connections connections) throws SQLException;

    /** The URL without password and parameters. */
    String displayUrl();
}
