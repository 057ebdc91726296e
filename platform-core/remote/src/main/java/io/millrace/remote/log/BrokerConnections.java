package io.millrace.remote.log;

import io.millrace.api.plugin.PluginScope;
import io.millrace.remote.settings.ClusterSettings;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;

/**
 * A pool of connections to the cluster's brokers. Each connection has one request in flight, because a fetch that waits
 * for records would block the requests behind it. The pool grows to the number of concurrent requests. Thread-safe.
 */
final class BrokerConnections implements AutoCloseable {

    private static final int REQUEST_TIMEOUT_MS = 30_000;
    private static final int CONNECT_TIMEOUT_MS = 10_000;

    private final AdminClientConfig config;
    private final Map<String, Deque<PooledClient>> idle = new HashMap<>();
    /** Platform threads: a client's selector would pin the carrier of a virtual thread. */
    private final ExecutorService threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("kafka-reads-", 0).daemon().factory());

    private boolean closed;

    /** @param metrics one registry per client, because two clients cannot register the same metrics */
    private record PooledClient(NetworkClient client, Metrics metrics) {

        void close() {
            client.close();
            metrics.close();
        }
    }

    BrokerConnections(ClusterSettings cluster) {
        this.config = new AdminClientConfig(cluster.client("millrace-reader"));
    }

    /** Sends the request and blocks until the response arrives. */
    AbstractResponse send(Node node, AbstractRequest.Builder<?> request) throws IOException, InterruptedException {
        try {
            return threads.submit(() -> exchange(node, request)).get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io
                    ? io
                    : new IOException(e.getCause().getMessage(), e.getCause());
        }
    }

    private AbstractResponse exchange(Node node, AbstractRequest.Builder<?> request) throws IOException {
        PooledClient pooled = borrow(node);
        NetworkClient client = pooled.client();
        boolean succeeded = false;
        try {
            if (!NetworkClientUtils.awaitReady(client, node, Time.SYSTEM, CONNECT_TIMEOUT_MS)) {
                throw new IOException("no connection to " + node.host() + ":" + node.port() + " within "
                        + CONNECT_TIMEOUT_MS + " ms");
            }
            ClientResponse response = NetworkClientUtils.sendAndReceive(
                    client,
                    client.newClientRequest(node.idString(), request, Time.SYSTEM.milliseconds(), true),
                    Time.SYSTEM);
            succeeded = true;
            return response.responseBody();
        } catch (KafkaException e) {
            throw new IOException(node.host() + ":" + node.port() + ": " + e.getMessage(), e);
        } finally {
            if (succeeded) {
                release(node, pooled);
            } else {
                pooled.close();
            }
        }
    }

    private static String key(Node node) {
        return node.idString() + "@" + node.host() + ":" + node.port();
    }

    private PooledClient borrow(Node node) throws IOException {
        synchronized (this) {
            if (closed) {
                throw new IOException("the platform is stopping");
            }
            Deque<PooledClient> pool = idle.get(key(node));
            if (pool != null && !pool.isEmpty()) {
                return pool.pop();
            }
        }
        Metrics metrics = new Metrics();
        try (var _ = PluginScope.of(NetworkClient.class.getClassLoader())) {
            return new PooledClient(
                    ClientUtils.createNetworkClient(
                            config,
                            "millrace-reader",
                            metrics,
                            "millrace-reader",
                            new LogContext(),
                            new ApiVersions(),
                            Time.SYSTEM,
                            1,
                            REQUEST_TIMEOUT_MS,
                            null,
                            new ManualMetadataUpdater(List.of(node)),
                            new DefaultHostResolver(),
                            null,
                            null),
                    metrics);
        }
    }

    private void release(Node node, PooledClient pooled) {
        synchronized (this) {
            if (!closed) {
                idle.computeIfAbsent(key(node), _ -> new ArrayDeque<>()).push(pooled);
                return;
            }
        }
        pooled.close();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            idle.values().forEach(pool -> pool.forEach(PooledClient::close));
            idle.clear();
        }
        threads.shutdownNow();
    }
}
