package io.millrace.broker.cluster;

import io.millrace.broker.peer.Call;
import io.millrace.broker.peer.ElsewhereException;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.KafkaCall;
import io.millrace.broker.peer.PeerLinks;
import io.millrace.broker.peer.PeerServer;
import io.millrace.broker.peer.PeerStream;
import io.millrace.broker.peer.Recognition;
import io.millrace.broker.peer.RefusedException;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.MetadataRequestData;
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
public record Joining(Lineage lineage, int node, List<String> seeds) {

    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);
    private static final String PEERS = "cluster.listen";
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(5);
    private static final long ANSWER_MILLIS = 20_000;
    /** The hello of a node that has no id yet. */
    static final Hello STRANGER = new Hello(Hello.Purpose.CALLS, "", -1, -1);

    public Joining {
        seeds = List.copyOf(seeds);
    }

    /**
     * Asks a node for permission to join. A standalone node bootstraps a cluster on the first such request.
     *
     * @param address the node's client address, {@code host:port}
     * @param authenticator how the cluster's nodes authenticate each other
     * @throws IllegalStateException if the node is unreachable or rejects the request; the message names the fix
     */
    public static Joining ask(String address, Recognition recognition) {
        String peers = peerAddress(address, recognition);
        try (PeerLinks links = new PeerLinks(() -> STRANGER, recognition)) {
            Introduction told = Introduction.read(links.ask(peers, Call.INTRODUCE, new byte[0], ANSWER_MILLIS).get(ANSWER_MILLIS, TimeUnit.MILLISECONDS));
            Clocks.compare(System.currentTimeMillis(), told.wallMillis(), address).ifPresent(wrong -> {
                throw new IllegalStateException(wrong + ", then start again");
            });
            return new Joining(told.lineage(), told.freeNode(), told.members());
        } catch (ExecutionException failed) {
            String why = failed.getCause() instanceof RefusedException refused ? refused.getMessage()
                    : "its peer address, " + peers + ", cannot be reached from here: " + failed.getCause().getMessage();
            throw new IllegalStateException("cannot join " + address + ": " + why, failed);
        } catch (IOException | TimeoutException failed) {
            throw new IllegalStateException("cannot join " + address + ": it does not respond; run the same release on both nodes", failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("startup was interrupted", stopped);
        }
    }

    /**
     * Resolves a node's client address to a peer address of its cluster.
     *
     * @throws IllegalStateException if that fails; the cause is a {@link java.net.ConnectException} if nothing listens
     *     there
     */
    static String peerAddress(String address, Recognition recognition) {
        if (recognition.isClosed()) {
            return door(address, recognition);
        }
        try {
            return peers(address);
        } catch (IllegalStateException noKafka) {
            if (!(noKafka.getCause() instanceof EOFException)) {
                throw noKafka;
            }
            // A node that is waiting for the quorum disconnects clients, but responds to nodes.
            return signposted(address).orElseThrow(() -> noKafka);
        }
    }

    private static Optional<String> signposted(String address) {
        try (PeerStream _ = PeerServer.call(PeerLinks.parse(address), STRANGER, Recognition.NONE)) {
            return Optional.of(address);
        } catch (ElsewhereException known) {
            return Optional.of(known.address());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** A client listener redirects nodes to the peer address. A peer address is accepted as it is. */
    private static String door(String address, Recognition recognition) {
        try (PeerStream there = PeerServer.call(PeerLinks.parse(address), STRANGER, recognition)) {
            LOG.debug("{} is a peer address: {}", address, there);
            return address;
        } catch (ElsewhereException known) {
            return known.address();
        } catch (RefusedException refused) {
            throw new IllegalStateException("cannot join " + address + ": " + refused.getMessage(), refused);
        } catch (SSLException | EOFException open) {
            if (!PeerServer.isOpen(open)) {
                throw new IllegalStateException("cannot join " + address + ": TLS handshake failed: " + open.getMessage(), open);
            }
            throw new IllegalStateException("cannot join " + address + ": it does not use TLS or is too busy for the handshake, but this node is secured and requires TLS; secure the cluster first"
                    + " (docs/security.md), or start this node without authentication (listen.protocol=PLAINTEXT)", open);
        } catch (IOException failed) {
            throw new IllegalStateException("cannot join " + address + ": connection failed (" + failed.getMessage()
                    + "); use the client address of a running node (its listen setting)", failed);
        }
    }

    /** Finds the peer address with standard Kafka requests, because users know only a node's client address. */
    private static String peers(String address) {
        try (KafkaCall node = KafkaCall.connect(PeerLinks.parse(address))) {
            MetadataResponse nodes = (MetadataResponse) node.send(new MetadataRequest(new MetadataRequestData().setTopics(List.of()), (short) 9), FIRST_ANSWER);
            // A node describes only its own id, and a fenced node does not reveal which id that is, so ask for all.
            List<DescribeConfigsResource> all = nodes.brokers().stream().map(broker -> new DescribeConfigsResource().setResourceType(ConfigResource.Type.BROKER.id())
                    .setResourceName(broker.idString()).setConfigurationKeys(List.of(PEERS))).toList();
            DescribeConfigsResponse configs = (DescribeConfigsResponse) node.send(new DescribeConfigsRequest(new DescribeConfigsRequestData().setResources(all), (short) 4),
                    FIRST_ANSWER);
            for (DescribeConfigsResult result : configs.data().results()) {
                if (!result.configs().isEmpty() && result.configs().getFirst().value() != null && !result.configs().getFirst().value().isEmpty()) {
                    return result.configs().getFirst().value();
                }
            }
            throw new IllegalStateException("cannot join " + address + ": it does not report a peer address. It is fenced (see 'millrace status' there),"
                    + " is not a Millrace node, or runs a release without cluster support");
        } catch (IOException | RuntimeException failed) {
            if (failed instanceof IllegalStateException explained) {
                throw explained;
            }
            if (failed instanceof SSLException) {
                throw new IllegalStateException("cannot join " + address + ": it requires TLS, and this node has no certificate from that cluster; create one"
                        + " there with 'millrace secure --node HOST --out DIR', copy the directory, and start with --etc DIR", failed);
            }
            throw new IllegalStateException("cannot join " + address + ": Kafka request failed (" + failed.getMessage()
                    + "); use the client address of a running node (its listen setting)", failed);
        }
    }
}
