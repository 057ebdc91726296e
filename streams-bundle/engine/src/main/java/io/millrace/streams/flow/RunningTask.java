package io.millrace.streams.flow;

import java.util.function.Supplier;

/** A task that is processing records. Other threads may use it only through {@link #call}. Thread-safe. */
public interface RunningTask {

    Task task();

    /** Returns the name of the thread that runs the task. */
    String thread();

    /**
     * Runs an action on the task's thread, between two records, and returns its result.
     *
     * @throws io.millrace.api.http.HttpError with status 503 if the task has stopped or stays busy
     */
    <R> R call(Supplier<R> action);
}
