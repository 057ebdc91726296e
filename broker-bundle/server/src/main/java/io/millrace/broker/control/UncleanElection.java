package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Elects the running replica with the longest log, because the user would rather lose records than wait. */
public final class UncleanElection {

    public static final String ENABLE = "unclean.leader.election.enable";

    private UncleanElection() {}

    /** @param byDefault the setting of the controller's node, for topics that have none */
    public static boolean isEnabled(TopicImage topic, boolean byDefault) {
        String enabled = topic.config().get(ENABLE);
        return enabled == null ? byDefault : Boolean.parseBoolean(enabled.strip());
    }

    /**
     * @param logs of running replicas, by node; replicas that did not describe theirs come last
     * @return nothing if there is a leader, or no replica is running
     */
    public static List<MetadataRecord> of(
            ClusterImage image, TopicImage topic, int index, Map<Integer, ReplicaLogInfo> logs) {
        PartitionState state = image.partition(topic, index);
        List<MetadataRecord> clean = UncleanRecovery.of(image, topic, index, logs);
        if (state.hasLeader() || !clean.isEmpty()) {
            return clean;
        }
        Map<Integer, ReplicaLogInfo> current = UncleanRecovery.current(image, state, logs);
        List<Integer> running = state.replicas().stream().filter(image.nodes()::isLive).toList();
        Optional<Integer> longest = UncleanRecovery.first(
                running.stream().filter(current::containsKey).toList(),
                UncleanRecovery.byLength(current).thenComparing(node -> !current.get(node).damaged()));
        return longest.or(() -> running.stream().findFirst())
                .<MetadataRecord>map(leader -> new MetadataRecord.PartitionSet(
                        topic.id(), index, state.ledBy(leader, List.of(leader), List.of()).withLastKnownElr(List.of())))
                .stream()
                .toList();
    }
}
