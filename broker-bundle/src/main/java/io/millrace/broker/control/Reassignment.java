package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Moves a partition to other nodes (KIP-455): first it is on the old and the new ones, and when the new ones are in sync it leaves the old ones. No record is
 * on fewer nodes meanwhile than before.
 */
public final class Reassignment {

    private Reassignment() {
    }

    /** @param target the nodes that are to have the partition, the preferred leader first */
    public static PartitionState begin(PartitionState state, List<Integer> target) {
        // One that is under way ends where it began, as far as it is not part of the new one.
        PartitionState before = cancelled(state);
        List<Integer> adding = target.stream().filter(node -> !before.replicas().contains(node)).toList();
        List<Integer> removing = before.replicas().stream().filter(node -> !target.contains(node)).toList();
        List<Integer> all = Stream.concat(target.stream(), removing.stream()).toList();
        return new PartitionState(all, adding, removing, state.isr().stream().filter(all::contains).toList(), state.elr().stream().filter(all::contains).toList(),
                state.leader(), state.leaderEpoch(), state.partitionEpoch() + 1);
    }

    public static boolean isUnderWay(PartitionState state) {
        return !state.adding().isEmpty() || !state.removing().isEmpty();
    }

    /** How many replicas the partition has when a move that is under way is done. */
    public static int factor(PartitionState state) {
        return state.replicas().size() - state.removing().size();
    }

    /** The partition stays where it was. Who was to come goes, unless it leads: that one stays until another one does. */
    public static PartitionState cancelled(PartitionState state) {
        List<Integer> stay = state.replicas().stream().filter(node -> !state.adding().contains(node) || node == state.leader()).toList();
        return only(state, stay, state.leader(), state.leaderEpoch());
    }

    /** What is done by now: records for partitions whose new nodes are in sync. */
    public static List<MetadataRecord> completed(ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = image.partition(topic, index);
                if (isUnderWay(state) && state.isr().containsAll(state.adding()) && state.hasLeader()) {
                    complete(image, topic, state).ifPresent(next(records, topic, index));
                }
            }
        }
        return records;
    }

    private static Consumer<PartitionState> next(List<MetadataRecord> records, TopicImage topic, int index) {
        return state -> records.add(new MetadataRecord.PartitionSet(topic.id(), index, state));
    }

    private static Optional<PartitionState> complete(ClusterImage image, TopicImage topic, PartitionState state) {
        List<Integer> stay = state.replicas().stream().filter(node -> !state.removing().contains(node)).toList();
        List<Integer> inSync = state.isr().stream().filter(stay::contains).toList();
        if (inSync.size() < Replication.minIsr(image, topic, stay.size())) {
            return Optional.empty();
        }
        boolean stays = stay.contains(state.leader());
        int leader = stays ? state.leader() : stay.stream().filter(inSync::contains).filter(image::isLive).findFirst().orElse(PartitionState.NO_LEADER);
        return leader == PartitionState.NO_LEADER ? Optional.empty()
                : Optional.of(only(state, stay, leader, stays ? state.leaderEpoch() : state.leaderEpoch() + 1));
    }

    private static PartitionState only(PartitionState state, List<Integer> stay, int leader, int leaderEpoch) {
        return new PartitionState(stay, List.of(), List.of(), state.isr().stream().filter(stay::contains).toList(),
                state.elr().stream().filter(stay::contains).toList(), leader, leaderEpoch, state.partitionEpoch() + 1);
    }
}
