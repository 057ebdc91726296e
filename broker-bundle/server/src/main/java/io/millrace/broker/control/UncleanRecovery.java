package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Elects a leader by comparing logs, when every live replica that should have all acknowledged records has restarted
 * after an unclean shutdown (KIP-966). Any one of them may have lost records undetected, so two are compared and the
 * longer log wins. With {@code write.caching} all may have lost records, so all are compared.
 */
public final class UncleanRecovery {

    private UncleanRecovery() {}

    /** Returns whether comparing logs could elect a leader now. */
    public static boolean isPossible(ClusterImage image, PartitionState state) {
        return !state.hasLeader()
                && state.lastKnownElr().stream().filter(image.nodes()::isLive).count() >= requiredLogs(state);
    }

    /**
     * @param logs the logs of live replicas, by node
     * @return no records if the partition must keep waiting
     */
    public static List<MetadataRecord> of(
            ClusterImage image, TopicImage topic, int index, Map<Integer, ReplicaLogInfo> logs) {
        PartitionState state = image.partition(topic, index);
        if (state.hasLeader()) {
            return List.of();
        }
        return leader(state, current(image, state, logs))
                .<MetadataRecord>map(leader -> new MetadataRecord.PartitionSet(
                        topic.id(), index, state.withLeader(leader, List.of(leader), state.elr())))
                .stream()
                .toList();
    }

    private static Optional<Integer> leader(PartitionState state, Map<Integer, ReplicaLogInfo> logs) {
        List<Integer> described =
                state.replicas().stream().filter(logs::containsKey).toList();
        List<Integer> compared =
                described.stream().filter(state.lastKnownElr()::contains).toList();
        boolean writeCaching = compared.stream().anyMatch(node -> logs.get(node).writeCaching());
        if (compared.size() < (writeCaching ? state.presumedComplete().size() : requiredLogs(state))) {
            return Optional.empty();
        }
        // A later epoch alone proves nothing: its records may have been replaced by committed ones of an earlier epoch.
        Comparator<Integer> order = Comparator.<Integer, Boolean>comparing(node -> compared.stream()
                        .map(logs::get)
                        .allMatch(other -> logs.get(node).contains(other, other.highWatermark())))
                .thenComparing(node -> !logs.get(node).damaged())
                .thenComparing(byLength(logs));
        return best(compared, order).map(best -> {
            ReplicaLogInfo log = logs.get(best);
            // A replica that had left the ISR leads only if it has all of that log, and more.
            List<Integer> longer = described.stream()
                    .filter(node -> !logs.get(node).damaged() && logs.get(node).endOffset() > log.endOffset())
                    .filter(node -> logs.get(node).contains(log, log.endOffset()))
                    .toList();
            return best(longer, byLength(logs)).orElse(best);
        });
    }

    private static int requiredLogs(PartitionState state) {
        return Math.clamp(state.presumedComplete().size(), 1, 2);
    }

    /** Returns the logs that come from live replicas at the partition's current leader epoch. */
    static Map<Integer, ReplicaLogInfo> current(
            ClusterImage image, PartitionState state, Map<Integer, ReplicaLogInfo> logs) {
        return logs.entrySet().stream()
                .filter(log ->
                        image.nodes().isLive(log.getKey()) && log.getValue().leaderEpoch() == state.leaderEpoch())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    static Comparator<Integer> byLength(Map<Integer, ReplicaLogInfo> logs) {
        return Comparator.<Integer>comparingInt(node -> logs.get(node).lastEpoch())
                .thenComparingLong(node -> logs.get(node).endOffset());
    }

    /** Returns the greatest node in that order. Ties go to the first, which is the preferred replica. */
    static Optional<Integer> best(List<Integer> nodes, Comparator<Integer> order) {
        return nodes.stream().reduce((best, next) -> order.compare(next, best) > 0 ? next : best);
    }
}
