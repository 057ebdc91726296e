package io.millrace.streams.flow;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/** What a job does, as the engine drives it. Thread-safe. */
public interface Flow {

    /** Which topics it reads beside those that it names; empty if there are no others. */
    default Optional<Predicate<String>> pattern() {
        return Optional.empty();
    }

    /** What it does while there are these topics. @param matching all those that match the pattern */
    default Flow among(Set<String> matching) {
        return this;
    }

    /** In the order of the tasks' numbers. */
    List<Part> parts();

    Kept kept();

    /**
     * What others have to bring before it can run, such as a topic, in one line.
     *
     * @param partitions of a topic; empty if there is none of that name
     * @return empty if all is there
     */
    Optional<String> lacks(Function<String, OptionalInt> partitions);

    /**
     * @param partitions of a topic; 0 if it does not exist
     * @throws IllegalArgumentException if topics that must be partitioned alike are not
     */
    Layout layout(ToIntFunction<String> partitions);

    /** Whether a partition is read from its end if nobody has read it before. */
    default boolean beginsAtEnd(String topic) {
        return false;
    }

    /** Whether it counts as well only after its first record, or after a while without one: for code that fails on records alone. */
    default boolean isToProve() {
        return false;
    }

    /** The stores that {@link Task#ask} can be asked for. */
    default Set<String> stores() {
        return Set.of();
    }

    /**
     * Begins one life of the job, after an earlier one has ended, by whatever end. May block until what its tasks share is there.
     *
     * @param partitions of a topic, at any time; 0 if it does not exist
     */
    Tasks begin(ToIntFunction<String> partitions);
}
