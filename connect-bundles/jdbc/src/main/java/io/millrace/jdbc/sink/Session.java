package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.SQLException;

/** A task's single connection, which another thread may be using for a write. */
interface Session {

    /** Waits until the connection is idle. */
    Connection connection() throws SQLException;
}
