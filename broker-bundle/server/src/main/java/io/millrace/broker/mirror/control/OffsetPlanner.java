package io.millrace.broker.mirror.control;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides which group offsets to commit on the target. Pure, and not thread-safe.
 *
 * <p>No offset lies beyond the copied records: after a promotion, that would skip the first new ones. An offset moves
 * back only if it is the one that the mirror copied, because a consumer may have moved to the target already. Otherwise
 * the group is a warning, since it may as well have been rewound at the source while this instance did not run.
 */
final class OffsetPlanner {

    /** By group, the offsets that are known to be copies. */
    private final Map<String, Map<TopicPartition, Long>> copied = new HashMap<>();

    /**
     * @param ends the target's high watermarks of the partitions whose offsets follow
     * @return the offsets to commit, without leader epochs, which differ between the clusters
     */
    Map<TopicPartition, OffsetAndMetadata> plan(
            String group,
            Map<TopicPartition, OffsetAndMetadata> source,
            Map<TopicPartition, OffsetAndMetadata> target,
            Map<TopicPartition, Long> ends,
            Findings findings) {
        Map<TopicPartition, Long> copies = copied.computeIfAbsent(group, _ -> new HashMap<>());
        Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
        source.forEach((partition, theirs) -> {
            Long end = ends.get(partition);
            if (end == null) {
                return;
            }
            long wanted = Math.min(theirs.offset(), end);
            long current = target.containsKey(partition) ? target.get(partition).offset() : -1;
            if (current == wanted) {
                copies.put(partition, current);
            } else if (current < wanted || current > end || current == copies.getOrDefault(partition, -1L)) {
                commits.put(partition, new OffsetAndMetadata(wanted, theirs.metadata()));
            } else {
                findings.warnings()
                        .add("group " + group + " is further in topic " + partition.topic()
                                + " here than at the source; delete its offsets here to copy the source's, or exclude"
                                + " the group to keep them");
            }
        });
        return commits;
    }

    void committed(String group, Map<TopicPartition, OffsetAndMetadata> offsets) {
        offsets.forEach((partition, offset) -> copied.get(group).put(partition, offset.offset()));
    }

    void retain(Set<String> groups) {
        copied.keySet().retainAll(groups);
    }
}
