package io.millrace.broker.metadata;

import org.apache.kafka.common.config.ConfigResource;

/** The default replication factor and {@code min.insync.replicas}, which depend on the cluster's size. */
public final class Replication {

    /** The replication factor that stands for the default for the cluster's size. */
    public static final int BY_CLUSTER_SIZE = -1;

    public static final String MIN_ISR = "min.insync.replicas";
    /**
     * The smallest cluster that replicates by default. With two nodes, a second replica either is required, which
     * lowers availability, or is optional, which can lose records.
     */
    private static final int FULL_FACTOR = 3;

    private Replication() {}

    /** Returns the replication factor of a topic that was created without one. */
    public static int defaultFactor(int nodes) {
        return nodes < FULL_FACTOR ? 1 : FULL_FACTOR;
    }

    /**
     * Returns how many replicas must be in sync to acknowledge a record: the topic's setting, else the cluster's, else
     * the default for the replica count. A node's own configuration file does not count, because all nodes must agree
     * on the value (KIP-966).
     */
    public static int minIsr(ClusterImage image, TopicImage topic, int replicas) {
        String configured = topic.config().get(MIN_ISR);
        if (configured == null) {
            configured = image.resources().of(ConfigResource.Type.BROKER, "").get(MIN_ISR);
        }
        int minIsr = configured != null ? Integer.parseInt(configured.strip()) : defaultMinIsr(replicas);
        return Math.min(minIsr, replicas);
    }

    /** Returns the minimum ISR if neither the topic nor the cluster sets it. */
    public static int defaultMinIsr(int replicas) {
        return replicas < FULL_FACTOR ? 1 : 2;
    }
}
