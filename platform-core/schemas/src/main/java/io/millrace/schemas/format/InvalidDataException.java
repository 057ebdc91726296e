package io.millrace.schemas.format;

/** A record's data does not match its schema. The message is for the user. */
public final class InvalidDataException extends IllegalArgumentException {

    public InvalidDataException(String message) {
        super(message);
    }

    public InvalidDataException(String message, Throwable cause) {
        super(message, cause);
    }
}
