package io.millrace.schemas.format;

/** A schema is malformed or exceeds a limit. The message is for the user. */
public final class InvalidSchemaException extends RuntimeException {

    public InvalidSchemaException(String message) {
        super(message);
    }

    public InvalidSchemaException(String message, Throwable cause) {
        super(message, cause);
    }
}
