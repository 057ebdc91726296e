package io.millrace.broker.request;

import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * Where a partition is led, for a client that thought otherwise: so it need not ask for metadata first (KIP-951).
 *
 * @param leader the node's id, or -1
 * @param epoch  of its leadership, or -1
 * @param node   where the client reaches it
 */
public record LeaderHint(int leader, int epoch, Optional<Node> node) {

    public static LeaderHint of(ClusterMetadata metadata, TopicPartition partition, Endpoint endpoint) {
        return metadata.partition(partition)
                .map(state -> new LeaderHint(state.leader(), state.leaderEpoch(), new NodeAddresses(endpoint, metadata.image().nodes()).node(state.leader())))
                .orElse(new LeaderHint(PartitionState.NO_LEADER, -1, Optional.empty()));
    }
}
