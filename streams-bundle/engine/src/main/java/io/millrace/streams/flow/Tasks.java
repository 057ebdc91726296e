package io.millrace.streams.flow;

import java.util.function.ToIntFunction;

/** Makes the tasks of one life of a job, and holds what they share. */
public interface Tasks extends AutoCloseable {

    /**
     * @param part       index in {@link Flow#parts}
     * @param partitions of each topic that the part reads
     */
    Task make(int part, int partition, ToIntFunction<String> partitions, Output output);

    /** Whether something that the tasks share has failed; throws what it was. */
    default void check() {
    }

    /** Called when no task runs any more. */
    @Override
    default void close() {
    }
}
