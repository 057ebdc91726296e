package io.millrace.streams.flow;

import io.millrace.api.log.LocalLogs;
import java.util.Optional;
import java.util.function.Function;

/** A topology that a {@link MainProcess} runs under one application id, as part of its job. Thread-safe. */
public interface Application extends LocalInstance, AutoCloseable {

    /** What follows a failure. */
    enum Recovery {
        /** Restart from the last commit with increasing backoff, a limited number of times. */
        BACK_OFF,
        /** Restart from the last commit, however often it has failed. */
        RETRY,
        STOP
    }

    /** Returns the cluster's partitions, with the job's access rights. */
    LocalLogs logs();

    /**
     * Starts processing, at most once. Does not block.
     *
     * @param loader  the context class loader of the processing threads
     * @param handler is called after each failure, when the failed tasks have stopped
     * @throws IllegalStateException if the program cannot resume from the state of the job's previous version
     */
    void start(FlowProgram program, ClassLoader loader, Function<Throwable, Recovery> handler);

    /** Returns whether all tasks that are assigned to this node are processing. */
    boolean isRunning();

    /** Returns whether it cannot start yet, for example because an input topic is missing. */
    boolean isWaiting();

    /** Returns why it has stopped restarting, or empty if it has not. */
    Optional<String> failure();

    /** Returns whether the current thread is one that {@link #close} may wait for. */
    boolean isProcessingThread();

    /** Stops at a commit and releases the application id. */
    @Override
    void close();
}
