package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterNodes;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * Validates and applies a leader's ISR shrink or ISR expansion: a compare-and-set on the partition epoch, with Kafka's
 * error codes. Leader fencing rejects a request with a stale leader epoch or broker epoch.
 */
public final class IsrChange {

    private IsrChange() {
    }

    public static Decision decide(ClusterImage image, IsrWish wish) {
        Optional<TopicImage> topic = image.topic(wish.topic());
        if (topic.isEmpty()) {
            return Decision.refused(Errors.UNKNOWN_TOPIC_ID);
        }
        if (wish.index() < 0 || wish.index() >= topic.get().partitions()) {
            return Decision.refused(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        PartitionState state = image.partition(topic.get(), wish.index());
        Errors error = check(state, image.nodes(), wish);
        if (error != Errors.NONE) {
            return Decision.refused(error);
        }
        int minIsr = Replication.minIsr(image, topic.get(), state.established());
        List<Integer> inSync = state.replicas().stream().filter(wish.isr()::containsKey).toList();
        // Bump the partition epoch even if the ISR is unchanged, so that an earlier request still in flight is
        // rejected.
        return Decision.done(List.of(new MetadataRecord.PartitionSet(wish.topic(), wish.index(),
                new Election(image.nodes()::isLive, minIsr).withIsr(state, inSync))));
    }

    private static Errors check(PartitionState state, ClusterNodes nodes, IsrWish wish) {
        if (!nodes.isLive(wish.leader(), wish.leaderNodeEpoch())) {
            return Errors.STALE_BROKER_EPOCH;
        }
        if (wish.leaderEpoch() < state.leaderEpoch()) {
            return Errors.FENCED_LEADER_EPOCH;
        }
        if (wish.leaderEpoch() > state.leaderEpoch() || wish.partitionEpoch() > state.partitionEpoch()) {
            // The leader has seen newer metadata than this controller, so there is a newer controller.
            return Errors.NOT_CONTROLLER;
        }
        if (wish.partitionEpoch() < state.partitionEpoch()) {
            return Errors.INVALID_UPDATE_VERSION;
        }
        if (wish.leader() != state.leader() || !wish.isr().containsKey(wish.leader()) || !state.replicas().containsAll(wish.isr().keySet())) {
            return Errors.INVALID_REQUEST;
        }
        return wish.isr().entrySet().stream().allMatch(member -> nodes.isLive(member.getKey(), member.getValue())) ? Errors.NONE : Errors.INELIGIBLE_REPLICA;
    }
}
