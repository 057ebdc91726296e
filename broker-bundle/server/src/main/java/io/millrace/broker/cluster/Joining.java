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
 * The first words with a cluster, before this node is anybody.
 *
 * @param lineage   of the cluster
 * @param node      the number that this node gets
 * @param seeds     where nodes of the cluster listen for others
 */
public record Joining(Lineage lineage, int node, List<String> seeds) {

    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);
    private static final String PEERS = "cluster.listen";
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(5);
    private static final long ANSWER_MILLIS = 20_000;
    /** Who has no number yet. */
    static final Hello STRANGER = new Hello(Hello.Purpose.CALLS, "", -1, -1);

    public Joining {
        seeds = List.copyOf(seeds);
    }

    /**
     * Asks a node of the cluster, which is not a cluster before the first one asks.
     *
     * @param address     where clients reach it, {@code host:port}
     * @param recognition by which nodes of the cluster know each other
     * @throws IllegalStateException if there is none, or it does not want another node; the message names the mend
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
                    : "its address for other nodes, " + peers + ", cannot be reached from here: " + failed.getCause().getMessage();
            throw new IllegalStateException("cannot join " + address + ": " + why, failed);
        } catch (IOException | TimeoutException failed) {
            throw new IllegalStateException("cannot join " + address + ": it does not answer; run the same release on both nodes", failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the start was interrupted", stopped);
        }
    }

    /**
     * Where to call the cluster of the node that clients reach at that address.
     *
     * @throws IllegalStateException if nobody says so; a {@link java.net.ConnectException} is its cause if nobody listens there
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
            // A node that waits for others hangs up on clients, and answers nodes.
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

    /** A node's listener for clients tells where nodes connect. Who names that address is right, too. */
    private static String door(String address, Recognition recognition) {
        try (PeerStream there = PeerServer.call(PeerLinks.parse(address), STRANGER, recognition)) {
            LOG.debug("{} listens for nodes: {}", address, there);
            return address;
        } catch (ElsewhereException known) {
            return known.address();
        } catch (RefusedException refused) {
            throw new IllegalStateException("cannot join " + address + ": " + refused.getMessage(), refused);
        } catch (SSLException | EOFException open) {
            if (!PeerServer.isOpen(open)) {
                throw new IllegalStateException("cannot join " + address + ": no agreement on encryption: " + open.getMessage(), open);
            }
            throw new IllegalStateException("cannot join " + address + ": it does not encrypt, or has no time to, and this node has a certificate, as its clients log in; secure the cluster first"
                    + " (docs/security.md), or start this node without a login (listen.protocol=PLAINTEXT)", open);
        } catch (IOException failed) {
            throw new IllegalStateException("cannot join " + address + ": nobody answers there (" + failed.getMessage()
                    + "); name the address at which clients reach a running node, its listen", failed);
        }
    }

    /** Stock requests tell, since all that people know of a node is where clients connect. */
    private static String peers(String address) {
        try (KafkaCall node = KafkaCall.connect(PeerLinks.parse(address))) {
            MetadataResponse nodes = (MetadataResponse) node.send(new MetadataRequest(new MetadataRequestData().setTopics(List.of()), (short) 9), FIRST_ANSWER);
            // A node answers for its own id only, and one that is cut off does not say which that is.
            List<DescribeConfigsResource> all = nodes.brokers().stream().map(broker -> new DescribeConfigsResource().setResourceType(ConfigResource.Type.BROKER.id())
                    .setResourceName(broker.idString()).setConfigurationKeys(List.of(PEERS))).toList();
            DescribeConfigsResponse configs = (DescribeConfigsResponse) node.send(new DescribeConfigsRequest(new DescribeConfigsRequestData().setResources(all), (short) 4),
                    FIRST_ANSWER);
            for (DescribeConfigsResult result : configs.data().results()) {
                if (!result.configs().isEmpty() && result.configs().getFirst().value() != null && !result.configs().getFirst().value().isEmpty()) {
                    return result.configs().getFirst().value();
                }
            }
            throw new IllegalStateException("cannot join " + address + ": it does not say where other nodes connect. It is fenced by its cluster (see 'millrace status' there),"
                    + " is no Millrace node, or one of a release that runs alone only");
        } catch (IOException | RuntimeException failed) {
            if (failed instanceof IllegalStateException told) {
                throw told;
            }
            if (failed instanceof SSLException) {
                throw new IllegalStateException("cannot join " + address + ": its clients log in over TLS, and this node has no certificate of that cluster; have one made"
                        + " there with 'millrace secure --node HOST --out DIR', copy the folder, and start with --etc DIR", failed);
            }
            throw new IllegalStateException("cannot join " + address + ": no Kafka protocol there (" + failed.getMessage()
                    + "); name the address at which clients reach a running node, its listen", failed);
        }
    }
}
