package io.millrace.broker.interbroker;

import io.millrace.broker.cluster.Cluster;
import io.millrace.broker.login.PlatformLogins;
import io.millrace.broker.network.Listener;
import io.millrace.broker.network.ListenerSecurity;
import io.millrace.broker.network.ListenerSecurity.Callers;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.KafkaPreamble;
import io.millrace.broker.peer.PeerStream;
import io.millrace.broker.request.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves Kafka requests from other nodes and from the clients in their processes, such as connectors. In-process
 * clients authenticate to every node with the secret of their process, and reach other nodes through loopback relays.
 * Thread-safe.
 */
public final class InterBrokerClients implements Cluster.InterBrokerService {

    private static final Logger LOG = LoggerFactory.getLogger(InterBrokerClients.class);
    private static final String LOOPBACK = InetAddress.getLoopbackAddress().getHostAddress();

    private final Cluster cluster;
    private final int self;
    private final Listener internal;
    private final PlatformLogins logins;
    private final Callers callers;
    private final Map<Integer, Relay> relays = new ConcurrentHashMap<>();

    /**
     * @param internal the listener for in-process clients
     * @param logins authenticates those clients; null if the node is unsecured
     * @param callers creates the authorization context of a principal
     */
    public InterBrokerClients(Cluster cluster, int self, Listener internal, PlatformLogins logins, Callers callers) {
        this.cluster = cluster;
        this.self = self;
        this.internal = internal;
        this.logins = logins;
        this.callers = callers;
    }

    @Override
    public int port(int node) {
        // In an unsecured cluster, clients connect to the other nodes directly.
        return node == self || logins == null
                ? internal.address().getPort()
                : relays.computeIfAbsent(
                                node,
                                to -> new Relay(
                                        to, port -> cluster.connectKafka(to, new KafkaPreamble(logins.secret(), port))))
                        .port();
    }

    @Override
    public void serve(Hello from, KafkaPreamble visit, PeerStream stream) throws IOException, InterruptedException {
        boolean isNode = visit.secret().isEmpty();
        Map<Integer, Node> addresses = new ConcurrentHashMap<>();
        Node local = new Node(self, LOOPBACK, visit.port());
        Endpoint endpoint = Endpoint.internal(
                local,
                id -> Optional.ofNullable(addresses.computeIfAbsent(id, node -> relayAddress(from.node(), node))));
        ListenerSecurity security = isNode
                ? new ListenerSecurity(
                        null,
                        null,
                        (_, address) -> callers.caller(new KafkaPrincipal("Platform", "node-" + from.node()), address),
                        null)
                : new ListenerSecurity(null, new PlatformLogins(visit.secret()), callers, null);
        internal.serve(stream.channel(), stream.tls(), endpoint, security);
    }

    /** Returns the relay on node {@code clientNode} that leads to {@code node}; null if it is currently unknown. */
    private Node relayAddress(int clientNode, int node) {
        try {
            int port = cluster.localPort(clientNode, node);
            return port == 0 ? null : new Node(node, LOOPBACK, port);
        } catch (IOException e) {
            LOG.debug(
                    "cannot give an in-process client on node {} the address of node {}: {}",
                    clientNode,
                    node,
                    e.toString());
            return null;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    @Override
    public void close() {
        relays.values().forEach(Relay::close);
    }
}
