package io.millrace.streams.flow;

/** One execution of a program's {@code main} method, with everything that it has started. Thread-safe. */
public interface MainProcess extends AutoCloseable {

    enum Phase {
        ALIVE,
        /** An application has failed. The program has a moment to replace it or to exit. */
        FAILING,
        /** It has exited with status 0. */
        FINISHED,
        /** It has failed, and a restart may help. */
        CRASHED,
        /** It has failed, and a restart cannot help. */
        REJECTED
    }

    /**
     * @param detail what happened; for a live program, empty unless {@code main} has thrown an exception
     * @param cause  may be null
     */
    record Status(Phase phase, String detail, Throwable cause) {}

    Status status();

    /** Ends the program as SIGTERM ends a JVM: runs its shutdown hooks, and then stops whatever is left. */
    @Override
    void close();
}
