package io.millrace.sql.session;

import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns failures into errors that a client may see. */
public final class Errors {

    private static final Logger LOG = LoggerFactory.getLogger(Errors.class);
    private static final int MAX_LENGTH = 2000;

    private Errors() {}

    /** @param statement the text that was being run */
    public static SqlException forClient(Throwable failure, String statement) {
        SqlException error = switch (failure) {
            case SqlException known -> known;
            case OutOfMemoryError _ -> SqlState.OUT_OF_MEMORY.error("the node ran out of memory for this statement");
            case StackOverflowError _ -> SqlState.STATEMENT_TOO_COMPLEX.error("the statement is nested too deeply");
            default -> {
                // The message, and those of the causes, could quote a password.
                RuntimeException masked = new RuntimeException(Secrets.mask(failure.toString()));
                masked.setStackTrace(failure.getStackTrace());
                LOG.error("An SQL statement failed unexpectedly", masked);
                yield SqlState.INTERNAL_ERROR.error("internal error: " + failure);
            }
        };
        String message = Secrets.mask(error.getMessage());
        // Given a position, psql prints the statement's line.
        int position = Secrets.mask(statement).equals(statement) ? error.position() : 0;
        return error.state()
                .error(message.length() > MAX_LENGTH ? message.substring(0, MAX_LENGTH) + "..." : message, position);
    }
}
