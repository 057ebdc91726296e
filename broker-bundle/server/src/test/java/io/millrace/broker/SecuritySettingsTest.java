package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.port.FreePort;
import io.millrace.broker.monitor.StartupProbes;
import io.millrace.broker.settings.HostPort;
import io.millrace.broker.tls.TlsFiles;
import io.millrace.broker.tls.TlsServer;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the effect of TLS, authentication and ACL settings on a client. Each case starts its own broker. */
@Tag(Suite.COMPAT)
@Timeout(120)
class SecuritySettingsTest {

    private static final String AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    @TempDir
    private static Path keys;

    private static Map<String, String> node;
    private static Map<String, String> shop;
    private static Map<String, String> untrusted;

    @TempDir
    private Path directory;

    private final List<BrokerServer> brokers = new ArrayList<>();

    @BeforeAll
    static void sign() throws Exception {
        TestCertificateAuthority ca = new TestCertificateAuthority(keys.resolve("ours"));
        node = ca.sign("node", "Millrace node");
        shop = ca.sign("shop", "shop");
        untrusted = new TestCertificateAuthority(keys.resolve("theirs")).sign("stranger", "Millrace node");
    }

    @AfterEach
    void stop() {
        brokers.reversed().forEach(BrokerServer::close);
    }

    @Test
    void anAuthorizerDeniesWhatNoAclAllowsExceptToSuperUsers() {
        Map<String, String> acls = Map.of("listen", "127.0.0.1:0", "authorizer.class.name", AUTHORIZER);
        assertThatThrownBy(() -> createTopic(start(acls), Map.of()))
                .hasCauseInstanceOf(TopicAuthorizationException.class);
        assertThatCode(() -> createTopic(start(acls, "allow.everyone.if.no.acl.found", "true"), Map.of()))
                .doesNotThrowAnyException();
        assertThatCode(() -> createTopic(start(acls, "super.users", "User:ANONYMOUS"), Map.of()))
                .doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sasl.enabled.mechanisms", "listener.name.sasl_plaintext.sasl.enabled.mechanisms"})
    void onlyEnabledMechanismsAuthenticate(String key) throws Exception {
        BrokerServer broker = startWithSasl(key, "SCRAM-SHA-256");
        createTopic(broker, scram("SCRAM-SHA-256"));
        assertThatThrownBy(() -> createTopic(broker, scram("SCRAM-SHA-512")))
                .hasCauseInstanceOf(UnsupportedSaslMechanismException.class);
    }

    @Test
    void clientsReauthenticateWhenTheirSessionExpires() throws Exception {
        try (Admin admin = admin(startWithSasl("connections.max.reauth.ms", "500"), scram("SCRAM-SHA-256"))) {
            while (admin.metrics().entrySet().stream()
                    .noneMatch(metric -> metric.getKey().name().equals("successful-reauthentication-total")
                            && (double) metric.getValue().metricValue() > 0)) {
                admin.describeCluster().clusterId().get();
                LockSupport.parkNanos(50_000_000);
            }
        }
    }

    @Test
    void delegationTokensLastAsLongAsConfigured() throws Exception {
        BrokerServer broker = startWithSasl(
                "delegation.token.secret.key",
                "a secret",
                "delegation.token.expiry.time.ms",
                "100000",
                "delegation.token.max.lifetime.ms",
                "200000");
        try (Admin admin = admin(broker, scram("SCRAM-SHA-256"))) {
            TokenInformation token =
                    admin.createDelegationToken().delegationToken().get().tokenInfo();
            assertThat(token.expiryTimestamp() - token.issueTimestamp()).isEqualTo(100_000);
            assertThat(token.maxTimestamp() - token.issueTimestamp()).isEqualTo(200_000);
        }
    }

    @Test
    void theCertificateComesFromPemFilesAKeyStoreOrTheSettingsThemselves() throws Exception {
        String chain = Files.readString(Path.of(shop.get("ssl.certificate")));
        String key = Files.readString(Path.of(shop.get("ssl.key")));
        KeyStore store = emptyStore();
        byte[] encoded = Base64.getMimeDecoder().decode(key.replaceAll("-----[A-Z ]+-----", ""));
        store.setKeyEntry(
                "shop",
                KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(encoded)),
                "of-key".toCharArray(),
                certificates(shop).toArray(Certificate[]::new));

        assertThat(List.of(
                        shop,
                        Map.of(
                                "ssl.keystore.location",
                                save(store),
                                "ssl.keystore.password",
                                "of-store",
                                "ssl.key.password",
                                "of-key"),
                        Map.of(
                                "ssl.keystore.type",
                                "PEM",
                                "ssl.keystore.certificate.chain",
                                chain,
                                "ssl.keystore.key",
                                key)))
                .allSatisfy(settings -> assertThat(
                                handshake(start(settings, "listeners", "SSL://127.0.0.1:0"), "TLSv1.3")
                                        .getPeerPrincipal()
                                        .getName())
                        .isEqualTo("CN=shop"));
    }

