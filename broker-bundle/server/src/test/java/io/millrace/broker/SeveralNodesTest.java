package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import io.millrace.api.port.FreePort;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.NodeImage.Address;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.WrittenJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes with the same metadata. Node N leads partition N - 1 of the topic, and a fourth node is down. */
@Timeout(60)
class SeveralNodesTest {

    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final int OFFLINE_NODE = 4;

    @TempDir
    Path directory;

    private final List<BrokerServer> nodes = new ArrayList<>();
    private List<Integer> ports;

    @BeforeEach
    void start() throws Exception {
        ports = freePorts();
        List<MetadataRecord> records = new ArrayList<>();
        for (int id = 1; id <= OFFLINE_NODE; id++) {
            Address address = new Address("PLAINTEXT", "127.0.0.1", ports.get(id - 1));
            records.add(new MetadataRecord.NodeRegistered(
                    id, id, new Uuid(2, id), List.of(address), "rack-" + id, List.of(new Uuid(3, id)), Map.of()));
            records.add(new MetadataRecord.NodeFenced(id, id == OFFLINE_NODE));
        }
        records.add(new MetadataRecord.TopicCreated(ORDERS, "orders", 3, 0, Map.of()));
        for (int partition = 0; partition < 3; partition++) {
            records.add(new MetadataRecord.PartitionSet(
                    ORDERS,
                    partition,
                    PartitionState.created(List.of(partition + 1, OFFLINE_NODE), List.of(partition + 1))));
        }
        for (int id = 1; id < OFFLINE_NODE; id++) {
            Path data = Files.createDirectories(directory.resolve("node-" + id));
            Files.writeString(
                    data.resolve("meta.properties"),
                    "version=1\ncluster.id=AAAAAAAAAAAAAAAAAAAAAA\nnode.id=" + id + "\n");
            WrittenJournal.write(data.resolve("metadata.journal"), records);
            nodes.add(BrokerServer.start(BrokerConfig.with(
                    data, Map.of("listen", "127.0.0.1:" + ports.get(id - 1), "node.id", Integer.toString(id)))));
        }
    }

