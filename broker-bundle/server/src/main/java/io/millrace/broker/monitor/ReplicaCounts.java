package io.millrace.broker.monitor;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.replica.PartitionAssignment;

/**
 * Partition counts derived from the cluster image. Only a partition's leader counts its missing replicas, so that the
 * sum over all nodes is correct.
 *
 * @param partitions all partitions of the cluster
 * @param leaderless those without a leader
 * @param notPreferred those whose leader is not the preferred replica
 * @param led those that this node leads; the remaining counts are subsets of these
 * @param underReplicated a replica is not in the ISR
 * @param underMinIsr the ISR is below {@code min.insync.replicas}, so {@code acks=all} is rejected
 * @param atMinIsr the ISR is exactly at {@code min.insync.replicas}
 * @param reassigning replicas are being added or removed
 */
record ReplicaCounts(
        int partitions,
        int leaderless,
        int notPreferred,
        int led,
        int underReplicated,
        int underMinIsr,
        int atMinIsr,
        int reassigning) {

    static ReplicaCounts of(ClusterImage image, int node) {
        int[] counts = new int[8];
        for (TopicImage topic : image.topics()) {
            for (int index = 0; index < topic.partitions(); index++) {
                PartitionAssignment assigned = PartitionAssignment.of(image, topic, index);
                PartitionState state = assigned.state();
                counts[0]++;
                counts[1] += toInt(!state.hasLeader());
                counts[2] += toInt(state.leader() != state.replicas().getFirst());
                if (state.leader() == node) {
                    counts[3]++;
                    counts[4] += toInt(isUnderReplicated(state));
                    counts[5] += toInt(!assigned.hasEnoughInSync());
                    counts[6] += toInt(state.isr().size() == assigned.minIsr());
                    counts[7] +=
                            toInt(!state.adding().isEmpty() || !state.removing().isEmpty());
                }
            }
        }
        return new ReplicaCounts(
                counts[0], counts[1], counts[2], counts[3], counts[4], counts[5], counts[6], counts[7]);
    }

    /** A replica that is still being added does not count as missing. */
    static boolean isUnderReplicated(PartitionState state) {
        return state.isr().size() < state.establishedReplicaCount();
    }

    private static int toInt(boolean counts) {
        return counts ? 1 : 0;
    }
}
