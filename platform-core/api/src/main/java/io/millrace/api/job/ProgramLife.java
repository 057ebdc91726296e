package io.millrace.api.job;

import io.millrace.api.http.HttpError;
import java.util.List;
import java.util.Optional;

/** A program from one start to its end. Thread-safe. */
public interface ProgramLife extends AutoCloseable {

    enum State { STARTING, RESTORING, RUNNING }

    State state();

    /** Why it has ended by itself; empty as long as it lives. */
    Optional<Throwable> failure();

    /** Whether it has committed something, or had nothing to do for long enough to be called well. */
    boolean hasProved();

    Figures figures();

    /** Of the threads that are processing. Does not block, even if one of them is stuck. */
    default List<ThreadProgress> threads() {
        return List.of();
    }

    /**
     * Looks a key up in the program's state. May block.
     *
     * @param key as a text, whatever the store's keys are
     * @return JSON
     * @throws HttpError if there is no such store or key, or if the store cannot be asked at the moment
     */
    String ask(String store, String key);

    /** Stops at a commit. On return none of its threads runs. */
    @Override
    void close();

    /**
     * What it has done since its start, and what is before it.
     *
     * @param tasks        parts of the program that can run on threads of their own
     * @param processed    records
     * @param dropped      records that it passed over: too late for their window, without a key
     * @param lag          records that could be read and are not processed
     * @param stateEntries of all stores; an estimate
     */
    record Figures(int tasks, long processed, long dropped, long lag, long stateEntries) {

        public static final Figures NONE = new Figures(0, 0, 0, 0, 0);
    }
}
