package io.millrace.groups;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.test.TestKitNodes;
import org.apache.kafka.server.common.MetadataVersion;

/** Keeps clusters running for later tests with the same server properties. For one test at a time. */
public final class ClusterPool {

    /** An idle cluster costs CPU time. It is closed once this many tests have run without it. */
    private static final int MAX_IDLE_TESTS = 2;

    /** @param since the number of clusters that had been returned when the test ended */
    private record Idle(ExternalCluster cluster, String test, int since) {}

    /** 0 gives each test as many nodes as it declares, which is cheaper. */
    private static final int NODES = Integer.getInteger("upstream.nodes", 3);

    /** Settings of Kafka's internals, and those that only suit its internal topics to a small cluster. */
    private static final Pattern IRRELEVANT = Pattern.compile(String.join(
            "|",
            ".*\\.(replication\\.factor|min\\.isr)",
            "unstable\\..*",
            "broker\\..*\\.ms",
            "(log\\.initial\\.task|file\\.delete)\\.delay\\.ms",
            "unclean\\.leader\\.election\\.interval\\.ms",
            "group\\.share\\.persister\\.class\\.name",
            "controlled\\.shutdown\\.enable"));

    private static final Deque<Idle> IDLE = new ArrayDeque<>();

    private static int taken;
    private static int returned;

    private ClusterPool() {}

    static int taken() {
        return taken;
    }

    static int returned() {
        return returned;
    }

    public static ExternalCluster take(TestKitNodes nodes, Map<String, String> properties) {
        checkApplicable(nodes, properties);
        List<Map<String, String>> settings = new ArrayList<>();
        int count = Math.max(
                Runner.needsDeclaredNodes() ? 0 : NODES, nodes.brokerNodes().size());
        for (int id = 0; id < count; id++) {
            Map<String, String> own = new TreeMap<>(Runner.defaults());
            own.putAll(properties);
            if (nodes.brokerNodes().containsKey(id)) {
                own.putAll(nodes.brokerNodes().get(id).propertyOverrides());
            }
            own.keySet().removeIf(IRRELEVANT.asMatchPredicate());
            // The tests of Kafka Streams set 0, which Millrace rejects.
            own.replace("group.min.session.timeout.ms", "0", "1");
            settings.add(own);
        }
        ExternalCluster cluster = IDLE.stream()
                .map(Idle::cluster)
                .filter(idle -> idle.settings().equals(settings))
                .findFirst()
                .orElseGet(() -> start(settings));
        IDLE.removeIf(idle -> idle.cluster().equals(cluster));
        taken++;
        return cluster;
    }

    /** Tests are ordered by their settings, so only a test with several invocations returns to an earlier cluster. */
    private static ExternalCluster start(List<Map<String, String>> settings) {
        while (!IDLE.isEmpty() && !IDLE.getLast().test().equals(Runner.current())) {
            IDLE.removeLast().cluster().close();
        }
        return ExternalCluster.start(ExternalCluster.KAFKA, settings);
    }

    private static void checkApplicable(TestKitNodes nodes, Map<String, String> properties) {
        Runner.skipIfRepeated(properties, nodes.isCombined(0));
        if (nodes.brokerListenerProtocol() != SecurityProtocol.PLAINTEXT) {
            throw StandIns.unavailable("Kafka's test logins");
        }
        boolean disablesFeature =
                nodes.bootstrapMetadata().metadataVersion().isLessThan(MetadataVersion.latestProduction())
                        || (!nodes.isCombined(0)
                                && Stream.of("group.version", "share.version", "streams.version")
                                        .anyMatch(feature ->
                                                nodes.bootstrapMetadata().featureLevel(feature) == 0));
        if (disablesFeature) {
            throw StandIns.unavailable("a lower feature level");
        }
    }

    public static void release(ExternalCluster cluster) {
        returned++;
        if (!cluster.isIntact() || !Cleanup.run(cluster)) {
            cluster.close();
            return;
        }
        IDLE.addFirst(new Idle(cluster, Runner.current(), returned));
        while (returned - IDLE.getLast().since() >= MAX_IDLE_TESTS) {
            IDLE.removeLast().cluster().close();
        }
    }

    static void close() {
        IDLE.forEach(idle -> idle.cluster().close());
        IDLE.clear();
    }
}
