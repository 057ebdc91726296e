package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Placement;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;

/** Topics whose creator named no number of replicas get as many as is usual with so many nodes. Internal topics come first, then a few at a time. */
public final class Growth {

    private static final int AT_ONCE = 200;

    private Growth() {
    }

    /** @return the next partitions that get replicas; they are in sync once they have everything */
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