    @Test
    void clientsNeedACertificateFromATrustedCaAndGetTheirPrincipalFromIt() throws Exception {
        KeyStore store = emptyStore();
        store.setCertificateEntry("ca", certificates(node).getLast());
        String ca = node.get("ssl.certificate");

        for (Map<String, String> trust : List.of(
                Map.of("ssl.ca", ca),
                Map.of("ssl.truststore.location", save(store), "ssl.truststore.password", "of-store"),
                Map.of("ssl.truststore.type", "PEM", "ssl.truststore.certificates", Files.readString(Path.of(ca))))) {
            Map<String, String> settings = new HashMap<>(node);
            settings.putAll(trust);
            BrokerServer broker = start(
                    settings,
                    "listeners",
                    "SSL://127.0.0.1:0",
                    "ssl.client.auth",
                    "required",
                    "ssl.principal.mapping.rules",
                    "RULE:^CN=(.*)$/$1/U",
                    "super.users",
                    "User:SHOP");
            createTopic(broker, certified(shop));
            assertThatThrownBy(() -> createTopic(broker, certified(untrusted)))
                    .as("%s", trust.keySet())
                    .hasCauseInstanceOf(SslAuthenticationException.class);
        }
        assertThatThrownBy(() -> start(
                        node,
                        "listeners",
                        "SSL://127.0.0.1:0",
                        "ssl.truststore.location",
                        save(store),
                        "ssl.truststore.password",
                        "wrong"))
                .hasMessageContaining("assword");
    }

    @Test
    void onlyTheConfiguredProtocolsAndCipherSuitesAreNegotiated() throws Exception {
        String suite = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
        BrokerServer broker = start(
                node,
                "listeners",
                "SSL://127.0.0.1:0",
                "ssl.enabled.protocols",
                "TLSv1.2",
                "ssl.cipher.suites",
                suite + ",TLS_AES_128_GCM_SHA256");
        assertThat(handshake(broker, "TLSv1.2").getCipherSuite()).isEqualTo(suite);
        assertThatThrownBy(() -> handshake(broker, "TLSv1.3")).isInstanceOf(IOException.class);

        SSLParameters https = broker.access().encryption().getDefaultSSLParameters();
        assertThat(https.getProtocols()).containsExactly("TLSv1.2");
        assertThat(https.getCipherSuites()).containsExactly(suite, "TLS_AES_128_GCM_SHA256");
    }

    @Test
    void aNodeNeedsACertificateWithTheClustersCaAndName() throws Exception {
        assertThat(List.of(node, shop, untrusted)).map(peer -> isNode(peer)).containsExactly(true, false, false);
        assertThat(List.of(node, shop))
                .map(peer -> isNode(peer, "cluster.ssl.names", "sh*"))
                .containsExactly(false, true);
        assertThat(List.of(node, untrusted))
                .map(peer -> isNode(peer, "cluster.ssl.ca", untrusted.get("ssl.certificate")))
                .containsExactly(false, true);
    }

