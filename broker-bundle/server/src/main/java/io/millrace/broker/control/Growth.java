package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Placement;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds replicas to topics that were created without a replication factor, up to the default for the cluster's size.
 * Works in batches, internal topics first.
 */
public final class Growth {

    private static final int AT_ONCE = 200;

    private Growth() {
    }

    /** Returns the next batch of reassignments. The new replicas join the ISR once they have caught up. */
    public static List<MetadataRecord> next(ClusterImage image) {
        int wanted = Replication.factor(image.nodes().live().size());
        List<MetadataRecord> grown = new ArrayList<>();
        if (wanted == 1) {
            return grown;
        }
        Placement placement = Placement.of(image);
        grow(image, placement, wanted, true, grown);
        grow(image, placement, wanted, false, grown);
        return grown;
    }

    private static void grow(ClusterImage image, Placement placement, int wanted, boolean internal, List<MetadataRecord> grown) {
        for (TopicImage topic : image.topics()) {
            if (topic.isInternal() != internal || !image.followsNodes(topic)) {
                continue;
            }
            for (int index = 0; index < topic.partitions() && grown.size() < AT_ONCE; index++) {
                PartitionState state = image.partition(topic, index);
                if (state.replicas().size() < wanted && !Reassignment.isUnderWay(state) && state.hasLeader()) {
                    grown.add(new MetadataRecord.PartitionSet(topic.id(), index, Reassignment.begin(state, state.replicas(), placement.grown(state.replicas(), wanted))));
                }
            }
        }
    }
}
