package io.millrace.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.internals.AutoOffsetResetStrategy;
import org.apache.kafka.clients.consumer.internals.ConsumerMetadata;
import org.apache.kafka.clients.consumer.internals.ConsumerNetworkClient;
import org.apache.kafka.clients.consumer.internals.OffsetFetcher;
import org.apache.kafka.clients.consumer.internals.SubscriptionState;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.storage.StringConverter;
import org.apache.kafka.connect.transforms.InsertField;
import org.junit.jupiter.api.Test;

/** What the version of Kafka's client in this bundle must guarantee. No test opens a connection. */
class BundledClientTest {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final InetSocketAddress BROKER = new InetSocketAddress("127.0.0.1", 9092);
    private static final int TIMEOUT_MS = 1000;

    private final LogContext log = new LogContext();
    private final ApiVersions versions = new ApiVersions();
    private final ConsumerConfig config = new ConsumerConfig(Map.of(
            "bootstrap.servers", "127.0.0.1:9092",
            "key.deserializer", StringDeserializer.class,
            "value.deserializer", StringDeserializer.class));
    private final SubscriptionState subscriptions = new SubscriptionState(log, AutoOffsetResetStrategy.EARLIEST);
    private final ConsumerMetadata metadata =
            new ConsumerMetadata(config, subscriptions, log, new ClusterResourceListeners());

    /** KAFKA-20312: the consumer threw a NullPointerException, which fails a sink task or a stream job. */
    @Test
    void consumerRetriesAnOffsetResetWhoseLeaderDisappears() throws IOException {
        subscriptions.assignFromUser(Set.of(PARTITION));
        subscriptions.requestOffsetReset(PARTITION);
        metadata.bootstrap(List.of(BROKER));
        metadata.updateWithCurrentRequestVersion(metadataWithLeader(), false, 0);
        assertThat(metadata.currentLeader(PARTITION).leader).isPresent();

        try (Metrics metrics = new Metrics();
                ConsumerNetworkClient client = rebootstrappingClient(metrics)) {
            IsolationLevel isolation = IsolationLevel.READ_COMMITTED;
            new OffsetFetcher(log, client, metadata, subscriptions, Time.SYSTEM, 0, TIMEOUT_MS, isolation, versions)
                    .resetPositionsIfNeeded();

            assertThat(metadata.currentLeader(PARTITION).leader).isEmpty();
            assertThat(subscriptions.partitionsNeedingReset(Long.MAX_VALUE)).containsExactly(PARTITION);
        }
    }

    /** Stored connectors may require this version, for example with {@code value.converter.plugin.version}. */
    @Test
    void convertersAndTransformationsReportTheReleasedVersion() {
        try (JsonConverter json = new JsonConverter();
                StringConverter string = new StringConverter();
                InsertField.Value<?> insert = new InsertField.Value<>()) {
            assertThat(List.of(json.version(), string.version(), insert.version()))
                    .containsOnly("4.3.1");
        }
    }

    /** Does what the heartbeat thread does when no broker is reachable, while the caller waits for the lock. */
    private ConsumerNetworkClient rebootstrappingClient(Metrics metrics) {
        NetworkClient network = ClientUtils.createNetworkClient(
                config, metrics, "consumer", log, versions, Time.SYSTEM, 1, metadata, null, null);
        return new ConsumerNetworkClient(log, network, metadata, Time.SYSTEM, 0, TIMEOUT_MS, TIMEOUT_MS) {
            @Override
            public boolean isUnavailable(Node node) {
                metadata.rebootstrap();
                return super.isUnavailable(node);
            }
        };
    }

    private static MetadataResponse metadataWithLeader() {
        MetadataResponseData data = new MetadataResponseData();
        data.brokers()
                .add(new MetadataResponseBroker()
                        .setNodeId(1)
                        .setHost(BROKER.getHostString())
                        .setPort(BROKER.getPort()));
        data.topics()
                .add(new MetadataResponseTopic()
                        .setName(PARTITION.topic())
                        .setPartitions(List.of(new MetadataResponsePartition().setLeaderId(1))));
        return new MetadataResponse(data, ApiKeys.METADATA.latestVersion());
    }
}
