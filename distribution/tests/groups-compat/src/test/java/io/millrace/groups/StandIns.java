package io.millrace.groups;

import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import kafka.server.BrokerServer;
import kafka.server.ControllerServer;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.metadata.BrokerState;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.mockito.Mockito;
import org.mockito.stubbing.Answer;

/**
 * The broker and controller objects through which Kafka's tests find ports, wait for topics and stop nodes. They answer
 * by asking the external nodes. A test that uses any other member of them does not apply to an external cluster.
 */
public final class StandIns {

    private final ExternalCluster cluster;
    private final Map<Integer, BrokerServer> brokers = new TreeMap<>();
    private final ControllerServer controller;

    StandIns(ExternalCluster cluster) {
        this.cluster = cluster;
        cluster.nodes().forEach(node -> brokers.put(node.id(), broker(node)));
        controller = standIn(
                ControllerServer.class,
                Map.of(
                        "raftManager", nested("raftLog", nested("endOffset", _ -> new LogOffsetMetadata(0))),
                        "controller", nested("findAllTopicIds", _ -> CompletableFuture.completedFuture(topicIds()))));
    }

    public Map<Integer, BrokerServer> brokers() {
        return brokers;
    }

    public Map<Integer, ControllerServer> controllers() {
        return Map.of(0, controller);
    }

    /** Marks the current test as not applicable, and returns an exception that ends it. */
    public static RuntimeException unavailable(String what) {
        return Runner.skip("needs " + what);
    }

    private Map<String, Uuid> topicIds() {
        return ExternalCluster.metadata(cluster.running().getFirst()).topics().stream()
                .collect(Collectors.toMap(MetadataResponseTopic::name, MetadataResponseTopic::topicId));
    }

    private BrokerServer broker(NodeProcess node) {
        KafkaConfig config = config(node);
        Map<String, Answer<?>> answers = new HashMap<>();
        answers.put("config", _ -> config);
        answers.put("clusterId", _ -> ExternalCluster.metadata(node).clusterId());
        answers.put("brokerState", _ -> node.isRunning() ? BrokerState.RUNNING : BrokerState.NOT_RUNNING);
        answers.put("isShutdown", _ -> !node.isRunning());
        answers.put("awaitShutdown", _ -> null);
        answers.put("shutdown", _ -> {
            cluster.stop(node);
            return null;
        });
        answers.put("startup", _ -> {
            cluster.restart(node);
            return null;
        });
        answers.put("boundPort", _ -> node.port());
        answers.put("socketServer", nested("boundPort", _ -> node.port()));
        answers.put("sharedServer", nested("loader", nested("lastAppliedOffset", _ -> 0L)));
        answers.put("groupCoordinator", nested("groupMetadataTopicConfigs", _ -> compacted()));
        answers.put(
                "dataPlaneRequestProcessor",
                nested(
                        "isConsumerGroupProtocolEnabled",
                        _ -> config.getList("group.coordinator.rebalance.protocols")
                                .contains("consumer")));
        answers.put(
                "metadataCache",
                call -> standIn(
                        call.getMethod().getReturnType(),
                        Map.of(
                                "numPartitions",
                                        query -> ExternalCluster.topic(node, query.getArgument(0))
                                                .map(topic -> topic.partitions().size()),
                                "getAliveBrokerNodes",
                                        _ -> ExternalCluster.metadata(node).brokers().stream()
                                                .map(broker -> new Node(broker.nodeId(), broker.host(), broker.port()))
                                                .toList(),
                                "getLeaderAndIsr",
                                        query -> ExternalCluster.topic(node, query.getArgument(0)).stream()
                                                .flatMap(topic -> topic.partitions().stream())
                                                .filter(partition ->
                                                        partition.partitionIndex() == query.<Integer>getArgument(1))
                                                .map(partition ->
                                                        new LeaderAndIsr(partition.leaderId(), partition.isrNodes()))
                                                .findFirst())));
        return standIn(BrokerServer.class, answers);
    }

    private static Properties compacted() {
        Properties properties = new Properties();
        properties.put("cleanup.policy", "compact");
        return properties;
    }

    private KafkaConfig config(NodeProcess node) {
        Properties properties = new Properties();
        properties.putAll(cluster.settings().get(node.id()));
        properties.putAll(Map.of(
                "node.id",
                String.valueOf(node.id()),
                "process.roles",
                "broker",
                "controller.listener.names",
                "CONTROLLER",
                "controller.quorum.voters",
                "3000@127.0.0.1:1"));
        // The tests create the internal topics with these values, and accept existing ones only if they match.
        int replicas = ExternalCluster.topic(cluster.running().getFirst(), Topic.GROUP_METADATA_TOPIC_NAME)
                .map(topic -> topic.partitions().getFirst().replicaNodes().size())
                .orElse(Math.min(cluster.nodes().size(), 3));
        properties.put("offsets.topic.replication.factor", String.valueOf(replicas));
        properties.put("transaction.state.log.replication.factor", String.valueOf(replicas));
        return new KafkaConfig(properties, false);
    }

    /** Returns an object of the called method's return type that has one method. */
    private static Answer<?> nested(String method, Answer<?> answer) {
        return call -> standIn(call.getMethod().getReturnType(), Map.of(method, answer));
    }

    private static <T> T standIn(Class<T> type, Map<String, Answer<?>> answers) {
        return Mockito.mock(type, Mockito.withSettings().stubOnly().defaultAnswer(call -> {
            String name = call.getMethod().getName();
            if (name.equals("toString")) {
                return type.getSimpleName();
            }
            if (!answers.containsKey(name)) {
                throw unavailable(type.getSimpleName() + "." + name);
            }
            return answers.get(name).answer(call);
        }));
    }
}
