package io.millrace.streams.checkpoint;

/** A job cannot go on with the state that is there. Trying again does not help: somebody has to choose. */
public final class UnfitStateException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public UnfitStateException(String message) {
        super(message);
    }

    /** The advice to begin from nothing. */
    public static String anew(String job) {
        return "to start over, delete its internal topics and offsets (kafka-streams-application-reset --application-id " + job + ") and restart it";
    }
}
