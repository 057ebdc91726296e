package io.millrace.jdbc.source;

import java.sql.SQLException;

/** Formats a database error as one line. */
public final class Reason {

    private Reason() {}

    /** Omits the error position, which refers to generated SQL that the user has never seen. */
    public static String of(SQLException refused) {
        return String.valueOf(refused.getMessage()).replaceAll("\\R\\s*Position: \\d+", "").strip().replaceAll("\\s*\\R\\s*", "; ");
    }
}
