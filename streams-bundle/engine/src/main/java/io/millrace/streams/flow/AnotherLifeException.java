package io.millrace.streams.flow;

/** A job goes on in another way from its last commit on, and has not failed. The message says why. */
public final class AnotherLifeException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public AnotherLifeException(String message) {
        super(message);
    }
}
