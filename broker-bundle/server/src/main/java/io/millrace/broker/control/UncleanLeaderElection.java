package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Unclean leader election: elects the live replica with the longest log, which may lose acknowledged records. */
public final class UncleanLeaderElection {

    public static final String ENABLE = "unclean.leader.election.enable";

    private UncleanLeaderElection() {}

    /** @param byDefault the controller node's setting, used for topics that do not set it */
    public static boolean isEnabled(TopicImage topic, boolean byDefault) {
        String enabled = topic.config().get(ENABLE);
        return enabled == null ? byDefault : Boolean.parseBoolean(enabled.strip());
    }

    /**
     * @param logs the logs of live replicas, by node; replicas that reported none are chosen last
     * @return no records if the partition has a leader, or no live replica
     */
    public static List<MetadataRecord> of(
            ClusterImage image, TopicImage topic, int index, Map<Integer, ReplicaLogInfo> logs) {
        PartitionState state = image.partition(topic, index);
        List<MetadataRecord> clean = UncleanRecovery.of(image, topic, index, logs);
        if (state.hasLeader() || !clean.isEmpty()) {
            return clean;
        }
        Map<Integer, ReplicaLogInfo> current = UncleanRecovery.current(image, state, logs);
        List<Integer> running =
                state.replicas().stream().filter(image.nodes()::isLive).toList();
        Optional<Integer> longest = UncleanRecovery.best(
                running.stream().filter(current::containsKey).toList(),
                UncleanRecovery.byLength(current)
                        .thenComparing(node -> !current.get(node).damaged()));
        return longest
                .or(() -> running.stream().findFirst())
                .<MetadataRecord>map(leader -> new MetadataRecord.PartitionSet(
                        topic.id(),
                        index,
                        state.withLeader(leader, List.of(leader), List.of()).withLastKnownElr(List.of())))
                .stream()
                .toList();
    }
}
