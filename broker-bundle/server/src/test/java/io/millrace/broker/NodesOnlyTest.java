package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.cluster.ClusterJoin;
import io.millrace.broker.peer.Call;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.KafkaConnection;
import io.millrace.broker.peer.KafkaPreamble;
import io.millrace.broker.peer.NodeCertificates;
import io.millrace.broker.peer.PeerAuthenticator;
import io.millrace.broker.peer.PeerLinks;
import io.millrace.broker.peer.PeerRedirectException;
import io.millrace.broker.peer.PeerRejectedException;
import io.millrace.broker.peer.PeerServer;
import io.millrace.broker.peer.PeerStream;
import io.millrace.broker.tls.TlsChannel;
import io.millrace.broker.tls.TlsFiles;
import io.millrace.broker.tls.TlsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A secured node accepts peer requests only from nodes of its own cluster. */
@Timeout(60)
class NodesOnlyTest {

    private static final String NODE = "Millrace node";

    @TempDir
    private static Path directory;

    private static BrokerServer broker;
    private static PeerAuthenticator member;
    private static String peers;
    private static final Map<String, PeerAuthenticator> NON_MEMBERS = new LinkedHashMap<>();

    /** A caller and its request: a kind of connection, or one of the peer calls. */
    record Row(String caller, Hello.Purpose purpose, Call call) {}

