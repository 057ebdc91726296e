package io.millrace.broker.cluster;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeImage.Address;
import io.millrace.broker.peer.KafkaCall;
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

    private static final Duration LONGEST = Duration.ofSeconds(10);

    /** The connections to one node under one broker epoch. */
    private static final class Connections {

        private final Queue<KafkaCall> idle = new ConcurrentLinkedQueue<>();
        private final Set<KafkaCall> busy = ConcurrentHashMap.newKeySet();
        private volatile boolean isOver;

        void end() {
            isOver = true;
            idle.forEach(KafkaCall::close);
            busy.forEach(KafkaCall::close);
        }
    }

    /** Connects to a node. */
    @FunctionalInterface
    public interface Way {
        KafkaCall to(NodeImage node) throws IOException;
    }

    private final ClusterMetadata metadata;
    private final Way way;
    /** Keyed by broker epoch. */
    private final Map<Long, Connections> byNode = new ConcurrentHashMap<>();

    public NodeClients(ClusterMetadata metadata, Way way) {
        this.metadata = metadata;
        this.way = way;
        metadata.onChange(this::forgetSilent);
    }

    /** Connects as an unauthenticated client. */
    public static KafkaCall asClient(NodeImage node) throws IOException {
        Address address = node.address("PLAINTEXT").orElseThrow(() -> new IOException("node " + node.id() + " has no address"));
        return KafkaCall.connect(new InetSocketAddress(address.host(), address.port()));
    }

    /** Closes the connections to fenced nodes, so that waiting requests fail and can be retried at the new leader. */
    private void forgetSilent() {
        if (!byNode.isEmpty()) {
            ClusterImage now = metadata.image();
            byNode.entrySet().removeIf(node -> {
                boolean isThere = now.nodes().all().stream().anyMatch(known -> known.epoch() == node.getKey() && !known.fenced());
                if (!isThere) {
                    node.getValue().end();
                }
                return !isThere;
            });
        }
    }

    @Override
    public AbstractResponse ask(int node, AbstractRequest request) throws IOException {
        NodeImage known = metadata.image().nodes().node(node).filter(there -> !there.fenced()).orElseThrow(() -> new IOException("node " + node + " is fenced or not registered"));
        Connections connections = byNode.computeIfAbsent(known.epoch(), _ -> new Connections());
        KafkaCall kept = connections.idle.poll();
        if (kept != null) {
            try {
                return ask(kept, connections, request);
            } catch (EOFException closed) {
                // The other side closed the idle connection. All requests sent here are safe to repeat.
                connections.idle.clear();
            }
        }
        return ask(way.to(known), connections, request);
    }

    private static AbstractResponse ask(KafkaCall connection, Connections connections, AbstractRequest request) throws IOException {
        connections.busy.add(connection);
        try {
            if (connections.isOver) {
                throw new IOException("the node was fenced");
            }
            AbstractResponse response = connection.send(request, LONGEST);
            connections.idle.add(connection);
            return response;
        } catch (IOException | RuntimeException failed) {
            connection.close();
            throw failed;
        } finally {
            connections.busy.remove(connection);
        }
    }
}