    /** The ports are chosen in advance, because the metadata names them before the nodes listen. */
    private static List<Integer> freePorts() throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < OFFLINE_NODE; i++) {
            ports.add(FreePort.find());
        }
        return ports;
    }

    @AfterEach
    void stop() {
        nodes.forEach(BrokerServer::close);
    }

    private WireClient client(int node) throws IOException {
        return new WireClient("127.0.0.1:" + ports.get(node - 1));
    }

    @Test
    void stockClientsFindTheLeaderOfEveryPartition() throws Exception {
        TestClients clients = new TestClients(nodes.getFirst());
        try (KafkaProducer<String, String> producer = clients.producer()) {
            for (int partition = 0; partition < 3; partition++) {
                assertThat(producer.send(new ProducerRecord<>("orders", partition, "key", "of " + partition))
                                .get()
                                .offset())
                        .isZero();
            }
        }
        for (int partition = 0; partition < 3; partition++) {
            TopicPartition orders = new TopicPartition("orders", partition);
            assertThat(clients.read(orders, 0, 1))
                    .extracting(record -> record.value())
                    .containsExactly("of " + partition);
        }
    }

    @Test
    void everyNodeDescribesTheWholeCluster() throws Exception {
        for (BrokerServer node : nodes) {
            try (Admin admin = new TestClients(node).admin()) {
                assertThat(admin.describeCluster().nodes().get())
                        .extracting(Node::id, Node::port, Node::rack)
                        .containsExactlyInAnyOrder(
                                tuple(1, ports.get(0), "rack-1"),
                                tuple(2, ports.get(1), "rack-2"),
                                tuple(3, ports.get(2), "rack-3"));
                assertThat(admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true))
                                .nodes()
                                .get())
                        .extracting(Node::id, Node::isFenced)
                        .contains(tuple(OFFLINE_NODE, true), tuple(1, false));
                TopicDescription orders = admin.describeTopics(Set.of("orders"))
                        .allTopicNames()
                        .get()
                        .get("orders");
                for (TopicPartitionInfo partition : orders.partitions()) {
                    assertThat(partition.leader().id()).isEqualTo(partition.partition() + 1);
                    assertThat(partition.replicas())
                            .extracting(Node::id)
                            .containsExactly(partition.partition() + 1, OFFLINE_NODE);
                    assertThat(partition.isr()).extracting(Node::id).containsExactly(partition.partition() + 1);
                }
            }
        }
    }

    @Test
    void aRequestToANonLeaderReturnsTheCurrentLeader() throws Exception {
        try (WireClient client = client(1)) {
            ProduceRequestData write =
                    new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1_000);
            write.topicData()
                    .add(new TopicProduceData()
                            .setName("orders")
                            .setPartitionData(List.of(new PartitionProduceData()
                                    .setIndex(1)
                                    .setRecords(MemoryRecords.withRecords(
                                            Compression.NONE, new SimpleRecord(new byte[] {1}))))));
            ProduceResponseData written = (ProduceResponseData) client.call(ApiKeys.PRODUCE, 12, write);
            PartitionProduceResponse rejected =
                    written.responses().iterator().next().partitionResponses().getFirst();
            assertThat(Errors.forCode(rejected.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(rejected.currentLeader().leaderId()).isEqualTo(2);
            assertThat(rejected.currentLeader().leaderEpoch()).isZero();
            assertThat(written.nodeEndpoints())
                    .extracting(endpoint -> endpoint.nodeId(), endpoint -> endpoint.port())
                    .containsExactly(tuple(2, ports.get(1)));

            List<FetchPartition> remotePartitions =
                    List.of(new FetchPartition().setPartition(1), new FetchPartition().setPartition(2));
            FetchRequestData read = new FetchRequestData()
                    .setTopics(List.of(new FetchTopic().setTopicId(ORDERS).setPartitions(remotePartitions)));
            FetchResponseData found = (FetchResponseData) client.call(ApiKeys.FETCH, 16, read);
            assertThat(found.responses().getFirst().partitions()).allSatisfy(partition -> {
                assertThat(Errors.forCode(partition.errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
                assertThat(partition.currentLeader().leaderId()).isEqualTo(partition.partitionIndex() + 1);
            });
            assertThat(found.nodeEndpoints())
                    .extracting(endpoint -> endpoint.nodeId())
                    .containsExactly(2, 3);
        }
    }

    @Test
    void olderVersionsGetNotLeaderOrFollower() throws Exception {
        try (WireClient client = client(3)) {
            List<ListOffsetsPartition> ends = Stream.of(0, 2, 3)
                    .map(partition -> new ListOffsetsPartition()
                            .setPartitionIndex(partition)
                            .setTimestamp(-1))
                    .toList();
            ListOffsetsRequestData request = new ListOffsetsRequestData()
                    .setReplicaId(-1)
                    .setTopics(List.of(new ListOffsetsTopic().setName("orders").setPartitions(ends)));
            ListOffsetsResponseData offsets = (ListOffsetsResponseData) client.call(ApiKeys.LIST_OFFSETS, 1, request);
            assertThat(offsets.topics().getFirst().partitions())
                    .extracting(partition -> Errors.forCode(partition.errorCode()))
                    .containsExactly(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
    }

    @Test
    void aNewTopicGetsItsReplicasOnLiveNodes() throws Exception {
        try (WireClient client = client(1)) {
            assertThat(create(client, topic("usual", 6, -1)).replicationFactor())
                    .isEqualTo((short) 3);
            assertThat(create(client, topic("two", 1, 2)).replicationFactor()).isEqualTo((short) 2);
            assertThat(create(client, topic("four", 1, 4)).replicationFactor()).isEqualTo((short) 4);
            CreatableTopicResult rejected = create(client, topic("five", 1, 5));
            assertThat(Errors.forCode(rejected.errorCode())).isEqualTo(Errors.INVALID_REPLICATION_FACTOR);
            assertThat(rejected.errorMessage()).contains("5").contains("4");
            CreatableTopic placed = topic("placed", -1, -1);
            placed.assignments()
                    .add(new CreatableReplicaAssignment().setPartitionIndex(0).setBrokerIds(List.of(OFFLINE_NODE, 2)));
            assertThat(create(client, placed).errorCode()).isZero();

            List<MetadataResponsePartition> byDefault = partitions(client, "usual");
            assertThat(byDefault).hasSize(6).allSatisfy(partition -> {
                assertThat(partition.replicaNodes()).containsExactlyInAnyOrder(1, 2, 3);
                assertThat(partition.isrNodes()).isEqualTo(partition.replicaNodes());
                assertThat(partition.leaderId())
                        .isEqualTo(partition.replicaNodes().getFirst());
            });
            MetadataResponsePartition manual = partitions(client, "placed").getFirst();
            assertThat(manual.leaderId()).isEqualTo(2);
            assertThat(manual.isrNodes()).containsExactly(2);
            assertThat(manual.offlineReplicas()).containsExactly(OFFLINE_NODE);
        }
    }

    private static CreatableTopic topic(String name, int partitions, int replicas) {
        return new CreatableTopic().setName(name).setNumPartitions(partitions).setReplicationFactor((short) replicas);
    }

    private static CreatableTopicResult create(WireClient client, CreatableTopic topic) throws IOException {
        CreateTopicsRequestData request = new CreateTopicsRequestData().setTimeoutMs(1_000);
        request.topics().add(topic);
        return ((CreateTopicsResponseData) client.call(ApiKeys.CREATE_TOPICS, 7, request))
                .topics()
                .iterator()
                .next();
    }

    private static List<MetadataResponsePartition> partitions(WireClient client, String topic) throws IOException {
        MetadataRequestData request =
                new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(topic)));
        return ((MetadataResponseData) client.call(ApiKeys.METADATA, 12, request))
                .topics()
                .iterator()
                .next()
                .partitions();
    }
}
