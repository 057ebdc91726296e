package io.millrace.jdbc.source;

import java.sql.Connection;
import java.sql.SQLException;

/** Opens connections to the source database. */
public interface Connections {

    /** @return a connection without autocommit, for the caller to close */
    Connection open() throws SQLException;

    /** Returns the URL without credentials, safe to display. */
    String redactedUrl();
}
