package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.NodeMode;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Preferred leader election: moves leadership back to the preferred replicas, to rebalance after an outage. */
public final class PreferredLeaders {

    private PreferredLeaders() {}

    /** Returns the state with the preferred replica as leader; empty if it already is, or cannot be. */
    public static Optional<PartitionState> elected(ClusterImage image, PartitionState state) {
        int preferred = state.replicas().getFirst();
        boolean isEligible = state.hasLeader()
                && state.leader() != preferred
                && state.isr().contains(preferred)
                && image.isLive(preferred)
                && NodeMode.of(image, preferred) == NodeMode.ACTIVE;
        return isEligible ? Optional.of(state.withLeader(preferred, state.isr(), state.elr())) : Optional.empty();
    }

    /** Returns the elections that move leadership off the nodes that are in maintenance or being decommissioned. */
    public static List<MetadataRecord> drain(ClusterImage image) {
        Set<Integer> draining = NodeMode.draining(image);
        List<MetadataRecord> records = new ArrayList<>();
        if (draining.isEmpty()) {
            return records;
        }
        Map<Integer, Integer> elected = new HashMap<>();
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionState state = image.partition(topic, index);
                Optional<Integer> successor = !draining.contains(state.leader())
                        ? Optional.empty()
                        : state.isr().stream()
                                .filter(node -> !draining.contains(node) && image.isLive(node))
                                .min(Comparator.comparingInt(node -> elected.getOrDefault(node, 0)));
                if (successor.isPresent()) {
                    elected.merge(successor.get(), 1, Integer::sum);
                    records.add(new MetadataRecord.PartitionSet(
                            topic.id(), index, state.withLeader(successor.get(), state.isr(), state.elr())));
                }
            }
        }
        return records;
    }

    /** Returns the elections for all partitions in one batch. */
    public static List<MetadataRecord> next(ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                int partition = index;
                elected(image, image.partition(topic, index))
                        .ifPresent(state -> records.add(new MetadataRecord.PartitionSet(topic.id(), partition, state)));
            }
        }
        return records;
    }
}
