package io.millrace.broker.cluster;

import io.millrace.broker.peer.Call;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.KafkaConnection;
import io.millrace.broker.peer.PeerAuthenticator;
import io.millrace.broker.peer.PeerLinks;
import io.millrace.broker.peer.PeerRedirectException;
import io.millrace.broker.peer.PeerRejectedException;
import io.millrace.broker.peer.PeerServer;
import io.millrace.broker.peer.PeerStream;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first exchange with a cluster, before this node has an id.
 *
 * @param lineage the cluster's lineage
 * @param node the id assigned to this node
 * @param seeds the peer addresses of the cluster's nodes
 */
public record ClusterJoin(Lineage lineage, int node, List<String> seeds) {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterJoin.class);
    private static final String PEER_LISTENER_SETTING = "cluster.listen";
    private static final Duration KAFKA_TIMEOUT = Duration.ofSeconds(5);
    private static final long JOIN_TIMEOUT_MILLIS = 20_000;
    /** The hello of a node that has no id yet. */
    static final Hello ANONYMOUS_HELLO = new Hello(Hello.Purpose.CALLS, "", -1, -1);

    public ClusterJoin {
        seeds = List.copyOf(seeds);
    }

    /**
     * Asks a node for permission to join. A standalone node bootstraps a cluster on the first such request.
     *
     * @param address the node's client address, {@code host:port}
     * @param authenticator how the cluster's nodes authenticate each other
     * @throws IllegalStateException if the node is unreachable or rejects the request; the message names the fix
     */
    public static ClusterJoin request(String address, PeerAuthenticator authenticator) {
        return request(address, peerAddress(address, authenticator), new byte[0], authenticator);
    }

    /**
     * @param address how error messages name the node
     * @param peers its peer address
     * @param request a {@link JoinRequest}, or empty
     */
    static ClusterJoin request(String address, String peers, byte[] request, PeerAuthenticator authenticator) {
        try (PeerLinks links = new PeerLinks(() -> ANONYMOUS_HELLO, authenticator)) {
            JoinInfo info = JoinInfo.read(links.request(peers, Call.JOIN, request, JOIN_TIMEOUT_MILLIS)
                    .get(JOIN_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
            ClockSkew.check(System.currentTimeMillis(), info.wallMillis(), address)
                    .ifPresent(problem -> {
                        throw new IllegalStateException(problem + ", then start again");
                    });
            return new ClusterJoin(info.lineage(), info.freeNodeId(), info.members());
        } catch (ExecutionException e) {
            String reason = e.getCause() instanceof PeerRejectedException rejected
                    ? rejected.getMessage()
                    : "its peer address, " + peers + ", cannot be reached from here: "
                            + e.getCause().getMessage();
            throw new IllegalStateException("cannot join " + address + ": " + reason, e);
        } catch (IOException | TimeoutException e) {
            throw new IllegalStateException(
                    "cannot join " + address + ": it does not respond; run the same release on both nodes", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("startup was interrupted", e);
        }
    }

    /**
     * Resolves a node's client address to a peer address of its cluster.
     *
     * @throws IllegalStateException if that fails; the cause is a {@link java.net.ConnectException} if nothing listens
     *     there
     */
    static String peerAddress(String address, PeerAuthenticator authenticator) {
        if (authenticator.isSecured()) {
            return securedPeerAddress(address, authenticator);
        }
        try {
            return describePeerAddress(address);
        } catch (IllegalStateException e) {
            if (!(e.getCause() instanceof EOFException)) {
                throw e;
            }
            // A node that is waiting for the quorum disconnects clients, but responds to nodes.
            return followRedirect(address).orElseThrow(() -> e);
        }
    }

    private static Optional<String> followRedirect(String address) {
        try (PeerStream _ = PeerServer.connect(PeerLinks.parse(address), ANONYMOUS_HELLO, PeerAuthenticator.NONE)) {
            return Optional.of(address);
        } catch (PeerRedirectException redirect) {
            return Optional.of(redirect.address());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** A client listener redirects nodes to the peer address. A peer address is accepted as it is. */
    private static String securedPeerAddress(String address, PeerAuthenticator authenticator) {
        try (PeerStream stream = PeerServer.connect(PeerLinks.parse(address), ANONYMOUS_HELLO, authenticator)) {
            LOG.debug("{} is a peer address: {}", address, stream);
            return address;
        } catch (PeerRedirectException redirect) {
            return redirect.address();
        } catch (PeerRejectedException rejected) {
            throw new IllegalStateException("cannot join " + address + ": " + rejected.getMessage(), rejected);
        } catch (SSLException | EOFException e) {
            if (!PeerServer.isPlaintextPeer(e)) {
                throw new IllegalStateException(
                        "cannot join " + address + ": TLS handshake failed: " + e.getMessage(), e);
            }
            throw new IllegalStateException(
                    "cannot join " + address
                            + ": it does not use TLS or is too busy for the handshake, but this node is secured and"
                            + " requires TLS; secure the cluster first (docs/operate/security.md), or start this node without"
                            + " authentication (listen.protocol=PLAINTEXT)",
                    e);
        } catch (IOException e) {
            throw new IllegalStateException(
                    "cannot join " + address + ": connection failed (" + e.getMessage()
                            + "); use the client address of a running node (its listen setting)",
                    e);
        }
    }

    /** Finds the peer address with standard Kafka requests, because users know only a node's client address. */
    private static String describePeerAddress(String address) {
        try (KafkaConnection node = KafkaConnection.connect(PeerLinks.parse(address))) {
            MetadataResponse nodes = (MetadataResponse) node.send(
                    new MetadataRequest(new MetadataRequestData().setTopics(List.of()), (short) 9), KAFKA_TIMEOUT);
            Optional<String> found =
                    describeSetting(node, nodes.brokers().stream().map(Node::id).toList());
            if (found.isEmpty()) {
                // Metadata responses omit fenced nodes, and a node is fenced for a while after each restart.
                found = describeSetting(node, registeredIds(node));
            }
            return found.orElseThrow(() -> new IllegalStateException("cannot join " + address
                    + ": it does not report a peer address. It is not a Millrace node, was removed from its cluster"
                    + " (see 'millrace status' there), or runs a release without cluster support"));
        } catch (IOException | RuntimeException e) {
            if (e instanceof IllegalStateException explained) {
                throw explained;
            }
            if (e instanceof SSLException) {
                throw new IllegalStateException(
                        "cannot join " + address
                                + ": it requires TLS, and this node has no certificate from that cluster; create one"
                                + " there with 'millrace secure --node HOST --out DIR', copy the directory, and start"
                                + " with --etc DIR",
                        e);
            }
            throw new IllegalStateException(
                    "cannot join " + address + ": Kafka request failed (" + e.getMessage()
                            + "); use the client address of a running node (its listen setting)",
                    e);
        }
    }

    /** Returns the ids of all nodes, including fenced ones; none if the server does not support the request. */
    private static List<Integer> registeredIds(KafkaConnection node) throws IOException {
        DescribeClusterRequestData request = new DescribeClusterRequestData().setIncludeFencedBrokers(true);
        try {
            DescribeClusterResponse cluster =
                    (DescribeClusterResponse) node.send(new DescribeClusterRequest(request, (short) 2), KAFKA_TIMEOUT);
            return List.copyOf(cluster.nodes().keySet());
        } catch (EOFException _) {
            return List.of();
        }
    }

    /** A node describes only its own id and does not reveal which id that is, so this asks for all candidates. */
    private static Optional<String> describeSetting(KafkaConnection node, List<Integer> ids) throws IOException {
        if (ids.isEmpty()) {
            return Optional.empty();
        }
        List<DescribeConfigsResource> resources = ids.stream()
                .map(id -> new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.id())
                        .setResourceName(id.toString())
                        .setConfigurationKeys(List.of(PEER_LISTENER_SETTING)))
                .toList();
        DescribeConfigsResponse configs = (DescribeConfigsResponse) node.send(
                new DescribeConfigsRequest(new DescribeConfigsRequestData().setResources(resources), (short) 4),
                KAFKA_TIMEOUT);
        return configs.data().results().stream()
                .flatMap(result -> result.configs().stream())
                .map(DescribeConfigsResourceResult::value)
                .filter(value -> value != null && !value.isEmpty())
                .findFirst();
    }
}
