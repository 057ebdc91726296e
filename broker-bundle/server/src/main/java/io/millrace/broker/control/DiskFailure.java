package io.millrace.broker.control;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.Replication;
import io.millrace.broker.metadata.TopicImage;
import java.util.List;

/**
 * Moves leadership away from a live node whose disk cannot store a partition's records, if another replica can lead.
 */
public final class DiskFailure {

    private DiskFailure() {}

    /**
     * Takes the node out of the ISR and elects another leader.
     *
     * @param failed true if the disk has failed and cannot be read either; false if it is only full
     * @return no records if no other node can lead, because a full disk can still serve reads
     */
    public static List<MetadataRecord> withdraw(
            ClusterImage image, TopicImage topic, int partition, int node, boolean failed) {
        PartitionState state = image.partition(topic, partition);
        LeaderElection election = new LeaderElection(
                id -> id != node && image.nodes().isLive(id),
                Replication.minIsr(image, topic, state.establishedReplicaCount()));
        PartitionState next = failed ? election.electAfterDataLoss(state, node) : election.elect(state);
        return next.equals(state) || !next.hasLeader()
                ? List.of()
                : List.of(new MetadataRecord.PartitionSet(topic.id(), partition, next));
    }

    /**
     * Handles missing or corrupt records in the node's log. The node leaves the ISR, and the leader epoch is bumped so
     * that the leader forgets the replica's progress.
     *
     * @return no records if no other node can lead, because there is then no source for a repair
     */
    public static List<MetadataRecord> onLogDamage(ClusterImage image, TopicImage topic, int partition, int node) {
        PartitionState state = image.partition(topic, partition);
        LeaderElection election = new LeaderElection(
                id -> id != node && image.nodes().isLive(id),
                Replication.minIsr(image, topic, state.establishedReplicaCount()));
        PartitionState next = election.electAfterDataLoss(state, node);
        if (!next.hasLeader()) {
            // A follower that cannot replicate past the damage never joins the ISR, although it may have all committed
            // records. Unclean recovery then compares the logs.
            if (state.leader() != node || state.lastKnownElr().stream().noneMatch(image.nodes()::isLive)) {
                return List.of();
            }
            next = election.electAfterUncleanShutdown(state, node);
        }
        return List.of(new MetadataRecord.PartitionSet(
                topic.id(),
                partition,
                next.leaderEpoch() == state.leaderEpoch()
                        ? next.withLeader(next.leader(), next.isr(), next.elr())
                        : next));
    }
}
