package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.cluster.ClusterNode;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the effect of replication settings in a three-node cluster, at each level at which they can be set. */
@Tag(Suite.COMPAT)
@Timeout(180)
class ReplicationSettingsTest {

    private static final int RECORDS = 8;

    @TempDir
    private Path directory;

    private final Map<Integer, BrokerServer> nodes = new TreeMap<>();
    private Admin admin;

    @AfterEach
    void stop() {
        admin.close();
        nodes.values().forEach(BrokerServer::close);
    }

    /** Node 1 leads and node 2 follows. At one byte per second, the first batch uses up the quota for a week. */
    @ParameterizedTest
    @CsvSource({
        "1, leader.replication.throttled.rate, leader.replication.throttled.replicas",
        "2, follower.replication.throttled.rate, follower.replication.throttled.replicas"
    })
    void aRateInANodesFileThrottlesTheListedReplicasUnlessADynamicOneOverridesIt(int node, String rate, String replicas)
            throws Exception {
        startCluster(id -> id == node ? Map.of(rate, "1") : Map.of());
        // A node publishes the rates of its file in the background, and the leader enforces both kinds.
        await(() -> !nodes.get(1).shared().values("static-throttle-rate").isEmpty());
        reassign("throttled", Map.of(replicas, "0:" + node));
        assertThrottled("throttled", "unlisted-1");

        set(ConfigResource.Type.BROKER, "", rate, "1000000000");
        await(() -> replicated("throttled") == RECORDS);
        set(ConfigResource.Type.BROKER, Integer.toString(node), rate, "1");
        reassign("again", Map.of(replicas, "*"));
        assertThrottled("again", "unlisted-2");
    }

    @Test
    void acksAllNeedsTheReplicasThatTheTopicOrTheClusterAsksFor() throws Exception {
        String key = "min.insync.replicas";
        startCluster(_ -> Map.of());
        create("orders", List.of(1, 3), Map.of());
        nodes.remove(3).close();
        await(() -> partition("orders").isr().size() == 1);
        assertThat(isAcknowledged("orders")).isTrue();

        set(ConfigResource.Type.BROKER, "1", key, "2");
        assertThat(isAcknowledged("orders"))
                .as("a value for one node has no effect")
                .isTrue();
        set(ConfigResource.Type.BROKER, "", key, "2");
        await(() -> !isAcknowledged("orders"));
        await(() -> isReportedBelowMinIsr("orders-0"));
        set(ConfigResource.Type.TOPIC, "orders", key, "1");
        await(() -> isAcknowledged("orders"));
        await(() -> !isReportedBelowMinIsr("orders-0"));
    }

    /** Asks a node that has no replica. */
    private boolean isReportedBelowMinIsr(String partition) {
        return nodes.get(2).health().findings().stream()
                .anyMatch(finding -> finding.name().equals("below min.insync.replicas")
                        && finding.detail().contains(partition));
    }

    @Test
    void anOutOfSyncReplicaLeadsOnlyWhereUncleanElectionsAreEnabled() throws Exception {
        String key = "unclean.leader.election.enable";
        Map<String, String> file = Map.of(key, "true");
        startCluster(_ -> file);
        set(ConfigResource.Type.BROKER, "", key, "false");
        create("by-topic", List.of(2, 3), Map.of(key, "true"));
        create("by-file", List.of(2, 3), Map.of());
        nodes.remove(3).close();
        await(() -> partition("by-topic").isr().size() == 1
                && partition("by-file").isr().size() == 1);
        nodes.remove(2).close();
        start(3, file);

        await(() -> leader("by-topic") == 3);
        assertThat(leader("by-file")).isNotEqualTo(3);
        set(ConfigResource.Type.BROKER, "", key, null);
        await(() -> leader("by-file") == 3);
    }

    private void startCluster(IntFunction<Map<String, String>> files) throws Exception {
        for (int id = 1; id <= 3; id++) {
            Map<String, String> file = new HashMap<>(files.apply(id));
            if (id > 1) {
                file.put("cluster.join", nodes.get(1).advertised());
            }
            start(id, file);
        }
        admin = new TestClients(nodes.get(1)).admin();
        await(() -> admin.describeMetadataQuorum().quorumInfo().get().voters().size() == 3
                && nodes.values().stream()
                        .allMatch(node -> node.shared().nodes().stream()
                                        .filter(ClusterNode::live)
                                        .count()
                                == 3));
    }

    private void start(int id, Map<String, String> file) {
        Map<String, String> settings = new HashMap<>(file);
        settings.put("listen", "127.0.0.1:0");
        nodes.put(id, BrokerServer.start(BrokerConfig.with(directory.resolve("node-" + id), settings)));
    }

    private void create(String topic, List<Integer> replicas, Map<String, String> config) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)).configs(config)))
                .all()
                .get();
        await(() -> nodes.values().stream().allMatch(node -> node.topicId(topic).isPresent()));
    }

    /** Fills a topic on node 1 and starts reassigning it to node 2. */
    private void reassign(String topic, Map<String, String> config) throws Exception {
        create(topic, List.of(1), config);
        try (KafkaProducer<String, String> producer = new TestClients(nodes.get(1)).producer()) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(topic, "x".repeat(600_000))).get();
            }
        }
        admin.alterPartitionReassignments(
                        Map.of(new TopicPartition(topic, 0), Optional.of(new NewPartitionReassignment(List.of(1, 2)))))
                .all()
                .get();
    }

    /** Checks that an unthrottled topic of the same size, whose reassignment starts later, finishes first. */
    private void assertThrottled(String topic, String unlisted) throws Exception {
        await(() -> replicated(topic) > 0);
        reassign(unlisted, Map.of());
        await(() -> replicated(unlisted) == RECORDS);
        assertThat(replicated(topic)).isLessThan(RECORDS);
    }

    private long replicated(String topic) throws IOException {
        try (WireClient wire = new WireClient(nodes.get(2).advertised())) {
            FetchRequestData request = new FetchRequestData()
                    .setReplicaId(FetchRequest.DEBUGGING_CONSUMER_ID)
                    .setTopics(List.of(new FetchTopic().setTopic(topic).setPartitions(List.of(new FetchPartition()))));
            return ((FetchResponseData) wire.call(ApiKeys.FETCH, 12, request))
                    .responses()
                    .getFirst()
                    .partitions()
                    .getFirst()
                    .highWatermark();
        }
    }

    private boolean isAcknowledged(String topic) throws InterruptedException {
        try (KafkaProducer<String, String> producer =
                new TestClients(nodes.get(1)).producer("enable.idempotence", "false", "retries", "0")) {
            producer.send(new ProducerRecord<>(topic, "value")).get();
            return true;
        } catch (ExecutionException rejected) {
            assertThat(rejected).hasCauseInstanceOf(NotEnoughReplicasException.class);
            return false;
        }
    }

    private TopicPartitionInfo partition(String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .partitions()
                .getFirst();
    }

    private int leader(String topic) throws Exception {
        Node leader = partition(topic).leader();
        return leader == null ? -1 : leader.id();
    }

    /** @param value null removes the setting */
    private void set(ConfigResource.Type type, String name, String key, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(
                new ConfigEntry(key, value), value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            LockSupport.parkNanos(20_000_000);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }
}
