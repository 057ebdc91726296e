package io.millrace.broker.handler;

import io.millrace.broker.config.NodeSettings.Level;
import io.millrace.broker.handler.ConfigView.Value;
import io.millrace.broker.metadata.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;

/**
 * Keys of Kafka's brokers that nobody can set here, and that programs read all the same: for how many replicas they may ask, where else the broker
 * listens, whether there are access rules. Each has the value that is true of this node. Immutable.
 */
final class NodeFacts {

    private static final String BY_NODES = "Depends on the number of nodes";
    private static final String FIRST_NODE = "1";

    private final List<Value> values = new ArrayList<>();

    /** @param inForce by configuration key, with the port that is listened on and the folders that there are */
    NodeFacts(Node told, Map<String, String> inForce) {
        String authorizer = inForce.getOrDefault("authorizer.class.name", "");
        add("authorizer.class.name", ConfigType.STRING, authorizer, authorizer.isEmpty() ? ConfigSource.DEFAULT_CONFIG : ConfigSource.STATIC_BROKER_CONFIG,
                "Set if ACLs are enforced, empty otherwise");
        ofStart("listener.security.protocol.map", ConfigType.STRING, inForce.get("listener.security.protocol.map"), "Security protocol of each listener");
        ofStart("inter.broker.listener.name", ConfigType.STRING, inForce.get("inter.broker.listener.name"), "The first listener");
        ofStart("security.inter.broker.protocol", ConfigType.STRING, inForce.get("security.inter.broker.protocol"), "Security protocol of the first listener");
        // Tools such as Kafbat UI choose their features by it. The alternative, metadata.version, would claim KRaft's record formats.
        usual("inter.broker.protocol.version", ConfigType.STRING, "4.4", "The Kafka release whose client protocol this node serves");
        boolean hasStore = !inForce.getOrDefault("remote.storage.url", "").isBlank();
        add("remote.log.storage.system.enable", ConfigType.BOOLEAN, Boolean.toString(hasStore), hasStore ? ConfigSource.STATIC_BROKER_CONFIG : ConfigSource.DEFAULT_CONFIG,
                "Whether remote.storage.url is set");
        usual("transaction.two.phase.commit.enable", ConfigType.BOOLEAN, "false", "Two-phase commit is not supported");
        ofStart("process.roles", ConfigType.LIST, "broker,controller", "Every node is broker and controller");
        ofStart("broker.id", ConfigType.INT, told.idString(), "Same as node.id");
        if (!told.idString().equals(FIRST_NODE)) {
            // A node that joins is given its number, so its configuration has none.
            ofStart("node.id", ConfigType.INT, told.idString(), "ID of this node in the cluster");
        }
        ofStart("listeners", ConfigType.LIST, inForce.get("listeners"), "Listeners for Kafka clients");
        ofStart("advertised.listeners", ConfigType.LIST, inForce.get("advertised.listeners"), "Addresses that are advertised to clients");
        ofStart("cluster.listen", ConfigType.STRING, inForce.get("cluster.listen"), "Address that other nodes connect to");
        ofStart("log.dirs", ConfigType.LIST, inForce.get("log.dirs"), "Log directories");
    }

    private void usual(String name, ConfigType type, String value, String why) {
        add(name, type, value, ConfigSource.DEFAULT_CONFIG, why);
    }

    private void ofStart(String name, ConfigType type, String value, String why) {
        add(name, type, value, ConfigSource.STATIC_BROKER_CONFIG, why);
    }

    private void add(String name, ConfigType type, String value, ConfigSource source, String why) {
        values.add(fact(name, type, value, source, why));
    }

    private static Value fact(String name, ConfigType type, String value, ConfigSource source, String why) {
        return new Value(name, value, source, true, false, type, why, value == null ? List.of() : List.of(new Level(name, value, source)));
    }

    private static Value byNodes(String name, ConfigType type, Object value) {
        return fact(name, type, value.toString(), ConfigSource.DEFAULT_CONFIG, BY_NODES);
    }

    /**
     * @param configured of keys that can be set; a fact of the same name is told instead
     * @param replicas   of a new topic whose creator gives no number
     * @param isShared   whether there are other nodes
     */
    List<Value> with(List<Value> configured, int replicas, boolean isShared) {
        List<Value> all = new ArrayList<>(List.of(
                byNodes("default.replication.factor", ConfigType.INT, replicas),
                byNodes("offsets.topic.replication.factor", ConfigType.SHORT, replicas),
                byNodes("transaction.state.log.replication.factor", ConfigType.SHORT, replicas),
                byNodes("transaction.state.log.min.isr", ConfigType.INT, Replication.defaultMinIsr(replicas)),
                byNodes("auto.leader.rebalance.enable", ConfigType.BOOLEAN, isShared)));
        all.addAll(values);
        configured.stream().filter(one -> values.stream().noneMatch(fact -> fact.name().equals(one.name()))).forEach(all::add);
        return all;
    }
}