    @BeforeAll
    static void start() throws Exception {
        TestCertificateAuthority ca = new TestCertificateAuthority(directory.resolve("ours"));
        Map<String, String> node = ca.sign("node", NODE);
        Map<String, String> settings = new HashMap<>(node);
        settings.putAll(Map.of("listeners", "SASL_SSL://127.0.0.1:0", "super.users", "User:root"));
        broker = BrokerServer.start(BrokerConfig.with(directory.resolve("data"), settings));
        member = with(node, node);
        NON_MEMBERS.put("a caller without TLS", PeerAuthenticator.NONE);
        NON_MEMBERS.put("a caller without a certificate", new WithoutCertificate());
        NON_MEMBERS.put("a client with a certificate", with(ca.sign("shop", "shop"), node));
        NON_MEMBERS.put(
                "a node with an expired certificate",
                with(ca.sign("old", NODE, "-startdate", "-10d", "-validity", "5"), node));
        NON_MEMBERS.put(
                "a node of another CA",
                with(new TestCertificateAuthority(directory.resolve("theirs")).sign("node", NODE), node));
        try (PeerStream client =
                PeerServer.connect(PeerLinks.parse(broker.advertised()), hello(Hello.Purpose.CALLS), member)) {
            throw new AssertionError("a client listener accepted a peer connection: " + client);
        } catch (PeerRedirectException redirect) {
            peers = redirect.address();
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static PeerAuthenticator with(Map<String, String> keys, Map<String, String> trusted) {
        Map<String, String> settings = new HashMap<>(keys);
        settings.put("ssl.ca", trusted.get("ssl.certificate"));
        return new NodeCertificates(() -> new TlsServer(new TlsFiles(settings), ""), List.of("*"), true);
    }

    private static Hello hello(Hello.Purpose purpose) {
        return new Hello(purpose, "", 2, -1);
    }

    static Stream<Row> peerRequests() {
        return NON_MEMBERS.keySet().stream()
                .flatMap(caller -> Stream.concat(
                        Stream.of(Hello.Purpose.values()).map(purpose -> new Row(caller, purpose, null)),
                        Stream.of(Call.values())
                                .filter(call -> call != Call.QUORUM)
                                .map(call -> new Row(caller, Hello.Purpose.CALLS, call))));
    }

    @ParameterizedTest
    @MethodSource("peerRequests")
    void peerRequestsFromNonMembersAreRejected(Row row) {
        PeerAuthenticator nonMember = NON_MEMBERS.get(row.caller);
        if (row.call == null) {
            assertThatThrownBy(() -> PeerServer.connect(PeerLinks.parse(peers), hello(row.purpose), nonMember))
                    .isInstanceOf(IOException.class);
        } else {
            try (PeerLinks links = new PeerLinks(() -> hello(row.purpose), nonMember)) {
                assertThatThrownBy(() -> links.request(peers, row.call, new byte[64], 10_000)
                                .get())
                        .isInstanceOf(ExecutionException.class)
                        .hasCauseInstanceOf(IOException.class);
            }
        }
        assertThat(broker.shared().isShared())
                .as("whether it accepted a caller as a node")
                .isFalse();
    }

    /** Uses a separate data directory, because a join request turns a single node into a cluster member. */
    @Test
    void peerRequestsFromMembersAreServed() throws Exception {
        Map<String, String> settings = new HashMap<>(Map.of(
                "listeners",
                "SASL_SSL://127.0.0.1:0",
                "ssl.certificate",
                directory.resolve("ours/node.crt").toString(),
                "ssl.key",
                directory.resolve("ours/node.key").toString()));
        try (BrokerServer first = BrokerServer.start(BrokerConfig.with(directory.resolve("first"), settings))) {
            ClusterJoin joining = ClusterJoin.request(first.advertised(), member);
            assertThat(joining.lineage().clusterId()).isEqualTo(first.clusterId());
            assertThat(first.shared().isShared()).isTrue();
            PeerStream stream =
                    PeerServer.connect(PeerLinks.parse(joining.seeds().getFirst()), hello(Hello.Purpose.KAFKA), member);
            stream.write(KafkaPreamble.NODE.bytes());
            try (KafkaConnection call = KafkaConnection.over(stream)) {
                WriteTxnMarkersResponse response = (WriteTxnMarkersResponse) call.send(
                        new WriteTxnMarkersRequest.Builder(new WriteTxnMarkersRequestData())
                                .build(ApiKeys.WRITE_TXN_MARKERS.latestVersion()),
                        Duration.ofSeconds(10));
                assertThat(response.data().markers())
                        .as("a request that needs a node's permissions")
                        .isEmpty();
            }
        }
    }

    @Test
    void aRejectedNodeGetsAnErrorWithTheFix() {
        assertThatThrownBy(() ->
                        ClusterJoin.request(broker.advertised(), NON_MEMBERS.get("a node with an expired certificate")))
                .hasMessageContaining("this node's certificate expired at")
                .hasMessageContaining("millrace secure --node");
        Map<String, String> theirs = Map.of(
                "ssl.certificate",
                directory.resolve("theirs/node.crt").toString(),
                "ssl.key",
                directory.resolve("theirs/node.key").toString());
        assertThatThrownBy(() -> ClusterJoin.request(broker.advertised(), with(theirs, theirs)))
                .hasMessageContaining("is signed by a different CA than this node's")
                .hasMessageContaining("millrace secure --node")
                .hasCauseInstanceOf(PeerRejectedException.class);
        assertThatThrownBy(() -> ClusterJoin.request(broker.advertised(), PeerAuthenticator.NONE))
                .hasMessageContaining("it requires TLS")
                .hasMessageContaining("millrace secure --node");
    }

    /** Uses TLS, trusts every server, and sends no certificate. */
    private static final class WithoutCertificate implements PeerAuthenticator {

        @Override
        public TlsChannel authenticateOutgoing(SocketChannel channel, InetSocketAddress other) throws IOException {
            TlsChannel encrypted = new TlsChannel(channel, () -> engine(other));
            encrypted.handshake();
            return encrypted;
        }

        private static SSLEngine engine(InetSocketAddress other) {
            try {
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(
                        null,
                        new TrustManager[] {
                            new X509TrustManager() {
                                @Override
                                public void checkClientTrusted(X509Certificate[] chain, String type) {
                                    // Trusts every certificate.
                                }

                                @Override
                                public void checkServerTrusted(X509Certificate[] chain, String type) {
                                    // Trusts every certificate.
                                }

                                @Override
                                public X509Certificate[] getAcceptedIssuers() {
                                    return new X509Certificate[0];
                                }
                            }
                        },
                        null);
                SSLEngine engine = context.createSSLEngine(other.getHostString(), other.getPort());
                engine.setUseClientMode(true);
                return engine;
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public TlsChannel authenticateIncoming(SocketChannel channel, ByteBuffer begun) {
            throw new UnsupportedOperationException();
        }
    }
}
