package io.millrace.broker.cluster;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeImage.Address;
import io.millrace.broker.peer.KafkaConnection;
import io.millrace.broker.request.Brokers;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** A pool of Kafka protocol connections to the other nodes, with one connection per concurrent request. Thread-safe. */
public final class NodeClients implements Brokers {

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    /** The connections to one node under one broker epoch. */
    private static final class Connections {

        private final Queue<KafkaConnection> idle = new ConcurrentLinkedQueue<>();
        private final Set<KafkaConnection> busy = ConcurrentHashMap.newKeySet();
        private volatile boolean isClosed;

        void close() {
            isClosed = true;
            idle.forEach(KafkaConnection::close);
            busy.forEach(KafkaConnection::close);
        }
    }

    /** Connects to a node. */
    @FunctionalInterface
    public interface Connector {
        KafkaConnection connect(NodeImage node) throws IOException;
    }

    private final ClusterMetadata metadata;
    private final Connector connector;
    /** Keyed by broker epoch. */
    private final Map<Long, Connections> byNode = new ConcurrentHashMap<>();

    public NodeClients(ClusterMetadata metadata, Connector connector) {
        this.metadata = metadata;
        this.connector = connector;
        metadata.onChange(this::closeFenced);
    }

    /** Connects as an unauthenticated client. */
    public static KafkaConnection connectPlaintext(NodeImage node) throws IOException {
        Address address =
                node.address("PLAINTEXT").orElseThrow(() -> new IOException("node " + node.id() + " has no address"));
        return KafkaConnection.connect(new InetSocketAddress(address.host(), address.port()));
    }

    /** Closes the connections to fenced nodes, so that waiting requests fail and can be retried at the new leader. */
    private void closeFenced() {
        if (!byNode.isEmpty()) {
            ClusterImage image = metadata.image();
            byNode.entrySet().removeIf(node -> {
                boolean isLive = image.nodes().all().stream()
                        .anyMatch(target -> target.epoch() == node.getKey() && !target.fenced());
                if (!isLive) {
                    node.getValue().close();
                }
                return !isLive;
            });
        }
    }

    @Override
    public AbstractResponse send(int node, AbstractRequest request) throws IOException {
        NodeImage target = metadata.image()
                .nodes()
                .node(node)
                .filter(candidate -> !candidate.fenced())
                .orElseThrow(() -> new IOException("node " + node + " is fenced or not registered"));
        Connections connections = byNode.computeIfAbsent(target.epoch(), _ -> new Connections());
        KafkaConnection pooled = connections.idle.poll();
        if (pooled != null) {
            try {
                return ask(pooled, connections, request);
            } catch (EOFException e) {
                // The other side closed the idle connection. All requests sent here are safe to repeat.
                connections.idle.clear();
            }
        }
        return ask(connector.connect(target), connections, request);
    }

    private static AbstractResponse ask(KafkaConnection connection, Connections connections, AbstractRequest request)
            throws IOException {
        connections.busy.add(connection);
        try {
            if (connections.isClosed) {
                throw new IOException("the node was fenced");
            }
            AbstractResponse response = connection.send(request, REQUEST_TIMEOUT);
            connections.idle.add(connection);
            return response;
        } catch (IOException | RuntimeException e) {
            connection.close();
            throw e;
        } finally {
            connections.busy.remove(connection);
        }
    }
}
