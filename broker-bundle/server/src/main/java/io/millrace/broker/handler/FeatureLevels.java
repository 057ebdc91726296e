package io.millrace.broker.handler;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataVersion;
import java.util.HashMap;
import java.util.Map;

/** The features of a cluster (KIP-584). Their levels follow from the releases of its nodes. */
final class FeatureLevels {

    /** At level 2, producers bump their epoch with every transaction (KIP-890). */
    private static final Map<String, Short> TRANSACTIONS = Map.of("transaction.version", (short) 2);

    /** Kafka's levels for consumer groups, share groups with dead-letter topics, and streams groups. */
    private static final Map<String, Short> GROUPS =
            Map.of("group.version", (short) 1, "share.version", (short) 2, "streams.version", (short) 1);

    private FeatureLevels() {}

    /** Returns the highest level of each feature that this release supports. The lowest is 0. */
    static Map<String, Short> supported() {
        Map<String, Short> levels = new HashMap<>(TRANSACTIONS);
        levels.put(MetadataVersion.FEATURE, MetadataVersion.LATEST);
        levels.putAll(GROUPS);
        return levels;
    }

    /** Returns the levels in force. A feature that is absent has level 0. */
    static Map<String, Short> finalized(ClusterImage image) {
        Map<String, Short> levels = new HashMap<>(TRANSACTIONS);
        levels.put(MetadataVersion.FEATURE, image.nodes().metadataVersion());
        if (MetadataVersion.usable(image) >= MetadataVersion.BALANCING_AND_GROUPS) {
            levels.putAll(GROUPS);
        }
        return levels;
    }
}
