package io.millrace.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The Kafka cluster of a node, as its REST API describes it.
 *
 * @param bootstrap addresses that are valid on the node's host; from this host they may reach another cluster
 * @param isExternal whether the node runs on an external Kafka cluster ({@code start --kafka})
 */
record NodeCluster(String id, String bootstrap, boolean isExternal) {

    /** Fetches the description from the node. Blocks. */
    static NodeCluster of(Rest node) throws IOException {
        try {
            if (node.get("/status/kafka") instanceof Map<?, ?> kafka
                    && kafka.get("cluster_id") instanceof String id
                    && kafka.get("bootstrap") instanceof String bootstrap) {
                return new NodeCluster(id, bootstrap, Boolean.TRUE.equals(kafka.get("external")));
            }
        } catch (Rest.Refusal e) {
            if (e.status() != 404 && e.status() != 403) {
                throw e;
            }
        }
        // Earlier releases need two requests, and the Describe permission on the cluster.
        if (node.get("/status") instanceof Map<?, ?> status
                && status.get("listen") instanceof Map<?, ?> listen
                && listen.get("kafka") instanceof String bootstrap
                && node.get("/") instanceof Map<?, ?> root
                && root.get("kafka_cluster_id") instanceof String id) {
            return new NodeCluster(id, bootstrap, false);
        }
        throw new IOException(
                "the REST API does not report a Kafka listener; check that it is a Millrace node, or specify a broker"
                        + " with --bootstrap");
    }

    /**
     * Returns the node's internal topics if an external cluster does not know them as internal. The built-in broker
     * marks and protects them itself. Blocks.
     */
    Set<String> unmarkedInternalTopics(Rest node) throws IOException {
        return isExternal && node.get("/topics?internal=true") instanceof List<?> names
                ? names.stream().map(String::valueOf).collect(Collectors.toSet())
                : Set.of();
    }
}
