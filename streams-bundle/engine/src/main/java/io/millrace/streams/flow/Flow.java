package io.millrace.streams.flow;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.TopicPartition;

/** The topology of a job as the engine sees it. Thread-safe. */
public interface Flow {

    /** Returns the pattern of topics that the job reads in addition to its named ones, or empty if it has none. */
    default Optional<Predicate<String>> pattern() {
        return Optional.empty();
    }

    /**
     * Returns this flow with its pattern subscription resolved.
     *
     * @param matching all topics that match the pattern
     */
    default Flow among(Set<String> matching) {
        return this;
    }

    /** Returns the sub-topologies, in the order of their task ids. */
    List<Part> parts();

    Kept kept();

    /**
     * Describes in one line what the job is waiting for, such as a missing source topic.
     *
     * @param partitions returns a topic's partition count, or empty if the topic does not exist
     * @return empty if the job can start
     */
    Optional<String> lacks(Function<String, OptionalInt> partitions);

    /**
     * @param partitions returns a topic's partition count, or 0 if the topic does not exist
     * @throws IllegalArgumentException if topics that must be co-partitioned are not
     */
    Layout layout(ToIntFunction<String> partitions);

    /** Returns the number of the task that reads a partition of a source topic. */
    default int taskOf(TopicPartition partition) {
        return partition.partition();
    }

    /** Returns whether a partition of the topic without a committed offset is read from the latest offset. */
    default boolean beginsAtEnd(String topic) {
        return false;
    }

    /**
     * Called before the job resumes, for each topic that was deleted and recreated after the job had read from it. Unless
     * this throws, the job keeps its state and reads the new topic from the beginning.
     */
    default void onInputRecreated(String topic) {}

    /** Returns what an operator should do after an input has lost records that the job had read. */
    default String truncationAdvice(String job) {
        // Without --topic, the command would also rewind the other inputs and the repartition topics.
        return "set the offset of only that partition to where the lost records began, with 'millrace group reset "
                + job + " --topic TOPIC:PARTITION --to OFFSET'";
    }

    /** As {@link #truncationAdvice(String)}, for a flow whose advice depends on the topic that lost the records. */
    default String truncationAdvice(String job, String topic) {
        return truncationAdvice(job);
    }

    /**
     * Returns whether the job counts as healthy only after its first record, or after some time without records. This
     * catches code that fails only when it processes a record.
     */
    default boolean isToProve() {
        return false;
    }

    /** Returns whether its tasks may now leave input unprocessed on purpose, as when they wait for other tasks. */
    default boolean holdsBackInput() {
        return true;
    }

    /** Returns how long one record may take before its transaction times out. */
    default Duration maxProcessingTime() {
        return Duration.ofMinutes(1);
    }

    /** Returns the names of the stores that {@link Task#ask} can query. */
    default Set<String> stores() {
        return Set.of();
    }

    /**
     * Starts one attempt of the job. The previous attempt has ended, cleanly or not. May block until the state that the
     * tasks share, such as global tables, is ready.
     *
     * @param partitions returns a topic's current partition count, or 0 if the topic does not exist
     */
    Tasks begin(ToIntFunction<String> partitions);
}
