package io.millrace.broker.handler;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * A partition as clients are told of it.
 *
 * @param state   by the cluster image; without a leader if that one is not there
 * @param offline replicas whose node is not there or whose disk failed
 */
record DescribedPartition(PartitionState state, List<Integer> offline) {

    static DescribedPartition of(ClusterMetadata metadata, TopicImage topic, int index) {
        ClusterImage image = metadata.image();
        PartitionState state = metadata.partition(topic, index);
        int self = metadata.self().id();
        // A node knows its own disks only.
        boolean failedHere = state.leader() == self && !metadata.isOnline(new TopicPartition(topic.name(), index));
        List<Integer> offline = state.replicas().stream().filter(node -> !image.isLive(node) || failedHere && node == self).toList();
        return new DescribedPartition(offline.contains(state.leader()) ? state.withoutLeader() : state, offline);
    }

    short errorCode() {
        return (state.hasLeader() ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE).code();
    }
}
