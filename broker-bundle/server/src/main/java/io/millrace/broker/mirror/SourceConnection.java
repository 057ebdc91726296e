package io.millrace.broker.mirror;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * A client connection to one broker of the source, with one request at a time. It never reconnects: the broker may have
 * changed meanwhile. Methods throw {@link org.apache.kafka.common.KafkaException}. Confined to one thread.
 */
final class SourceConnection implements AutoCloseable {

    /** Bounds what a peer that speaks another protocol makes this node allocate. */
    private static final int MAX_RESPONSE_BYTES = 128 << 20;

    private static final int POLL_MS = 100;
    private static final int CONNECT_TIMEOUT_MS = 10_000;
    private static final short LAST_FETCH_WITH_NAMES = 12;

    /** A partition at the source, as its metadata describes it. */
    record Leader(Node node, Uuid topicId, Optional<Integer> epoch) {

        FetchRequest.PartitionData from(long offset, int maxBytes) {
            return new FetchRequest.PartitionData(
                    topicId, offset, FetchRequest.INVALID_LOG_START_OFFSET, maxBytes, epoch);
        }
    }

    private final Node node;
    private final BooleanSupplier cancelled;
    private final Metrics metrics;
    private final NetworkClient client;
    private final Map<Uuid, String> topicNames = new HashMap<>();
    private boolean connected;
    private ClientResponse response;

    /** @param cancelled ends any wait */
    SourceConnection(Mirror mirror, Node node, MemoryPool buffers, BooleanSupplier cancelled) {
        this.node = node;
        this.cancelled = cancelled;
        Map<String, Object> settings = SourceSettings.forClient(mirror.bootstrap(), mirror.settings());
        // The system's own tuning fills a link with a long round trip.
        settings.putIfAbsent(AdminClientConfig.RECEIVE_BUFFER_CONFIG, -1);
        AdminClientConfig config = new AdminClientConfig(settings);
        LogContext log = new LogContext("[mirror " + mirror.name() + "] ");
        ChannelBuilder channels = ClientUtils.createChannelBuilder(config, Time.SYSTEM, log);
        metrics = new Metrics();
        client = new NetworkClient(
                new Selector(
                        MAX_RESPONSE_BYTES,
                        -1,
                        metrics,
                        Time.SYSTEM,
                        "mirror",
                        Map.of(),
                        false,
                        false,
                        channels,
                        buffers,
                        log),
                new ManualMetadataUpdater(),
                config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
                1,
                CONNECT_TIMEOUT_MS,
                CONNECT_TIMEOUT_MS,
                config.getInt(AdminClientConfig.SEND_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.RECEIVE_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG),
                CONNECT_TIMEOUT_MS,
                CONNECT_TIMEOUT_MS,
                Time.SYSTEM,
                true,
                new ApiVersions(),
                log,
                MetadataRecoveryStrategy.NONE,
                BootstrapConfiguration.DISABLED,
                false);
    }

    ClientResponse call(AbstractRequest.Builder<?> request) {
        send(request);
        return receive();
    }

    /** Returns the offsets for {@code timestamp}, or the errors. */
    Map<TopicPartition, ListOffsetsPartitionResponse> listOffsets(Map<TopicPartition, Leader> leaders, long timestamp) {
        Map<TopicPartition, ListOffsetsPartition> asked = new HashMap<>();
        leaders.forEach((partition, leader) -> asked.put(
                partition,
                new ListOffsetsPartition()
                        .setPartitionIndex(partition.partition())
                        .setCurrentLeaderEpoch(leader.epoch.orElse(-1))
                        .setTimestamp(timestamp)));
        var request = ListOffsetsRequest.Builder.forConsumer(false, IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(asked))
                .setTimeoutMs(CONNECT_TIMEOUT_MS);
        Map<TopicPartition, ListOffsetsPartitionResponse> found = new HashMap<>();
        for (var topic : ((ListOffsetsResponse) call(request).responseBody()).topics()) {
            topic.partitions().forEach(one -> found.put(new TopicPartition(topic.name(), one.partitionIndex()), one));
        }
        return found;
    }

    /** Returns once the request is on its way. */
    void sendFetch(
            Map<TopicPartition, FetchRequest.PartitionData> partitions,
            IsolationLevel isolation,
            int maxBytes,
            int maxWaitMs) {
        topicNames.clear();
        partitions.forEach((partition, data) -> topicNames.put(data.topicId, partition.topic()));
        short version = topicNames.containsKey(Uuid.ZERO_UUID) ? LAST_FETCH_WITH_NAMES : ApiKeys.FETCH.latestVersion();
        send(FetchRequest.Builder.forConsumer(version, maxWaitMs, 1, partitions)
                .isolationLevel(isolation)
                .setMaxBytes(maxBytes));
    }

    Map<TopicPartition, FetchResponseData.PartitionData> receiveFetch() {
        ClientResponse received = receive();
        FetchResponse fetched = (FetchResponse) received.responseBody();
        if (fetched.error() != Errors.NONE) {
            throw fetched.error().exception();
        }
        return fetched.responseData(topicNames, received.requestHeader().apiVersion());
    }

    private void send(AbstractRequest.Builder<?> request) {
        if (!connected) {
            connected = true;
            client.ready(node, Time.SYSTEM.milliseconds());
        }
        while (!client.isReady(node, Time.SYSTEM.milliseconds())) {
            poll(POLL_MS);
        }
        long now = Time.SYSTEM.milliseconds();
        client.send(client.newClientRequest(node.idString(), request, now, true), now);
        poll(0);
    }

    private ClientResponse receive() {
        while (response == null) {
            poll(POLL_MS);
        }
        ClientResponse received = response;
        response = null;
        if (received.versionMismatch() != null) {
            throw received.versionMismatch();
        }
        return received;
    }

    private void poll(long timeoutMs) {
        List<ClientResponse> responses = client.poll(timeoutMs, Time.SYSTEM.milliseconds());
        NetworkClientUtils.maybeThrowAuthFailure(client, node);
        if (client.connectionFailed(node) || cancelled.getAsBoolean()) {
            throw new DisconnectException("no response from the source at " + node.host() + ":" + node.port());
        }
        response = responses.isEmpty() ? response : responses.getFirst();
    }

    @Override
    public void close() {
        client.close();
        metrics.close();
    }
}
