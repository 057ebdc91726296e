package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.List;

/** A node is there, but its disk takes no records of a partition: others lead it, if they can. */
public final class DiskTrouble {

    private DiskTrouble() {
    }

    /**
     * @param failed whether what the disk had cannot be read either; else it is full
     * @return nothing if no other node can lead, since reading goes on where the disk is only full
     */
    public static List<MetadataRecord> withdrawn(ClusterImage image, TopicImage topic, int partition, int node, boolean failed) {
        PartitionState state = image.partition(topic, partition);
        Election others = new Election(id -> id != node && image.nodes().isLive(id), Replication.minIsr(image, topic, state.established()));
        PartitionState next = failed ? others.lost(state, node) : others.settled(state);
        return next.equals(state) || !next.hasLeader() ? List.of() : List.of(new MetadataRecord.PartitionSet(topic.id(), partition, next));
    }

    /**
     * The node has found missing or corrupt records in its log. It leaves the ISR, and the leader epoch rises so that the leader forgets how far it was.
     *
     * @return nothing if no other node can lead, so that there is nothing to repair the log from
     */
    public static List<MetadataRecord> damaged(ClusterImage image, TopicImage topic, int partition, int node) {
        PartitionState state = image.partition(topic, partition);
        Election others = new Election(id -> id != node && image.nodes().isLive(id), Replication.minIsr(image, topic, state.established()));
        PartitionState next = others.lost(state, node);
        if (!next.hasLeader()) {
            // A replica that cannot get past the damage never joins the ISR, though it may have all that is committed: the logs are compared.
            if (state.leader() != node || state.lastKnownElr().stream().noneMatch(image.nodes()::isLive)) {
                return List.of();
            }
            next = others.unverified(state, node);
        }
        return List.of(new MetadataRecord.PartitionSet(topic.id(), partition,
                next.leaderEpoch() == state.leaderEpoch() ? next.ledBy(next.leader(), next.isr(), next.elr()) : next));
    }
}
