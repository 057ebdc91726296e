package io.millrace.broker.request;

import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * The current leader of a partition, for a client with stale metadata. It saves a metadata request (KIP-951).
 *
 * @param leader the leader's node ID, or -1
 * @param epoch the leader epoch, or -1
 * @param node the leader's address for this client
 */
public record LeaderHint(int leader, int epoch, Optional<Node> node) {

    public static LeaderHint of(ClusterMetadata metadata, TopicPartition partition, Endpoint endpoint) {
        return metadata.partition(partition)
                .map(state -> new LeaderHint(
                        state.leader(),
                        state.leaderEpoch(),
                        new NodeAddresses(endpoint, metadata.image().nodes()).node(state.leader())))
                .orElse(new LeaderHint(PartitionState.NO_LEADER, -1, Optional.empty()));
    }
}
