package io.millrace.streams.flow;

import io.millrace.api.http.HttpError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/**
 * One part of a job over one partition of each of its inputs. Between two calls of {@link #flush} its results are in nobody's hands but the output's; a
 * caller that commits them with {@link InputPartition#position}, or none of both, has each record counted exactly once. All but
 * {@link #isReadFromStart} is called by one thread.
 */
public interface Task extends AutoCloseable {

    int partition();

    List<? extends InputPartition> inputs();

    /** Makes its stores, before they are restored. */
    default void prepare() {
    }

    /** The topics that hold its state. One of them may be an input as well; it holds the state up to where reading goes on. */
    Set<String> changelogs();

    /** Takes back one record of a changelog, in the order of the log. */
    void restore(String changelog, Record record);

    /** After its state is there, before the first record. @param metadata what {@link InputPartition#metadata} was at the last commit */
    default void begin(Map<TopicPartition, String> metadata) {
    }

    /**
     * Processes up to {@code max} records.
     *
     * @return how many; fewer than {@code max} if input is missing
     * @throws RecordException if the job fails on a record
     */
    int process(int max);

    /** Does what is due by the clock. @param now in ms since 1970; @return whether there was something, which is to be committed */
    default boolean tick(long now) {
        return false;
    }

    /** When {@link #tick} is to be called at the latest, in ms since 1970. */
    default long nextTick() {
        return Long.MAX_VALUE;
    }

    /** Whether the program asked for a commit before its time. */
    default boolean wantsCommit() {
        return false;
    }

    /** Hands on what waits for the commit, and all changes of state, to the output: the last step before a commit. */
    void flush();

    /** After a commit. */
    void committed();

    /** Whether the repartition topics that this task writes hold all that it makes of what its inputs held at the start. Thread-safe. */
    boolean isReadFromStart();

    /** Records taken from inputs. */
    long processed();

    /** Windows that did not get a record because their grace was over. */
    long late();

    /** Records passed over, such as those without a key where one is needed. */
    long dropped();

    long stateEntries();

    /**
     * Looks a key up in its state.
     *
     * @param store one of {@link Flow#stores}
     * @return JSON; empty if there is nothing for the key here
     * @throws HttpError if the text is no key of the store
     */
    default Optional<String> ask(String store, String key) {
        return Optional.empty();
    }

    @Override
    default void close() {
    }
}
