package io.millrace.broker.replica;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterNodes;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import org.apache.kafka.common.Uuid;

/**
 * The part of the cluster image that a replica needs for its partition. Immutable.
 *
 * @param minIsr the effective {@code min.insync.replicas}
 */
public record PartitionAssignment(Uuid topic, int index, PartitionState state, ClusterNodes nodes, int minIsr) {

    public static PartitionAssignment of(ClusterImage image, TopicImage topic, int index) {
        PartitionState state = image.partition(topic, index);
        return new PartitionAssignment(
                topic.id(),
                index,
                state,
                image.nodes(),
                Replication.minIsr(image, topic, state.establishedReplicaCount()));
    }

    /** Whether the ISR is large enough for {@code acks=all}. If not, such a request is rejected before any write. */
    public boolean hasEnoughInSync() {
        return state.isr().size() >= minIsr;
    }
}
