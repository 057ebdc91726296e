package io.millrace.broker;

import static io.millrace.broker.RestartableCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.cluster.ClusterNode;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fetching from followers (KIP-392). Nodes 1 to 3 are in the racks a to c, and node 1 leads. */
@Timeout(120)
class FollowerFetchTest {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    private Path directory;

    private final List<BrokerServer> nodes = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        for (String rack : List.of("a", "b", "c")) {
            String join = nodes.isEmpty() ? "" : nodes.getFirst().advertised();
            nodes.add(BrokerServer.start(BrokerConfig.with(
                    directory.resolve(rack),
                    Map.of("listen", "127.0.0.1:0", "cluster.join", join, "broker.rack", rack))));
        }
        try (Admin admin = new TestClients(nodes.getFirst()).admin()) {
            await(() ->
                    admin.describeMetadataQuorum().quorumInfo().get().voters().size() == 3
                            && nodes.stream()
                                    .allMatch(node -> node.shared().nodes().stream()
                                                    .filter(ClusterNode::live)
                                                    .count()
                                            == 3));
            assertThat(admin.describeCluster().nodes().get())
                    .extracting(Node::rack)
                    .containsExactlyInAnyOrder("a", "b", "c");
            admin.createTopics(List.of(new NewTopic(ORDERS.topic(), Map.of(0, List.of(1, 2, 3)))))
                    .all()
                    .get();
        }
    }

    @AfterEach
    void stop() {
        nodes.parallelStream().forEach(BrokerServer::close);
    }

    private PartitionData fetch(int node, String rack, long offset, int leaderEpoch) throws IOException {
        try (WireClient wire = new WireClient(nodes.get(node - 1).advertised())) {
            FetchRequestData request = new FetchRequestData()
                    .setRackId(rack)
                    .setTopics(List.of(new FetchTopic()
                            .setTopic(ORDERS.topic())
                            .setPartitions(List.of(new FetchPartition()
                                    .setFetchOffset(offset)
                                    .setCurrentLeaderEpoch(leaderEpoch)
                                    .setPartitionMaxBytes(1 << 20)))));
            return ((FetchResponseData) wire.call(ApiKeys.FETCH, 12, request))
                    .responses()
                    .getFirst()
                    .partitions()
                    .getFirst();
        }
    }

    private Errors error(int node, String rack, long offset, int leaderEpoch) throws IOException {
        return Errors.forCode(fetch(node, rack, offset, leaderEpoch).errorCode());
    }

    @Test
    void theLeaderRedirectsToTheRackAndTheFollowerNeverReportsOutOfRange() throws Exception {
        await(() -> error(2, "b", 0, 0) == Errors.NONE);
        try (KafkaProducer<String, String> producer = new TestClients(nodes.getFirst()).producer()) {
            producer.send(new ProducerRecord<>(ORDERS.topic(), "first")).get();
        }
        PartitionData redirect = fetch(1, "b", 0, 0);
        assertThat(redirect.preferredReadReplica()).isEqualTo(2);
        assertThat(redirect.records().sizeInBytes()).isZero();
        for (String rack : List.of("a", "elsewhere", "")) {
            assertThat(fetch(1, rack, 0, 0).records().sizeInBytes()).isPositive();
        }
        assertThat(error(1, "b", 5, 0)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);

        await(() -> fetch(2, "b", 0, 0).records().sizeInBytes() > 0);
        assertThat(error(2, "b", 5, 0)).isEqualTo(Errors.OFFSET_NOT_AVAILABLE);
        assertThat(error(2, "b", 0, 1)).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
        assertThat(error(2, "", 0, 0)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        nodes.removeLast().close();
        await(() -> fetch(1, "c", 0, 0).records().sizeInBytes() > 0);
    }

    /** Node 3 leaves first, so that node 2 alone cannot learn that the leader has left too. */
    @Test
    @Tag(Suite.FAULTS)
    void aFollowerWithoutALeaseServesNothing() throws Exception {
        await(() -> error(2, "b", 0, 0) == Errors.NONE);
        nodes.removeLast().close();
        nodes.removeFirst().close();
        await(() -> error(1, "b", 0, -1) == Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    @Tag(Suite.COMPAT)
    void kafkasConsumerReadsCommittedRecordsFromItsRackAndFallsBackToTheLeader() throws Exception {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                nodes.getFirst().advertised(),
                "client.rack",
                "c",
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "none",
                "fetch.max.wait.ms",
                "300000",
                "request.timeout.ms",
                "400000");
        // Unless the follower wakes the waiting fetches, the test times out.
        KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        try (KafkaProducer<String, String> producer =
                new TestClients(nodes.getFirst()).producer("transactional.id", "shop")) {
            consumer.assign(List.of(ORDERS));
            consumer.seek(ORDERS, 0);
            producer.initTransactions();
            for (int round = 0; round < 3; round++) {
                assertThat(exchange(producer, consumer, "order " + round)).containsExactly("order " + round);
            }
            assertThat(consumer.metrics().entrySet())
                    .filteredOn(metric -> metric.getKey().name().equals("preferred-read-replica"))
                    .isNotEmpty()
                    .allSatisfy(metric ->
                            assertThat(metric.getValue().metricValue()).isEqualTo(3));

            nodes.removeLast().close();
            assertThat(exchange(producer, consumer, "last")).containsExactly("last");
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private static List<String> exchange(
            KafkaProducer<String, String> producer, KafkaConsumer<String, String> consumer, String value)
            throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(ORDERS.topic(), "aborted")).get();
        producer.abortTransaction();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(ORDERS.topic(), value)).get();
        producer.commitTransaction();

        List<String> values = new ArrayList<>();
        while (values.isEmpty()) {
            consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
        }
        return values;
    }
}
