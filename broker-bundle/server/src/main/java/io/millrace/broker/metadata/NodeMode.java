package io.millrace.broker.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Set;
import java.util.stream.Collectors;

/** What an operator has requested for a node. It survives the node's restarts. The names are stored. */
public enum NodeMode {
    ACTIVE,
    /** The node keeps its replicas, but leads only the partitions that no other node can lead. */
    MAINTENANCE,
    /** The node's replicas and its vote move to other nodes, and then it is unregistered. */
    DECOMMISSIONING;

    private static final String KIND = "node-mode";

    public static NodeMode of(ClusterImage image, int node) {
        byte[] mode = image.values().get(KIND, Integer.toString(node));
        return mode == null ? ACTIVE : valueOf(new String(mode, UTF_8));
    }

    /** Returns the nodes that are in maintenance or being decommissioned. */
    public static Set<Integer> draining(ClusterImage image) {
        return image.values().of(KIND).keySet().stream().map(Integer::valueOf).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the record that puts the node into this mode. */
    public MetadataRecord record(int node) {
        return new MetadataRecord.ValueSet(
                KIND, Integer.toString(node), this == ACTIVE ? null : name().getBytes(UTF_8));
    }
}
