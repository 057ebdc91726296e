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

    private static final int MAX_IDLE = 2;

    /** 0 gives each test as many nodes as it declares, which is cheaper. */
    private static final int NODES = Integer.getInteger("upstream.nodes", 3);

    /** Kafka's internal settings, and those that only suit its internal topics to a small cluster. */
    private static final Pattern IRRELEVANT = Pattern.compile(
            ".*\\.(replication\\.factor|min\\.isr)|unstable\\..*"
                    + "|log\\.initial\\.task\\.delay\\.ms|group\\.share\\.persister\\.class\\.name|controlled\\.shutdown\\.enable");

    private static final Deque<ExternalCluster> IDLE = new ArrayDeque<>();

    private ClusterPool() {}

    public static ExternalCluster take(TestKitNodes nodes, Map<String, String> properties) {
        checkApplicable(nodes, properties);
        List<Map<String, String>> settings = new ArrayList<>();
        for (int id = 0; id < Math.max(NODES, nodes.brokerNodes().size()); id++) {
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
        for (ExternalCluster idle : IDLE) {
            if (idle.settings().equals(settings)) {
                IDLE.remove(idle);
                return idle;
            }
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
        if (!cluster.isIntact() || !Cleanup.run(cluster)) {
            cluster.close();
            return;
        }
        IDLE.addFirst(cluster);
        if (IDLE.size() > MAX_IDLE) {
            IDLE.removeLast().close();
        }
    }

    static void close() {
        IDLE.forEach(ExternalCluster::close);
        IDLE.clear();
    }
}