    /** The peer resumes that TLS session on the REST API, which takes over the port. */
    @Test
    void aNodeThatCalledDuringTheStartIsStillANodeAfterIt() throws Exception {
        Security security = security("ssl.cipher.suites", "TLS_CHACHA20_POLY1305_SHA256");
        SSLContext peer = context(node);
        int port = FreePort.find();
        try (StartupProbes _ =
                        StartupProbes.open(new InetSocketAddress("127.0.0.1", port), security.sslContext(), () -> "");
                SSLSocket client = (SSLSocket) peer.getSocketFactory().createSocket("127.0.0.1", port)) {
            client.getOutputStream().write("GET /jobs HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(client.getInputStream().readAllBytes()).asString().startsWith("HTTP/1.1 503");
            assertThat(client.getSession().getCipherSuite()).isEqualTo("TLS_CHACHA20_POLY1305_SHA256");
        }
        assertThat(isNode(security, port, peer)).isTrue();
    }

    private Security security(String... settings) {
        BrokerConfig config = config(with(node, "listeners", "SASL_SSL://127.0.0.1:0"), settings);
        return new Security(config, ClientListener.all(config), () -> null);
    }

    private boolean isNode(Map<String, String> peer, String... settings) throws Exception {
        return isNode(security(settings), 0, context(peer));
    }

    private static boolean isNode(Security security, int port, SSLContext peer) throws Exception {
        try (SSLServerSocket server = (SSLServerSocket) security.sslContext()
                        .getServerSocketFactory()
                        .createServerSocket(port, 1, InetAddress.getLoopbackAddress());
                SSLSocket client =
                        (SSLSocket) peer.getSocketFactory().createSocket("127.0.0.1", server.getLocalPort());
                SSLSocket accepted = (SSLSocket) server.accept()) {
            accepted.setWantClientAuth(true);
            Thread.ofVirtual().start(client::getSession);
            SSLSession session = accepted.getSession();
            return session.isValid() && security.isNode(session);
        }
    }

    private static Map<String, String> with(Map<String, String> settings, String... extra) {
        Map<String, String> all = new HashMap<>(settings);
        for (int i = 0; i < extra.length; i += 2) {
            all.put(extra[i], extra[i + 1]);
        }
        return all;
    }

    private BrokerConfig config(Map<String, String> settings, String... extra) {
        return BrokerConfig.with(directory.resolve("broker-" + brokers.size()), with(settings, extra));
    }

    private BrokerServer start(Map<String, String> settings, String... extra) {
        brokers.add(BrokerServer.start(config(settings, extra)));
        return brokers.getLast();
    }

    private BrokerServer startWithSasl(String... settings) {
        BrokerServer broker =
                start(Map.of("listeners", "SASL_PLAINTEXT://127.0.0.1:0", "super.users", "User:ann"), settings);
        broker.access().user("ann", "password-of-ann");
        return broker;
    }

    private static Map<String, String> scram(String mechanism) {
        return Map.of(
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"ann\""
                        + " password=\"password-of-ann\";");
    }

    private static Map<String, String> certified(Map<String, String> client) throws IOException {
        return Map.of(
                "security.protocol",
                "SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                node.get("ssl.certificate"),
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.key",
                Files.readString(Path.of(client.get("ssl.key"))),
                "ssl.keystore.certificate.chain",
                Files.readString(Path.of(client.get("ssl.certificate"))),
                // With TLS 1.3 a client learns of its rejection only after the handshake.
                "ssl.enabled.protocols",
                "TLSv1.2");
    }

    private static Admin admin(BrokerServer broker, Map<String, String> settings) {
        return Admin.create(new HashMap<String, Object>(with(settings, "bootstrap.servers", broker.advertised())));
    }

    private static void createTopic(BrokerServer broker, Map<String, String> client) throws Exception {
        try (Admin admin = admin(broker, client)) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
        }
    }

    private static SSLContext context(Map<String, String> identity) {
        return new TlsServer(new TlsFiles(with(identity, "ssl.ca", node.get("ssl.certificate"))), "").context();
    }

    private static SSLSession handshake(BrokerServer broker, String protocol) throws IOException {
        int port = HostPort.parse("listen", broker.advertised()).port();
        try (SSLSocket socket = (SSLSocket) context(shop).getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setEnabledProtocols(new String[] {protocol});
            socket.startHandshake();
            return socket.getSession();
        }
    }

    private static List<Certificate> certificates(Map<String, String> identity) throws Exception {
        try (InputStream pem = Files.newInputStream(Path.of(identity.get("ssl.certificate")))) {
            return List.copyOf(CertificateFactory.getInstance("X.509").generateCertificates(pem));
        }
    }

    private static KeyStore emptyStore() throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    private String save(KeyStore store) throws Exception {
        Path file = Files.createTempFile(directory, "store", ".jks");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "of-store".toCharArray());
        }
        return file.toString();
    }
}
