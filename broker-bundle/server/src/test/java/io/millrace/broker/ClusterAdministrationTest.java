package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.cluster.ClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests admin requests on three nodes. The expected responses are those of three Apache Kafka 4.4 brokers. Isolated,
 * because the tests depend on specific leaders, and a node that is starved of CPU loses its leadership.
 */
@Isolated
@Timeout(120)
class ClusterAdministrationTest {

    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final int RECORDS = 5;
    private static final List<BrokerServer> NODES = new ArrayList<>();

    @TempDir
    static Path directory;

    private static Admin admin;

    @BeforeAll
    @Timeout(120)
    static void start() throws Exception {
        for (int id : ALL) {
            NODES.add(BrokerServer.start(BrokerConfig.with(
                    directory.resolve("node-" + id),
                    NODES.isEmpty()
                            ? Map.of("listen", "127.0.0.1:0")
                            : Map.of(
                                    "listen",
                                    "127.0.0.1:0",
                                    "cluster.join",
                                    NODES.getFirst().advertised()))));
        }
        admin = new TestClients(NODES.getFirst()).admin();
        await(() -> NODES.stream()
                .allMatch(node ->
                        node.shared().nodes().stream().filter(ClusterNode::live).count() == ALL.size()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        NODES.forEach(BrokerServer::close);
    }

    /** Reads each replica up to its own high watermark, as {@code kafka-replica-verification} does. */
    @Test
    void everyReplicaReachesTheHighWatermarkWithoutFurtherWrites() throws Exception {
        TopicPartition partition = createAndFill("verified", ALL, "value");
        for (int id : ALL) {
            await(() -> replica(id, partition, 0).highWatermark() == RECORDS);
            assertThat(FetchResponse.recordsOrFail(replica(id, partition, 0)).records())
                    .hasSize(RECORDS);
            assertThat(replica(id, partition, 0).records())
                    .isEqualTo(replica(1, partition, 0).records());
        }
    }

    @Test
    void aConsumerIsServedByTheLeaderOnly() throws Exception {
        TopicPartition partition = createAndFill("consumed", List.of(1, 2), "value");
        assertThat(Errors.forCode(fetch(2, FetchRequest.ORDINARY_CONSUMER_ID, partition, 0)
                        .errorCode()))
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(Errors.forCode(replica(3, partition, 0).errorCode()))
                .as("on a node without a replica")
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void deleteRecordsRespondsAfterAllReplicasHaveDeleted() throws Exception {
        TopicPartition partition = createAndFill("deleted", ALL, "value");
        for (long before : List.of(2L, (long) RECORDS)) {
            assertThat(admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(before)))
                            .lowWatermarks()
                            .get(partition)
                            .get()
                            .lowWatermark())
                    .isEqualTo(before);
            assertThat(ALL)
                    .allSatisfy(id -> assertThat(replica(id, partition, before).logStartOffset())
                            .isEqualTo(before));
        }
    }

    @Test
    void aFollowerDescribesItsProducers() throws Exception {
        TopicPartition partition = createAndFill("produced", ALL, "value");
        await(() -> replica(3, partition, 0).highWatermark() == RECORDS);
        assertThat(admin.describeProducers(List.of(partition), new DescribeProducersOptions().brokerId(3))
                        .partitionResult(partition)
                        .get()
                        .activeProducers())
                .extracting(ProducerState::lastSequence)
                .containsExactly(RECORDS - 1);
    }

    @Test
    void newPartitionsHaveAsManyReplicasAsTheFirst() throws Exception {
        assertThatThrownBy(() -> admin.createTopics(
                                List.of(new NewTopic("uneven", Map.of(0, List.of(1, 2), 1, List.of(1)))))
                        .all()
                        .get())
                .cause()
                .isInstanceOf(InvalidReplicaAssignmentException.class)
                .hasMessageContaining("partition 1: the assignment has 1 replicas; it needs 2");
        createAndFill("even", List.of(1, 2), "value");
        assertThatThrownBy(() -> admin.createPartitions(Map.of("even", NewPartitions.increaseTo(2, List.of(ALL))))
                        .all()
                        .get())
                .hasCauseInstanceOf(InvalidReplicaAssignmentException.class);
        admin.createPartitions(Map.of("even", NewPartitions.increaseTo(2, List.of(List.of(2, 3)))))
                .all()
                .get();
    }

    @Test
    void aReassignmentKeepsTheReplicationFactorOnRequest() throws Exception {
        TopicPartition partition = createAndFill("kept", List.of(1, 2), "value");
        AlterPartitionReassignmentsOptions same =
                new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(false);
        assertThatThrownBy(() -> admin.alterPartitionReassignments(reassignment(partition, List.of(1)), same)
                        .all()
                        .get())
                .hasCauseInstanceOf(InvalidReplicationFactorException.class);
        admin.alterPartitionReassignments(reassignment(partition, List.of(1, 3)), same)
                .all()
                .get();
        await(() -> replica(3, partition, 0).highWatermark() == RECORDS);
    }

    @Test
    void aReassignmentContinuesWhenItsThrottleIsRemoved() throws Exception {
        TopicPartition partition = createAndFill("throttled", List.of(1), "x".repeat(600_000));
        ConfigResource leader = new ConfigResource(ConfigResource.Type.BROKER, "1");
        alter(
                new ConfigResource(ConfigResource.Type.TOPIC, partition.topic()),
                "leader.replication.throttled.replicas",
                "*");
        alter(leader, "leader.replication.throttled.rate", "1");
        admin.alterPartitionReassignments(reassignment(partition, List.of(1, 2)))
                .all()
                .get();
        // At this rate, the first batch uses up the quota for a week.
        await(() -> replica(2, partition, 0).highWatermark() > 0);
        assertThat(replica(2, partition, 0).highWatermark()).isLessThan(RECORDS);

        alter(leader, "leader.replication.throttled.rate", null);
        await(() -> replica(2, partition, 0).highWatermark() == RECORDS);
    }

    @Test
    void describeConfigsReturnsTheEffectiveValues() throws Exception {
        Config node = config(ConfigResource.Type.BROKER, "3");
        assertThat(List.of(
                        "node.id",
                        "default.replication.factor",
                        "offsets.topic.replication.factor",
                        "transaction.state.log.min.isr",
                        "min.insync.replicas",
                        "auto.leader.rebalance.enable"))
                .map(key -> node.get(key).value())
                .containsExactly("3", "3", "3", "2", "2", "true");
        createAndFill("three", ALL, "value");
        createAndFill("two", List.of(1, 2), "value");
        assertThat(List.of(config(ConfigResource.Type.TOPIC, "three"), config(ConfigResource.Type.TOPIC, "two")))
                .map(topic -> topic.get("min.insync.replicas").value())
                .containsExactly("2", "1");
        assertThat(admin.createTopics(List.of(
                                new NewTopic("demanding", 1, (short) 3).configs(Map.of("min.insync.replicas", "3"))))
                        .config("demanding")
                        .get()
                        .get("min.insync.replicas")
                        .value())
                .isEqualTo("3");
    }

    @Test
    void describeQuorumReturnsTheVoterEndpoints() throws Exception {
        await(() -> admin.describeMetadataQuorum().quorumInfo().get().voters().size() == ALL.size());
        assertThat(admin.describeMetadataQuorum().quorumInfo().get().nodes())
                .containsOnlyKeys(ALL)
                .allSatisfy((_, node) -> assertThat(node.endpoints())
                        .singleElement()
                        .satisfies(endpoint -> assertThat(endpoint.host()).isEqualTo("127.0.0.1")));
    }

    /** Creates a topic, waits until all nodes know it, and writes records to it. */
    private static TopicPartition createAndFill(String topic, List<Integer> replicas, String value) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas))))
                .all()
                .get();
        for (int id : ALL) {
            await(() -> replica(id, partition, 0).errorCode() != Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        }
        try (KafkaProducer<String, String> producer = new TestClients(NODES.getFirst()).producer()) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
        return partition;
    }

    private static Map<TopicPartition, Optional<NewPartitionReassignment>> reassignment(
            TopicPartition partition, List<Integer> replicas) {
        return Map.of(partition, Optional.of(new NewPartitionReassignment(replicas)));
    }

    /** @param value null removes the setting */
    private static void alter(ConfigResource resource, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        resource,
                        List.of(new AlterConfigOp(
                                new ConfigEntry(key, value),
                                value == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    private static Config config(ConfigResource.Type type, String name) throws Exception {
        ConfigResource resource = new ConfigResource(type, name);
        return admin.describeConfigs(Set.of(resource)).all().get().get(resource);
    }

    private static PartitionData replica(int node, TopicPartition partition, long offset) throws IOException {
        return fetch(node, FetchRequest.DEBUGGING_CONSUMER_ID, partition, offset);
    }

    private static PartitionData fetch(int node, int replicaId, TopicPartition partition, long offset)
            throws IOException {
        try (WireClient client = new WireClient(NODES.get(node - 1).advertised())) {
            FetchRequestData request = new FetchRequestData()
                    .setReplicaId(replicaId)
                    .setTopics(List.of(new FetchTopic()
                            .setTopic(partition.topic())
                            .setPartitions(List.of(
                                    new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(1 << 16)))));
            return ((FetchResponseData) client.call(ApiKeys.FETCH, 12, request))
                    .responses()
                    .getFirst()
                    .partitions()
                    .getFirst();
        }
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
