package io.millrace.proxy;

import io.millrace.api.plugin.PluginScope;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;

/** Sends single Kafka requests as one caller, with a connection for each broker. It has no thread. Not thread-safe. */
final class BrokerClient implements AutoCloseable {

    private static final String CLIENT_ID = "http-queue";
    private static final int TIMEOUT_MS = 20_000;

    private final AdminClientConfig config;
    private final Metrics metrics = new Metrics();
    private final NetworkClient client;

    BrokerClient(Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("reconnect.backoff.max.ms", 500L);
        try (var _ = PluginScope.of(NetworkClient.class.getClassLoader())) {
            config = new AdminClientConfig(all);
            client = ClientUtils.createNetworkClient(
                    config,
                    CLIENT_ID,
                    metrics,
                    CLIENT_ID,
                    new LogContext(),
                    new ApiVersions(),
                    Time.SYSTEM,
                    1,
                    TIMEOUT_MS,
                    null,
                    new ManualMetadataUpdater(),
                    new DefaultHostResolver(),
                    null,
                    null);
        }
    }

    List<Node> bootstrapNodes() {
        return Cluster.bootstrap(ClientUtils.parseAndValidateAddresses(config)).nodes();
    }

    /**
     * Blocks for the response, and before that for as long as the broker throttles the connection.
     *
     * @throws NetworkException if no response arrived; the broker may or may not have executed the request
     */
    AbstractResponse send(Node node, AbstractRequest.Builder<?> request) {
        try (var _ = PluginScope.of(NetworkClient.class.getClassLoader())) {
            if (!NetworkClientUtils.awaitReady(client, node, Time.SYSTEM, TIMEOUT_MS)) {
                throw new IOException("the connection is not ready after " + TIMEOUT_MS + " ms");
            }
            return NetworkClientUtils.sendAndReceive(
                            client,
                            client.newClientRequest(node.idString(), request, Time.SYSTEM.milliseconds(), true),
                            Time.SYSTEM)
                    .responseBody();
        } catch (IOException e) {
            throw new NetworkException("broker " + node.id() + " does not respond: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        client.close();
        metrics.close();
    }
}
