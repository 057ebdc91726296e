package io.millrace.streams.flow;

import java.util.function.ToIntFunction;

/** Creates the tasks for one attempt of a job, and owns the resources that they share. */
public interface Tasks extends AutoCloseable {

    /**
     * @param part       the sub-topology's index in {@link Flow#parts}
     * @param partitions returns the partition count of each topic that the sub-topology reads
     */
    Task make(int part, int partition, ToIntFunction<String> partitions, Output output);

    /** Throws the failure of a shared resource, such as the global table thread, if there was one. */
    default void check() {}

    /** Called after all tasks have stopped. */
    @Override
    default void close() {}
}
