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
final class Connections implements AutoCloseable {

    private static final int REQUEST_MILLIS = 30_000;
    private static final int CONNECT_MILLIS = 10_000;

    private final AdminClientConfig config;
    private final Map<String, Deque<Link>> idle = new HashMap<>();
    /** Platform threads: a client's selector would pin the carrier of a virtual thread. */
    private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().name("kafka-reads-", 0).daemon().factory());
    private boolean closed;

    /** @param metrics one registry per client, because two clients cannot register the same metrics */
    private record Link(NetworkClient client, Metrics metrics) {

        void close() {
            client.close();
            metrics.close();
        }
    }

    Connections(ClusterSettings cluster) {
        this.config = new AdminClientConfig(cluster.client("millrace-reader"));
    }

    /** Sends the request and blocks until the response arrives. */
    AbstractResponse ask(Node node, AbstractRequest.Builder<?> question) throws IOException, InterruptedException {
        try {
            return threads.submit(() -> exchange(node, question)).get();
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException unanswered ? unanswered : new IOException(failed.getCause().getMessage(), failed.getCause());
        }
    }

    private AbstractResponse exchange(Node node, AbstractRequest.Builder<?> question) throws IOException {
        Link link = take(node);
        NetworkClient client = link.client();
        boolean well = false;
        try {
            if (!NetworkClientUtils.awaitReady(client, node, Time.SYSTEM, CONNECT_MILLIS)) {
                throw new IOException("no connection to " + node.host() + ":" + node.port() + " within " + CONNECT_MILLIS + " ms");
            }
            ClientResponse response = NetworkClientUtils.sendAndReceive(client, client.newClientRequest(node.idString(), question, Time.SYSTEM.milliseconds(), true), Time.SYSTEM);
            well = true;
            return response.responseBody();
        } catch (KafkaException refused) {
            throw new IOException(node.host() + ":" + node.port() + ": " + refused.getMessage(), refused);
        } finally {
            if (well) {
                giveBack(node, link);
            } else {
                link.close();
            }
        }
    }

    private static String key(Node node) {
        return node.idString() + "@" + node.host() + ":" + node.port();
    }

    private Link take(Node node) throws IOException {
        synchronized (this) {
            if (closed) {
                throw new IOException("the platform is stopping");
            }
            Deque<Link> known = idle.get(key(node));
            if (known != null && !known.isEmpty()) {
                return known.pop();
            }
        }
        Metrics metrics = new Metrics();
        try (var _ = PluginScope.of(NetworkClient.class.getClassLoader())) {
            return new Link(ClientUtils.createNetworkClient(config, "millrace-reader", metrics, "millrace-reader", new LogContext(), new ApiVersions(), Time.SYSTEM, 1,
                    REQUEST_MILLIS, null, new ManualMetadataUpdater(List.of(node)), new DefaultHostResolver(), null, null), metrics);
        }
    }

    private void giveBack(Node node, Link link) {
        synchronized (this) {
            if (!closed) {
                idle.computeIfAbsent(key(node), _ -> new ArrayDeque<>()).push(link);
                return;
            }
        }
        link.close();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            idle.values().forEach(links -> links.forEach(Link::close));
            idle.clear();
        }
        threads.shutdownNow();
    }
}
