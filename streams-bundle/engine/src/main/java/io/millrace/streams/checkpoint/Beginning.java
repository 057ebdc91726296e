package io.millrace.streams.checkpoint;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/**
 * Where a job begins to read.
 *
 * @param positions for every input partition
 * @param notes     what its owner should know
 */
public record Beginning(Map<TopicPartition, Long> positions, List<String> notes) {

    /**
     * One partition that the job reads.
     *
     * @param start    offset of its first record
     * @param end      offset after its last
     * @param hasState whether the task that reads it has state from before
     */
    public record Input(TopicPartition partition, String topicId, long start, long end, boolean hasState) {}

    /**
     * The group's offsets count, as somebody may have set them; where they are gone, because they expired or were deleted, those beside the state
     * do. They are of the topic that was read: one that was made anew is read from its beginning.
     *
     * @param committed the offsets of the job's group
     * @param truncationAdvice returns what to do if an input topic has lost records that were read
     * @throws UnfitStateException if records that the state holds would be read again, or new ones never
     */
    public static Beginning of(String job, List<Input> inputs, Checkpoint checkpoint, Map<TopicPartition, Long> committed,
            UnaryOperator<String> truncationAdvice) {
        Map<TopicPartition, Long> positions = new HashMap<>();
        Set<String> anew = new TreeSet<>();
        List<String> missing = new ArrayList<>();
        for (Input input : inputs) {
            Checkpoint.Position kept = checkpoint.positions().get(input.partition());
            Long set = committed.get(input.partition());
            if (kept != null && !kept.topicId().equals(input.topicId()) && (set == null || set == kept.offset())) {
                anew.add(input.partition().topic());
                positions.put(input.partition(), input.start());
            } else if (set != null || kept != null) {
                positions.put(input.partition(), checked(input, set != null ? set : kept.offset(), truncationAdvice));
            } else if (checkpoint.isNone() && input.hasState() && input.end() > input.start()) {
                missing.add(input.partition().toString());
            } else {
                positions.put(input.partition(), input.start());
            }
        }
        if (!missing.isEmpty()) {
            throw new UnfitStateException("its offsets for " + missing + " are missing although its state exists: the offsets of group " + job
                    + " expired or were deleted. Reading from the beginning would count records twice; set the offsets (kafka-consumer-groups --group " + job
                    + " --reset-offsets) and restart the job, or, " + UnfitStateException.anew(job));
        }
        boolean state = inputs.stream().anyMatch(Input::hasState);
        return new Beginning(Map.copyOf(positions), anew.isEmpty() ? List.of() : List.of("topics " + anew + " were deleted and recreated; they are read from "
                + "the beginning" + (state ? ", and the job keeps its existing state" : "")));
    }

    /** For who reads a part of the inputs. */
    public Beginning only(Predicate<TopicPartition> wanted) {
        Map<TopicPartition, Long> some = new HashMap<>(positions);
        some.keySet().removeIf(wanted.negate());
        return new Beginning(Map.copyOf(some), notes);
    }

    private static long checked(Input input, long position, UnaryOperator<String> advice) {
        if (position > input.end()) {
            throw new UnfitStateException("its offset for " + input.partition() + " is " + position + ", but the partition ends at " + input.end()
                    + ": records were lost, or the partition was restored from a backup; " + advice.apply(input.partition().topic()));
        }
        return position;
    }
}
