package io.millrace.broker.coordinator;

/** A command changed the state only in part. Its shard discards the journal and loads the state from the log again. */
public final class InconsistentStateException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public InconsistentStateException(RuntimeException cause) {
        super(cause);
    }
}
