package io.millrace.streams.flow;

/** Requests a restart of the job from its last commit. It does not count as a failure. The message gives the reason. */
public final class AnotherLifeException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public AnotherLifeException(String message) {
        super(message);
    }
}
