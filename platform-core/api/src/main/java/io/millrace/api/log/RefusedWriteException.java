package io.millrace.api.log;

/** A {@link LogWriter} rejected an operation. */
public final class RefusedWriteException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final short errorCode;

    public RefusedWriteException(short errorCode, String message) {
        super(message);
        this.errorCode = errorCode;
    }

    /** Returns the Kafka error code that a client would receive. */
    public short errorCode() {
        return errorCode;
    }
}
