package io.millrace.streams.checkpoint;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * What was last committed beside a job's state.
 *
 * @param shape      empty if nothing was yet, as with a new job and one of a version that kept no checkpoint
 * @param changelogs ids of the topics that hold the state, by name
 * @param positions  by input partition
 */
public record Checkpoint(Optional<Shape> shape, Map<String, String> changelogs, Map<TopicPartition, Position> positions) {

    public static final Checkpoint NONE = new Checkpoint(Optional.empty(), Map.of(), Map.of());

    /**
     * @param topicId   tells the topic from a later one of its name
     * @param lastBatch the last one that was read before the offset, if it is known
     */
    public record Position(String topicId, long offset, Optional<BatchIdentity> lastBatch) {

        public Position(String topicId, long offset) {
            this(topicId, offset, Optional.empty());
        }
    }

    public Checkpoint {
        changelogs = Map.copyOf(changelogs);
        positions = Map.copyOf(positions);
    }

    /** Whether nothing was committed yet. */
    public boolean isNone() {
        return shape.isEmpty();
    }

    /** Returns the last batch before a position, unless that is in another topic or was set by an operator. */
    public Optional<BatchIdentity> lastBatchBefore(TopicPartition partition, String topicId, long offset) {
        return Optional.ofNullable(positions.get(partition))
                .filter(position -> position.topicId().equals(topicId) && position.offset() == offset)
                .flatMap(Position::lastBatch);
    }

    /** Returns the topics that were deleted and recreated after the job had read from them. */
    public SortedSet<String> recreatedInputs(Topics topics) {
        return positions.entrySet().stream()
                .filter(position -> position.getValue().offset() > 0)
                .filter(position -> !topics.hasId(position.getKey().topic(), position.getValue().topicId()))
                .map(position -> position.getKey().topic())
                .filter(topic -> topics.partitions(topic) > 0)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Holds the state against the plan that is to go on with it. To be asked before the plan's topics are made.
     *
     * @throws UnfitStateException if it cannot
     */
    public void check(String job, Shape wanted, Topics topics) {
        if (isNone()) {
            return;
        }
        shape.get().problem(wanted).ifPresent(problem -> {
            throw new UnfitStateException(problem + "; give the job another name, or " + UnfitStateException.anew(job));
        });
        Map<String, String> gone = new HashMap<>(changelogs);
        gone.entrySet().removeIf(changelog -> topics.hasId(changelog.getKey(), changelog.getValue()));
        if (!gone.isEmpty()) {
            throw new UnfitStateException("its state is lost: " + new TreeSet<>(gone.keySet()) + " were deleted, so the records already processed would be missing from "
                    + "its results; " + UnfitStateException.anew(job));
        }
    }
}
