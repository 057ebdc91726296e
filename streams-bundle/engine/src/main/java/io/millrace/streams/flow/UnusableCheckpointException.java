package io.millrace.streams.flow;

/** A store cannot be restored from its local checkpoint. The task must be closed, and restored without it. */
public final class UnusableCheckpointException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String changelog;

    /** @param cause may be null */
    public UnusableCheckpointException(String changelog, String reason, Throwable cause) {
        super(reason, cause);
        this.changelog = changelog;
    }

    /** Returns the store's changelog topic. */
    public String changelog() {
        return changelog;
    }
}
