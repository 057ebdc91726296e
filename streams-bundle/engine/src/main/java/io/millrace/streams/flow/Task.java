package io.millrace.streams.flow;

import io.millrace.api.http.HttpError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/**
 * A stream task: one sub-topology over one partition of each source topic. It writes all results to its {@link Output}.
 * Processing is exactly-once if, after {@link #flush}, the caller commits that output and each
 * {@link InputPartition#position} atomically. One thread calls all methods except {@link #isReadFromStart}.
 */
public interface Task extends AutoCloseable {

    int partition();

    List<? extends InputPartition> inputs();

    /** Creates the task's stores. Called before they are restored. */
    default void prepare() {}

    /**
     * As {@link #prepare()}, but loads stores from their local checkpoints where possible.
     *
     * @param checkpoints returns the checkpoint for a changelog topic; call it once for each store that supports them
     * @throws UnusableCheckpointException if a store fails to load its checkpoint
     */
    default void prepare(Function<String, Optional<StoreCheckpoint>> checkpoints) {
        prepare();
    }

    /** Returns the prepared stores that support local checkpoints, by changelog topic. */
    default Map<String, CheckpointedStore> checkpointedStores() {
        return Map.of();
    }

    /**
     * Returns the changelog topics. A source topic may serve as a changelog; it is then restored up to the committed
     * offset.
     */
    Set<String> changelogs();

    /** Restores one changelog record. Records arrive in offset order. */
    void restore(String changelog, Record record);

    /**
     * Called after restoration and before the first record.
     *
     * @param metadata each input's {@link InputPartition#metadata} at the last commit
     */
    default void begin(Map<TopicPartition, String> metadata) {}

    /**
     * Processes up to {@code max} records.
     *
     * @return the number of records processed, which is less than {@code max} if the input ran out
     * @throws RecordException if the job fails on a record
     */
    int process(int max);

    /**
     * Runs the wall-clock punctuators that are due.
     *
     * @param now the time in epoch milliseconds
     * @return whether any ran, in which case a commit is needed
     */
    default boolean tick(long now) {
        return false;
    }

    /** Passes an action with which any thread can have {@link #process} called although no record has arrived. */
    default void useWakeup(Runnable wakeup) {}

    /** Returns the latest time for the next call of {@link #tick}, in epoch milliseconds. */
    default long nextTick() {
        return Long.MAX_VALUE;
    }

    /** Returns whether the program has requested an early commit. */
    default boolean wantsCommit() {
        return false;
    }

    /** Writes cached results and all state changes to the output. This is the last step before a commit. */
    void flush();

    /** Called after a commit. */
    void committed();

    /**
     * Returns whether the task has processed all input that existed when it started, and committed the results to its
     * repartition topics. Thread-safe.
     */
    boolean isReadFromStart();

    /** Returns the number of input records processed. */
    long processed();

    /** Returns how often a window dropped a record because its grace period had expired. */
    long late();

    /** Returns the number of skipped records, such as those without a required key. */
    long dropped();

    long stateEntries();

    /**
     * Looks up a key in a state store.
     *
     * @param store one of {@link Flow#stores}
     * @return the result as JSON, or empty if this task has no entry for the key
     * @throws HttpError if the string cannot be converted to the store's key type
     */
    default Optional<String> ask(String store, String key) {
        return Optional.empty();
    }

    @Override
    default void close() {}
}
