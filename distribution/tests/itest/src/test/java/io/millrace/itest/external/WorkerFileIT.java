package io.millrace.itest.external;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.spi.ToolProvider;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts nodes on Apache Kafka with the properties files of secured Kafka Connect workers. */
@Tag(Suite.COMPAT)
class WorkerFileIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final String PASSWORD = "store-secret";
    private static final String ANN = "ann:ann-secret";
    private static final String HANDLER = """
        package cloud;
        import java.util.*;
        import javax.security.auth.callback.*;
        import javax.security.auth.login.AppConfigurationEntry;
        public class Handler implements org.apache.kafka.common.security.auth.AuthenticateCallbackHandler {
            public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> jaas) {}
            public void close() {}
            public void handle(Callback[] callbacks) {
                for (Callback callback : callbacks) {
                    if (callback instanceof NameCallback name) name.setName("worker");
                    if (callback instanceof PasswordCallback secret) secret.setPassword("secret".toCharArray());
                }
            }
        }\
        """;

    private static KafkaPeer kafka;
    private static String saslAddress;

    @TempDir
    Path directory;

    private final List<Path> nodes = new ArrayList<>();

    @BeforeAll
    static void startKafka(@TempDir Path home) throws Exception {
        kafka = KafkaPeer.format(home);
        saslAddress = "127.0.0.1:" + Millrace.freePort();
        Path properties = home.resolve("server.properties");
        Files.writeString(
                properties,
                Files.readString(properties)
                                .replace("listeners=PLAINTEXT", "listeners=SASL://" + saslAddress + ",PLAINTEXT")
                                .replace("protocol.map=", "protocol.map=SASL:SASL_PLAINTEXT,")
                        + """
                        sasl.enabled.mechanisms=PLAIN
                        listener.name.sasl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule \
                        required user_worker="secret";
                        """);
        kafka.start();
    }

    @AfterAll
    static void stopKafka() throws InterruptedException {
        kafka.close();
    }

    @AfterEach
    void stopNodes() throws Exception {
        for (Path data : nodes) {
            Millrace.command(TIMEOUT, "stop", "--data", data.toString());
        }
    }

    private Path workerFile(String name, String settings) throws IOException {
        return Files.writeString(directory.resolve(name + ".properties"), """
            bootstrap.servers=%s
            config.providers=env
            config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
            group.id=${env:GROUP}
            config.storage.topic=${env:GROUP}-configs
            offset.storage.topic=${env:GROUP}-offsets
            status.storage.topic=${env:GROUP}-status
            offset.storage.partitions=1
            """.formatted(kafka.bootstrap()) + settings);
    }

    private Result start(String name, String settings, Map<String, String> environment) throws Exception {
        Path data = directory.resolve(name);
        nodes.add(data);
        return Millrace.commandWith(
                environment,
                TIMEOUT,
                "start",
                "--background",
                "--data",
                data.toString(),
                "--connect-distributed",
                workerFile(name, settings).toString());
    }

    @Test
    void twoNodesWorkTogetherWithHttpsAndBasicAuthentication() throws Exception {
        Path keys = keyStore();
        Path users = Files.writeString(directory.resolve("users"), ANN.replace(':', '='));
        Path jaas = Files.writeString(
                directory.resolve("jaas.conf"),
                "KafkaConnect { org.apache.kafka.connect.rest."
                        + "basic.auth.extension.PropertyFileLoginModule required file=\"" + users + "\"; };");
        String common = """
            bootstrap.servers=%s
            security.protocol=SASL_PLAINTEXT
            sasl.mechanism=PLAIN
            sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required;
            sasl.client.callback.handler.class=cloud.Handler
            rest.extension.classes=org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension
            listeners.https.ssl.keystore.location=%s
            listeners.https.ssl.keystore.password=${env:SECRET}
            listeners.https.ssl.client.auth=required
            response.http.headers.config=set X-Frame-Options: DENY
            topic.tracking.allow.reset=false
            rest.advertised.listener=https
            """.formatted(saslAddress, keys);
        String first = "https://localhost:" + Millrace.freePort();
        String second = "https://localhost:" + Millrace.freePort();
        String plain = "http://127.0.0.1:" + Millrace.freePort();
        String admin = "https://localhost:" + Millrace.freePort();
        Path jar = handlerJar();
        String options = "-Djava.security.auth.login.config=" + jaas;
        Result one = start(
                "first",
                common + "listeners=" + first + "\nplugin.path=" + jar.getParent(),
                Map.of("GROUP", "closed", "SECRET", PASSWORD, "KAFKA_OPTS", options));
        assertThat(one.exitCode()).as(one.output()).isZero();
        Result two = start(
                "second",
                common + "listeners=" + plain + "," + second + "\nadmin.listeners=" + admin
                        + "\nadmin.listeners.https.ssl.keystore.location=" + keys
                        + "\nadmin.listeners.https.ssl.keystore.password=" + PASSWORD,
                Map.of("GROUP", "closed", "SECRET", PASSWORD, "KAFKA_OPTS", options, "CLASSPATH", jar.toString()));
        assertThat(two.exitCode()).as(two.output()).isZero();

        try (HttpClient certified = client(keys, true);
                HttpClient anonymous = client(keys, false)) {
            for (String url : List.of(first, second, plain)) {
                await(
                        url + " answers for the group",
                        () -> get(certified, url + "/connectors", ANN).body().equals("[]"));
                assertThat(get(certified, url + "/connectors", null).statusCode())
                        .isEqualTo(401);
                assertThat(get(certified, url + "/plugins", "ann:wrong").statusCode())
                        .isEqualTo(401);
            }
            assertThatThrownBy(() -> get(anonymous, first + "/connectors", ANN)).isInstanceOf(IOException.class);
            assertThat(get(certified, first + "/", ANN).headers().firstValue("X-Frame-Options"))
                    .contains("DENY");
            assertThat(get(certified, first + "/connectors/a/topics/reset", ANN).statusCode())
                    .isEqualTo(403);
            assertThat(get(certified, second + "/admin/loggers", ANN).statusCode())
                    .isEqualTo(404);
            assertThat(get(anonymous, admin + "/admin/loggers", ANN).statusCode())
                    .isEqualTo(200);
            assertThat(get(anonymous, admin + "/connectors", ANN).statusCode()).isEqualTo(404);

            // Each node accepts only its own operator secret, so one of these is forwarded with the node's token.
            for (Map.Entry<String, String> node :
                    Map.of("first", first, "second", second).entrySet()) {
                String secret =
                        Files.readString(directory.resolve(node.getKey()).resolve("run/rest.secret"));
                assertThat(send(certified, node.getValue() + "/connectors", "Authorization", "Bearer " + secret)
                                .body())
                        .isEqualTo("[]");
            }
            assertThat(send(certified, first + "/connectors", "Millrace-Node-Token", "wrong")
                            .statusCode())
                    .isEqualTo(401);
            assertThat(get(certified, first + "/topics?internal=true", ANN).body())
                    .contains("closed-configs", "closed-nodes");
            assertThat(get(certified, first + "/topics", ANN).body()).doesNotContain("closed-");
        }
    }

    @Test
    void aRestExtensionThatCannotBeLoadedFailsTheStart() throws Exception {
        String listener = "listeners=http://127.0.0.1:" + Millrace.freePort() + "\n";
        Result unknown = start("unknown", listener + "rest.extension.classes=shop.Guard", Map.of("GROUP", "refused"));
        assertThat(unknown.exitCode()).isNotZero();
        assertThat(unknown.output()).contains("rest.extension.classes: shop.Guard");
    }

    @Test
    void aDeletedStateTopicIsReportedAndStopsTheNextStart() throws Exception {
        Path data = directory.resolve("data");
        Path known = data.resolve("state-topics.properties");
        String[] start = {"start", "--kafka", kafka.bootstrap(), "--set", "group.id=lost"};
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()));
                HttpClient http = HttpClient.newHttpClient()) {
            try (Millrace node = Millrace.fork(data, start)) {
                node.awaitReady();
                await(
                        "the topic is remembered",
                        () -> Files.exists(known) && Files.readString(known).contains("-configs"));
                admin.deleteTopics(List.of("lost-configs")).all().get();
                await(
                        "the loss is reported",
                        () -> get(http, node.url() + "/status", null).body().contains("lost-configs has been deleted"));
                await(
                        "Connect is unhealthy",
                        () -> get(http, node.url() + "/health", null)
                                .body()
                                .contains("deleted since this node read it"));
            }
            try (Millrace node = Millrace.fork(data, start)) {
                node.await(
                        "the loss is logged", TIMEOUT, () -> node.output().contains("lost-configs has been deleted"));
                assertThat(get(http, node.url() + "/connectors", null).body()).contains(known.toString());
                // A client of the previous node may have auto-created the topic again, without compaction.
                admin.deleteTopics(List.of("lost-configs"))
                        .all()
                        .toCompletionStage()
                        .exceptionally(_ -> null)
                        .toCompletableFuture()
                        .get();
                Files.delete(known);
                node.awaitReady();
            }
        }
    }

    private static void await(String description, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            assertThat(System.nanoTime()).as(description).isLessThan(deadline);
            Pause.aMoment();
        }
    }

    private static HttpResponse<String> get(HttpClient client, String url, String credentials) throws Exception {
        return credentials == null
                ? send(client, url, "Accept", "*/*")
                : send(
                        client,
                        url,
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
    }

    private static HttpResponse<String> send(HttpClient client, String url, String header, String value)
            throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create(url))
                        .timeout(TIMEOUT)
                        .header(header, value)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private Path keyStore() throws Exception {
        Path file = directory.resolve("rest.p12");
        Result created = Result.of(
                TIMEOUT,
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "san=dns:localhost",
                        "-keystore",
                        file.toString(),
                        "-storepass",
                        PASSWORD),
                Map.of());
        assertThat(created.exitCode()).as(created.output()).isZero();
        return file;
    }

    private static HttpClient client(Path keys, boolean sendsCertificate) throws Exception {
        KeyStore store = KeyStore.getInstance(keys.toFile(), PASSWORD.toCharArray());
        KeyManagerFactory keyManagers = KeyManagerFactory.getInstance("PKIX");
        keyManagers.init(store, PASSWORD.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(sendsCertificate ? keyManagers.getKeyManagers() : null, trust.getTrustManagers(), null);
        return HttpClient.newBuilder().sslContext(context).build();
    }

    private Path handlerJar() throws Exception {
        Path source = Files.writeString(directory.resolve("Handler.java"), HANDLER);
        Path classes = directory.resolve("classes");
        Path jar = Files.createDirectory(directory.resolve("plugins")).resolve("handler.jar");
        Path clients = Path.of(
                Admin.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        assertThat(ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(
                                System.out,
                                System.err,
                                "-d",
                                classes.toString(),
                                "-cp",
                                clients.toString(),
                                source.toString()))
                .isZero();
        assertThat(ToolProvider.findFirst("jar")
                        .orElseThrow()
                        .run(System.out, System.err, "cf", jar.toString(), "-C", classes.toString(), "."))
                .isZero();
        return jar;
    }
}
