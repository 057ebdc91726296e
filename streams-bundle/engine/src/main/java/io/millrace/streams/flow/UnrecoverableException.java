package io.millrace.streams.flow;

/** Fails a job without automatic restarts, which would meet the same input again. */
public final class UnrecoverableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnrecoverableException(String message) {
        super(message);
    }
}
