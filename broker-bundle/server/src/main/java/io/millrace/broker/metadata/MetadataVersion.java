package io.millrace.broker.metadata;

import io.millrace.broker.config.SchemaValidationKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * Which metadata records a cluster may write. Each node registers the highest version that it can read, and the version
 * rises only when every registered node supports it, so that releases can be mixed during a rolling upgrade (KIP-778).
 * It never falls.
 */
public final class MetadataVersion {

    /** Not Kafka's {@code metadata.version}, whose levels Kafka's tools translate into Kafka releases. */
    public static final String FEATURE = "millrace.metadata.version";

    /** The version of releases that do not register one. */
    public static final short INITIAL = 0;

    /** Partitions have a last known ELR, and nodes describe their logs to the controller. */
    public static final short UNCLEAN_RECOVERY = 1;

    /** Topics may have the {@link SchemaValidationKeys}, on which earlier releases fail. */
    public static final short SCHEMA_VALIDATION = 2;

    /** The controller balances replicas, connector tasks run on all nodes, and groups may use the newer protocols. */
    public static final short BALANCING_AND_GROUPS = 3;

    /** Topics may be tiered, so that a local log is not the whole log. */
    public static final short TIERED_STORAGE = 4;

    public static final short LATEST = TIERED_STORAGE;

    private static final String DEAD_LETTERS = "errors.deadletterqueue.group.enable";

    private MetadataVersion() {}

    /** Returns the highest version that a node with these registered features can read. */
    public static short supportedBy(Map<String, Short> features) {
        return features.getOrDefault(FEATURE, INITIAL);
    }

    /** Returns the version whose features may be used: that of the cluster, or the latest on a single node. */
    public static short usable(ClusterImage image) {
        return image.nodes().isEmpty() ? LATEST : image.nodes().metadataVersion();
    }

    /** Returns whether the cluster may use the balancer's records and requests. False on a standalone node. */
    public static boolean isBalancing(ClusterImage image) {
        return image.nodes().metadataVersion() >= BALANCING_AND_GROUPS;
    }

    /** @throws InvalidConfigurationException if a node of the cluster may not know one of the topic settings */
    static void checkTopicConfig(ClusterImage image, Map<String, String> config) {
        short version = image.nodes().metadataVersion();
        for (String name : config.keySet()) {
            if (SchemaValidationKeys.contains(name) && !image.nodes().isEmpty() && version < SCHEMA_VALIDATION) {
                throw new InvalidConfigurationException(name + " requires metadata version " + SCHEMA_VALIDATION
                        + ", but the cluster is at " + version + "; upgrade all nodes first");
            }
            if (name.equals(DEAD_LETTERS)
                    && Boolean.parseBoolean(config.get(name))
                    && !image.nodes().isEmpty()
                    && version < BALANCING_AND_GROUPS) {
                throw new InvalidConfigurationException(name + " requires metadata version " + BALANCING_AND_GROUPS
                        + ", but the cluster is at " + version + "; upgrade all nodes first");
            }
        }
    }

    /**
     * Returns the records that raise the version to what all nodes support, including stopped ones; none if the version
     * is already that high.
     */
    public static List<MetadataRecord> upgrade(ClusterImage image) {
        int common = image.nodes().all().stream()
                .mapToInt(node -> supportedBy(node.features()))
                .min()
                .orElse(INITIAL);
        short next = (short) Math.min(common, LATEST);
        if (next <= image.nodes().metadataVersion()) {
            return List.of();
        }
        List<MetadataRecord> records = new ArrayList<>(List.of(new MetadataRecord.MetadataVersionSet(next)));
        if (next >= BALANCING_AND_GROUPS && !isBalancing(image)) {
            records.addAll(PinnedPartitions.beforeUpgrade(image));
        }
        return records;
    }
}
