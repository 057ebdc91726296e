package io.millrace.broker.metadata;

import org.apache.kafka.common.config.ConfigResource;

/** How often records are kept where nobody said it: that follows the number of nodes. */
public final class Replication {

    /** As a replication factor: so many as is usual with so many nodes. */
    public static final int BY_NODES = -1;

    public static final String MIN_ISR = "min.insync.replicas";
    /** With two nodes, a second replica that must always be there makes a partition less available, and one that need not loses records. */
    private static final int ENOUGH = 3;

    private Replication() {
    }

    /** Replicas of a topic whose creator gave no number. */
    public static int factor(int nodes) {
        return nodes < ENOUGH ? 1 : ENOUGH;
    }

    /**
     * How many replicas must be in sync for a record to be acknowledged: by the topic, else by the cluster, else by the number of replicas. What a
     * single node's file says does not count, since all must agree on it (KIP-966).
     */
    public static int minIsr(ClusterImage image, TopicImage topic, int replicas) {
        String set = topic.config().get(MIN_ISR);
        if (set == null) {
            set = image.resources().of(ConfigResource.Type.BROKER, "").get(MIN_ISR);
        }
        int wanted = set != null ? Integer.parseInt(set.strip()) : usualMinIsr(replicas);
        return Math.min(wanted, replicas);
    }

    /** Where neither the topic nor the cluster says it. */
    public static int usualMinIsr(int replicas) {
        return replicas < ENOUGH ? 1 : 2;
    }
}
