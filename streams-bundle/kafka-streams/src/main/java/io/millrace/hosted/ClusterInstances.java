package io.millrace.hosted;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.Cluster.Subscription;
import io.millrace.api.cluster.ClusterNode;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Treats the nodes of a cluster as the instances of one Kafka Streams application. Each node's
 * {@code group.instance.id} and transactional ids identify the node. When a node dies, the others can therefore remove
 * its group members and abort its transactions without waiting for a timeout. Thread-safe.
 */
final class ClusterInstances {

    private static final String UUID_REGEX = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";
    private static final Pattern PROCESS_ID = Pattern.compile("-" + UUID_REGEX + "(?=-\\d+$)");
    /** The heartbeat bounds how soon a rebalance is noticed. The session timeout covers undetected node failures. */
    private static final String HEARTBEAT_INTERVAL_MS = "500";

    private static final String SESSION_TIMEOUT_MS = "10000";

    private final Supplier<Cluster> cluster;
    private final IntSupplier nodeId;

    /** @param cluster returns null while no broker is available */
    ClusterInstances(Supplier<Cluster> cluster, IntSupplier nodeId) {
        this.cluster = cluster;
        this.nodeId = nodeId;
    }

    boolean isClustered() {
        Cluster current = cluster.get();
        return current != null && current.isShared();
    }

    /** Returns the cluster, unless this node is alone or has no broker. */
    Optional<Cluster> sharedCluster() {
        return Optional.ofNullable(cluster.get()).filter(Cluster::isShared);
    }

    int nodeId() {
        return nodeId.getAsInt();
    }

    Set<Integer> liveNodes() {
        Cluster current = cluster.get();
        return current == null
                ? Set.of()
                : current.nodes().stream()
                        .filter(ClusterNode::live)
                        .map(ClusterNode::id)
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Adds the settings for static group membership if this node is part of a cluster. */
    void configure(String job, Properties properties) {
        if (isClustered()) {
            properties.put("main.consumer.group.instance.id", groupInstanceId(job, nodeId.getAsInt()));
            // The two depend on each other, so a program that sets one keeps Kafka's default for the other.
            if (Stream.of("", "consumer.", "main.consumer.")
                    .noneMatch(prefix -> properties.containsKey(prefix + "session.timeout.ms")
                            || properties.containsKey(prefix + "heartbeat.interval.ms"))) {
                properties.put("main.consumer.session.timeout.ms", SESSION_TIMEOUT_MS);
                properties.put("main.consumer.heartbeat.interval.ms", HEARTBEAT_INTERVAL_MS);
            }
        }
    }

    private static String groupInstanceId(String job, int node) {
        return job + "-node-" + node;
    }

    /**
     * Replaces the process id in a Kafka Streams transactional id, which can change, by one derived from the node id.
     */
    String transactionalId(String original) {
        return isClustered() ? PROCESS_ID.matcher(original).replaceFirst("-" + processId(nodeId.getAsInt())) : original;
    }

    private static String processId(int node) {
        return UUID.nameUUIDFromBytes(("node " + node).getBytes(StandardCharsets.US_ASCII))
                .toString();
    }

    /** Returns whether a member id or transactional id of the job belongs to another live node. */
    boolean belongsToAnotherLiveNode(String job, String id) {
        int localId = nodeId.getAsInt();
        return liveNodes().stream()
                .filter(node -> node != localId)
                .anyMatch(node -> id.startsWith(groupInstanceId(job, node) + "-")
                        || id.startsWith(job + "-" + processId(node) + "-"));
    }

    /** Runs a cleanup on the live node with the lowest id whenever a node goes offline. */
    Subscription onNodeLoss(Runnable cleanup) {
        Cluster current = cluster.get();
        if (current == null) {
            return () -> {};
        }
        AtomicReference<Set<Integer>> previousLive = new AtomicReference<>(liveNodes());
        return current.onChange(() -> {
            Set<Integer> currentLive = liveNodes();
            boolean nodeLost = !currentLive.containsAll(previousLive.getAndSet(currentLive));
            if (nodeLost && !currentLive.isEmpty() && Collections.min(currentLive) == nodeId.getAsInt()) {
                Thread.ofVirtual().name("streams-node-loss-cleanup").start(cleanup);
            }
        });
    }
}
