package io.millrace.broker.handler;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * A partition as it is described to clients.
 *
 * @param state the state in the cluster image, without a leader if the leader is offline
 * @param offline the replicas whose node is down or whose disk has failed
 */
record DescribedPartition(PartitionState state, List<Integer> offline) {

    static DescribedPartition of(ClusterMetadata metadata, TopicImage topic, int index) {
        ClusterImage image = metadata.image();
        PartitionState state = metadata.partition(topic, index);
        int self = metadata.self().id();
        // A node knows only the state of its own disks.
        boolean failedHere = state.leader() == self && !metadata.isOnline(new TopicPartition(topic.name(), index));
        List<Integer> offline = state.replicas().stream()
                .filter(node -> !image.isLive(node) || failedHere && node == self)
                .toList();
        return new DescribedPartition(offline.contains(state.leader()) ? state.withoutLeader() : state, offline);
    }

    short errorCode() {
        return (state.hasLeader() ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE).code();
    }
}
