package org.apache.kafka.common.test;

import io.millrace.groups.ClusterPool;
import io.millrace.groups.ExternalCluster;
import io.millrace.groups.StandIns;
import java.util.Map;
import java.util.TreeMap;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;

/**
 * Replaces Kafka's class of this name, through which all of its integration tests get their cluster. It has only the
 * members that those tests link against.
 */
public final class KafkaClusterTestKit implements AutoCloseable {

    /** Collects the server properties of a test. */
    public static final class Builder {

        private final TestKitNodes nodes;
        private final Map<String, String> properties = new TreeMap<>();

        public Builder(TestKitNodes nodes) {
            this.nodes = nodes;
        }

        public Builder setConfigProp(String key, Object value) {
            properties.put(key, value.toString());
            return this;
        }

        public Builder setStandalone(boolean standalone) {
            return this;
        }

        public KafkaClusterTestKit build() {
            return new KafkaClusterTestKit(nodes, properties);
        }
    }

    private final TestKitNodes nodes;
    private final Map<String, String> properties;
    private final MockFaultHandler faults = new MockFaultHandler("external nodes");
    private ExternalCluster cluster;

    private KafkaClusterTestKit(TestKitNodes nodes, Map<String, String> properties) {
        this.nodes = nodes;
        this.properties = properties;
    }

    public void format() {}

    public void startup() {
        cluster = ClusterPool.take(nodes, properties);
    }

    public void waitForReadyBrokers() {
        cluster.awaitReady();
    }

    public String bootstrapServers() {
        return cluster.bootstrapServers();
    }

    public String bootstrapControllers() {
        throw StandIns.unavailable("a controller listener");
    }

    public Map<Integer, BrokerServer> brokers() {
        return cluster.standIns().brokers();
    }

    public Map<Integer, ControllerServer> controllers() {
        return cluster.standIns().controllers();
    }

    public MockFaultHandler fatalFaultHandler() {
        return faults;
    }

    public MockFaultHandler nonFatalFaultHandler() {
        return faults;
    }

    @Override
    public void close() {
        if (cluster != null) {
            ClusterPool.release(cluster);
            cluster = null;
        }
    }
}
