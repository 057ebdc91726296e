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
 * The nodes of a cluster as instances of one Kafka Streams application. Their members of the application's group and their transactions tell which node they are
 * of, so that the others need not wait for the sessions of one that died. Thread-safe.
 */
final class Instances {

    private static final String UUID_FORM = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";
    private static final Pattern OF_PROCESS = Pattern.compile("-" + UUID_FORM + "(?=-\\d+$)");
    /** How soon an instance hears that tasks move, and how long the others wait for one that nobody knows to be gone. */
    private static final String HEARTBEAT_MILLIS = "500";
    private static final String SESSION_MILLIS = "10000";

    private final Supplier<Cluster> cluster;
    private final IntSupplier self;

    /** @param cluster null while there is no broker */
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

    /** What Kafka Streams is told besides. */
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

    /** Kafka Streams' own has the id of the process, which changes. */
    String transactionalId(String given) {
        return areSeveral() ? OF_PROCESS.matcher(given).replaceFirst("-" + process(self.getAsInt())) : given;
    }

    private static String process(int node) {
        return UUID.nameUUIDFromBytes(("node " + node).getBytes(StandardCharsets.US_ASCII)).toString();
    }

    /** Whether a member of the job's group, or a transaction of it, is of another node that is there. */
    boolean isOfAnother(String job, String id) {
        int own = self.getAsInt();
        return live().stream().filter(node -> node != own).anyMatch(node -> id.startsWith(member(job, node) + "-") || id.startsWith(job + "-" + process(node) + "-"));
    }

    /** Has one of the nodes that are left do something when one is gone. */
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
                Thread.ofVirtual().name("after the loss of a node").start(cleaning);
            }
        });
    }
}
