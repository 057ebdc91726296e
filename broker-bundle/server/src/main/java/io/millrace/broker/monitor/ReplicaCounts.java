package io.millrace.broker.monitor;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.replica.Assigned;

/**
 * How many partitions are how, by the cluster's image. What replicas are missing is counted by the partition's leader, so that the sum over all nodes is right.
 *
 * @param partitions      of the cluster
 * @param leaderless      those of them that nobody leads
 * @param notPreferred    those that another node leads than the first of their replicas
 * @param led             by this node, as are all that follow
 * @param underReplicated some replica is not in sync
 * @param underMinIsr     {@code acks=all} is refused
 * @param atMinIsr        it would be, were one replica less in sync
 * @param reassigning     replicas come or go
 */
record ReplicaCounts(int partitions, int leaderless, int notPreferred, int led, int underReplicated, int underMinIsr, int atMinIsr, int reassigning) {

    static ReplicaCounts of(ClusterImage image, int node) {
        int[] counts = new int[8];
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                Assigned assigned = Assigned.of(image, topic, index);
                PartitionState state = assigned.state();
                counts[0]++;
                counts[1] += one(!state.hasLeader());
                counts[2] += one(state.leader() != state.replicas().getFirst());
                if (state.leader() == node) {
                    counts[3]++;
                    counts[4] += one(isUnderReplicated(state));
                    counts[5] += one(!assigned.hasEnoughInSync());
                    counts[6] += one(state.isr().size() == assigned.minIsr());
                    counts[7] += one(!state.adding().isEmpty() || !state.removing().isEmpty());
                }
            }
        }
        return new ReplicaCounts(counts[0], counts[1], counts[2], counts[3], counts[4], counts[5], counts[6], counts[7]);
    }

    /** One that is still to come for the first time is not missing. */
    static boolean isUnderReplicated(PartitionState state) {
        return state.isr().size() < state.established();
    }

    private static int one(boolean counts) {
        return counts ? 1 : 0;
    }
}
