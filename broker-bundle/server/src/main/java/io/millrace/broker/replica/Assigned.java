package io.millrace.broker.replica;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterNodes;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import org.apache.kafka.common.Uuid;

/**
 * What the image says of a partition that a replica must know. Immutable.
 *
 * @param minIsr how many replicas must be in sync for a record to be acknowledged
 */
public record Assigned(Uuid topic, int index, PartitionState state, ClusterNodes nodes, int minIsr) {

    public static Assigned of(ClusterImage image, TopicImage topic, int index) {
        PartitionState state = image.partition(topic, index);
        return new Assigned(topic.id(), index, state, image.nodes(), Replication.minIsr(image, topic, state.established()));
    }

    /** Whether records can be acknowledged; if not, a producer that wants that is refused before anything is written. */
    public boolean hasEnoughInSync() {
        return state.isr().size() >= minIsr;
    }
}
