package io.millrace.jdbc.source;

import java.sql.SQLException;

/** Formats a database error as one line. */
public final class SqlErrors {

    private SqlErrors() {}

    /** Omits the error position, which refers to generated SQL that the user has never seen. */
    public static String describe(SQLException e) {
        return String.valueOf(e.getMessage())
                .replaceAll("\\R\\s*Position: \\d+", "")
                .strip()
                .replaceAll("\\s*\\R\\s*", "; ");
    }
}
