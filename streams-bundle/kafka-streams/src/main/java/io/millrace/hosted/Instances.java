package io.millrace.hosted;

import io.millrace.api.cluster.Cluster.Subscription;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Treats the nodes of a cluster as the instances of one Kafka Streams application. Each node's
 * {@code group.instance.id} and transactional ids identify the node. When a node dies, the others can therefore remove
 * its group members and abort its transactions without waiting for a timeout. Thread-safe.
 */
final class Instances {

    private static final String UUID_FORM = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";
    private static final Pattern OF_PROCESS = Pattern.compile("-" + UUID_FORM + "(?=-\\d+$)");
    /** The heartbeat bounds how soon a rebalance is noticed. The session timeout covers undetected node failures. */
    private static final String HEARTBEAT_MILLIS = "500";
    private static final String SESSION_MILLIS = "10000";

    private final Supplier<Cluster> cluster;
    private final IntSupplier self;

    /** @param cluster returns null while no broker is available */
    Instances(Supplier<Cluster> cluster, IntSupplier self) {
        this.cluster = cluster;
        this.self = self;
    }

    boolean areSeveral() {
        Cluster known = cluster.get();
        return known != null && known.isShared();
    }

    private Set<Integer> live() {
        Cluster known = cluster.get();
        return known == null ? Set.of() : known.nodes().stream().filter(ClusterNode::live).map(ClusterNode::id).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Adds the settings for static group membership if this node is part of a cluster. */
    void configure(String job, Properties properties) {
        if (areSeveral()) {
            properties.put("main.consumer.group.instance.id", member(job, self.getAsInt()));
            if (!properties.containsKey("session.timeout.ms") && !properties.containsKey("consumer.session.timeout.ms")) {
                properties.putIfAbsent("main.consumer.session.timeout.ms", SESSION_MILLIS);
                properties.putIfAbsent("main.consumer.heartbeat.interval.ms", HEARTBEAT_MILLIS);
            }
        }
    }

    private static String member(String job, int node) {
        return job + "-node-" + node;
    }

    /** Replaces the process id in a Kafka Streams transactional id, which can change, by one derived from the node id. */
    String transactionalId(String given) {
        return areSeveral() ? OF_PROCESS.matcher(given).replaceFirst("-" + process(self.getAsInt())) : given;
    }

    private static String process(int node) {
        return UUID.nameUUIDFromBytes(("node " + node).getBytes(StandardCharsets.US_ASCII)).toString();
    }

    /** Returns whether a member id or transactional id of the job belongs to another live node. */
    boolean isOfAnother(String job, String id) {
        int own = self.getAsInt();
        return live().stream().filter(node -> node != own).anyMatch(node -> id.startsWith(member(job, node) + "-") || id.startsWith(job + "-" + process(node) + "-"));
    }

    /** Runs a cleanup on the live node with the lowest id whenever a node goes offline. */
    Subscription onLoss(Runnable cleaning) {
        Cluster known = cluster.get();
        if (known == null) {
            return () -> { };
        }
        AtomicReference<Set<Integer>> before = new AtomicReference<>(live());
        return known.onChange(() -> {
            Set<Integer> now = live();
            boolean isLess = !now.containsAll(before.getAndSet(now));
            if (isLess && !now.isEmpty() && Collections.min(now) == self.getAsInt()) {
                Thread.ofVirtual().name("streams-node-loss-cleanup").start(cleaning);
            }
        });
    }
}
