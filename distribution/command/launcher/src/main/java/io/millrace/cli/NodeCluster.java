package io.millrace.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The Kafka cluster of a node, as its REST API describes it.
 *
 * @param bootstrap  addresses that are right on the node's machine; from here they may lead elsewhere
 * @param isExternal whether the node runs on somebody else's Kafka ({@code start --kafka})
 */
record NodeCluster(String id, String bootstrap, boolean isExternal) {

    /** Blocks. */
    static NodeCluster of(Rest node) throws IOException {
        try {
            if (node.get("/status/kafka") instanceof Map<?, ?> kafka && kafka.get("cluster_id") instanceof String id && kafka.get("bootstrap") instanceof String bootstrap) {
                return new NodeCluster(id, bootstrap, Boolean.TRUE.equals(kafka.get("external")));
            }
        } catch (Rest.Refusal refusal) {
            if (refusal.status() != 404 && refusal.status() != 403) {
                throw refusal;
            }
        }
        // Earlier releases need two requests, and the right to describe the cluster.
        if (node.get("/status") instanceof Map<?, ?> status && status.get("listen") instanceof Map<?, ?> listen && listen.get("kafka") instanceof String bootstrap
                && node.get("/") instanceof Map<?, ?> root && root.get("kafka_cluster_id") instanceof String id) {
            return new NodeCluster(id, bootstrap, false);
        }
        throw new IOException("the REST address does not report a Kafka listener; is it Millrace? Name the broker with --bootstrap");
    }

    /** The node's own topics where the broker does not know that they are internal; the built-in broker marks and protects them itself. Blocks. */
    Set<String> unmarkedInternalTopics(Rest node) throws IOException {
        return isExternal && node.get("/topics?internal=true") instanceof List<?> names ? names.stream().map(String::valueOf).collect(Collectors.toSet()) : Set.of();
    }
}
