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

    private IsrChange() {}

    public static Decision decide(ClusterImage image, IsrChangeRequest request) {
        Optional<TopicImage> topic = image.topic(request.topic());
        if (topic.isEmpty()) {
            return Decision.rejected(Errors.UNKNOWN_TOPIC_ID);
        }
        if (request.index() < 0 || request.index() >= topic.get().partitions()) {
            return Decision.rejected(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        PartitionState state = image.partition(topic.get(), request.index());
        Errors error = checkLeaderFencingAndIsr(state, image.nodes(), request);
        if (error != Errors.NONE) {
            return Decision.rejected(error);
        }
        int minIsr = Replication.minIsr(image, topic.get(), state.establishedReplicaCount());
        List<Integer> isr =
                state.replicas().stream().filter(request.isr()::containsKey).toList();
        // Bump the partition epoch even if the ISR is unchanged, so that an earlier request still in flight is
        // rejected.
        return Decision.accepted(List.of(new MetadataRecord.PartitionSet(
                request.topic(),
                request.index(),
                new LeaderElection(image.nodes()::isLive, minIsr).shrinkOrExpandIsr(state, isr))));
    }

    private static Errors checkLeaderFencingAndIsr(PartitionState state, ClusterNodes nodes, IsrChangeRequest request) {
        if (!nodes.isLive(request.leader(), request.leaderBrokerEpoch())) {
            return Errors.STALE_BROKER_EPOCH;
        }
        if (request.leaderEpoch() < state.leaderEpoch()) {
            return Errors.FENCED_LEADER_EPOCH;
        }
        if (request.leaderEpoch() > state.leaderEpoch() || request.partitionEpoch() > state.partitionEpoch()) {
            // The leader has seen newer metadata than this controller, so there is a newer controller.
            return Errors.NOT_CONTROLLER;
        }
        if (request.partitionEpoch() < state.partitionEpoch()) {
            return Errors.INVALID_UPDATE_VERSION;
        }
        if (request.leader() != state.leader()
                || !request.isr().containsKey(request.leader())
                || !state.replicas().containsAll(request.isr().keySet())) {
            return Errors.INVALID_REQUEST;
        }
        return request.isr().entrySet().stream().allMatch(member -> nodes.isLive(member.getKey(), member.getValue()))
                ? Errors.NONE
                : Errors.INELIGIBLE_REPLICA;
    }
}
