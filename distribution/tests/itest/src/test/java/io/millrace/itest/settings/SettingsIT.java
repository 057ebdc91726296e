package io.millrace.itest.settings;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.probe.ProbeSource;
import io.millrace.itest.probe.StuckActivator;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.DiaryConnectors;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the effect of kernel and Connect runtime settings on a real node. Times are checked as lower bounds only. */
@Tag(Suite.COMPAT)
@Timeout(300)
class SettingsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String JSON = "org.apache.kafka.connect.json.JsonConverter";
    private static final String STRING = "org.apache.kafka.connect.storage.StringConverter";

    @TempDir
    private Path directory;

    @Test
    void requestsAndPluginsBeyondTheLimitsAreRejected() throws Exception {
        try (Millrace node = start(
                "http.body.max.bytes=1000",
                "plugin.max.bytes=100000",
                "plugin.max.entries=20",
                "plugin.call.timeout.ms=2000")) {
            assertThatThrownBy(() -> node.send("POST", "/connectors", " ".repeat(1_001) + "{}"))
                    .hasMessageContaining("413");

            byte[] noise = new byte[110_000];
            new Random(1).nextBytes(noise);
            Path large = Files.write(directory.resolve("large.jar"), noise);
            assertThat(plugin("install", large.toString()).output()).contains("plugin.max.bytes");

            PluginFile tooManyEntries = probe();
            IntStream.range(0, 20).forEach(number -> tooManyEntries.text("file-" + number, ""));
            assertThat(plugin(
                                    "install",
                                    tooManyEntries
                                            .writeTo(directory.resolve("crowded.jar"))
                                            .toString())
                            .output())
                    .contains("plugin.max.entries");

            assertThat(plugin("install", stuckBundle().toString()).output()).contains("did not return within 2000 ms");
        }
    }

    @Test
    @Tag(Suite.E2E)
    void aSettingThatCannotTakeEffectIsReportedAtTheStart() {
        try (Millrace node = Millrace.fork(
                directory.resolve("data"),
                "start",
                "--set",
                "min.insync.replicas=2",
                "--set",
                "group.consumer.min.heartbeat.interval.ms=5000",
                "--set",
                "group.share.enable=true",
                "--set",
                "group.share.persister.class.name=org.apache.kafka.server.share.persister.DefaultStatePersister",
                "--set",
                "listen.protocol=SASL_PLAINTEXT",
                "--set",
                "listener.name.plaintext.max.connections=5")) {
            node.await("the start", TIMEOUT, () -> node.output().contains("ready"));
            assertThat(node.output())
                    .contains(
                            "min.insync.replicas=2 has no effect",
                            "group.consumer.min.heartbeat.interval.ms=5000 is ignored",
                            "group.share.enable, group.share.persister.class.name",
                            "listener.name.plaintext.max.connections has no effect");
        }
    }

    @Test
    @Tag(Suite.E2E)
    void aNodeStartsWithVariablesThatAreNotSettingsAndNamesThem() throws Exception {
        Map<String, String> environment = Map.of(
                "MILLRACE_DB_PASSWORD", "hunter2",
                "MILLRACE_ADMIN_PASSWORD", "hunter2",
                "MILLRACE_VERSION", "1.0",
                "MILLRACE_LOG_DIR", "/var/log/millrace",
                "MILLRACE_SERVICE_HOST", "127.0.0.1",
                "MILLRACE_PORT", "tcp://127.0.0.1:9092");
        try (SecuredNode node = SecuredNode.start(directory, environment)) {
            for (String log : List.of("console.log", "millrace.log")) {
                assertThat(Files.readString(node.file("data/logs/" + log)))
                        .contains("MILLRACE_DB_PASSWORD is not a setting", "MILLRACE_VERSION is not a setting")
                        .containsPattern("MILLRACE_LOG_DIR: .*set log.dirs; the variable is ignored")
                        .doesNotContain("hunter2", "MILLRACE_PORT", "MILLRACE_SERVICE_HOST");
            }
        }
    }

    @Test
    void pagesOfThePublicUrlMayCallTheNode() throws Exception {
        try (Millrace node = start("http.public.url=https://millrace.example");
                HttpClient client = HttpClient.newHttpClient()) {
            assertThat(List.of("https://millrace.example", "https://other.example"))
                    .map(origin -> client.send(
                                    HttpRequest.newBuilder(URI.create(node.url() + "/connectors/absent"))
                                            .header("Origin", origin)
                                            .DELETE()
                                            .build(),
                                    HttpResponse.BodyHandlers.discarding())
                            .statusCode())
                    .containsExactly(404, 403);
        }
    }

    @Test
    void pluginsAreDeployedFromTheirDirectoryWatchedAfterAnUpdateAndNotKept() throws Exception {
        Path deploy = Files.createDirectory(directory.resolve("incoming"));
        try (Millrace node =
                start("plugin.deploy.folder=" + deploy, "plugin.kept.versions=0", "connect.update.watch.ms=4000")) {
            Files.move(probe().writeTo(directory.resolve("probe-1.0.0.jar")), deploy.resolve("probe-1.0.0.jar"));
            assertThat(node.awaitPlugin("probe")).isEqualTo("1.0.0");
            source(node, "steady", "");
            node.await("a poll", TIMEOUT, () -> !calls("steady", "poll").isEmpty());

            node.sendFile("PUT", "/plugins/probe?filename=probe-2.0.0.jar", release("2.0.0"));
            assertThat(System.currentTimeMillis())
                    .isGreaterThan(calls("steady", "start").getLast() + 3_000);

            assertThat(plugin("rollback", "probe").output()).contains("no earlier version");
            assertThat(node.awaitPlugin("probe")).isEqualTo("2.0.0");
        }
    }

    @Test
    void theNodesConvertersAndTransactionsAreThoseOfEverySource() throws Exception {
        try (Millrace node = start(
                        "key.converter=" + STRING,
                        "key.converter.converter.encoding=UTF-16BE",
                        "value.converter.schemas.enable=false",
                        "header.converter=" + JSON,
                        "header.converter.schemas.enable=false",
                        "exactly.once.source.support=disabled");
                KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                        ClientSettings.of(node.bootstrap()), new StringDeserializer(), new StringDeserializer());
                Admin admin = Admin.create(ClientSettings.of(node.bootstrap()))) {
            install(node);
            source(node, "converted", "");
            consumer.assign(List.of(new TopicPartition("converted", 0)));
            consumer.seekToBeginning(List.of());
            ConsumerRecord<String, String> record =
                    consumer.poll(TIMEOUT).iterator().next();

            assertThat(record.key()).isEqualTo("\0k\0e\0y");
            assertThat(record.value()).isEqualTo("\"value\"");
            assertThat(record.headers().lastHeader("name").value())
                    .asString(UTF_8)
                    .isEqualTo("\"header\"");
            assertThat(admin.listTransactions().all().get())
                    .noneMatch(transaction -> transaction.transactionalId().contains("converted"));
        }
    }

    @Test
    void tasksAreRestartedInterruptedAndCommittedNoEarlierThanConfigured() throws Exception {
        try (Millrace node = start(
                        "connect.restart.backoff.ms=4000",
                        "task.shutdown.graceful.timeout.ms=8000",
                        "offset.flush.interval.ms=6000");
                Admin admin = Admin.create(ClientSettings.of(node.bootstrap()))) {
            install(node);
            DiaryConnectors diaries = new DiaryConnectors(directory);
            diaries.install(directory.resolve("data"), "diary");
            source(node, "failing", "fail");
            source(node, "blocked", "block");
            source(node, "steady", "");

            long created = System.currentTimeMillis();
            diaries.sink(node, "sink", "steady", "");
            while (admin.listConsumerGroupOffsets("connect-sink")
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .isEmpty()) {
                LockSupport.parkNanos(50_000_000);
            }
            assertThat(System.currentTimeMillis()).isGreaterThan(created + 5_500);

            node.await("a restart", TIMEOUT, () -> calls("failing", "start").size() > 1);
            assertThat(calls("failing", "start").get(1))
                    .isGreaterThan(calls("failing", "start").getFirst() + 3_000);

            long stopped = System.currentTimeMillis();
            node.send("PUT", "/connectors/blocked/stop", "");
            node.await(
                    "an interrupt",
                    TIMEOUT,
                    () -> !calls("blocked", "interrupted").isEmpty());
            assertThat(calls("blocked", "interrupted").getFirst()).isGreaterThan(stopped + 7_500);
        }
    }

    @Test
    void aSourceThatCannotWriteIsNotPolledBeyondTheQueue() throws Exception {
        try (Millrace node = start("connect.source.queue.bytes=1", "auto.create.topics.enable=false");
                Admin admin = Admin.create(ClientSettings.of(node.bootstrap()))) {
            install(node);
            admin.createTopics(List.of(new NewTopic("steady", 1, (short) 1)))
                    .all()
                    .get();
            source(node, "without-topic", "");
            node.await("a poll", TIMEOUT, () -> !calls("without-topic", "poll").isEmpty());
            source(node, "steady", "");
            node.await(
                    "many polls of the other source",
                    TIMEOUT,
                    () -> calls("steady", "poll").size() > 50);

            assertThat(calls("without-topic", "poll")).hasSizeLessThan(10);
        }
    }

    @Test
    void theRestPortIsEncryptedAndAnIdleSessionEnds() throws Exception {
        String data = directory.resolve("data").toString();
        Path etc = directory.resolve("etc");
        int http = Millrace.freePort();
        succeed("secure", "--data", data, "--etc", etc.toString());
        succeed(
                "start",
                "--background",
                "--data",
                data,
                "--etc",
                etc.toString(),
                "--listen",
                "127.0.0.1:" + Millrace.freePort(),
                "--set",
                "http.listen=127.0.0.1:" + http,
                "--set",
                "http.encrypt=true",
                "--set",
                "http.session.idle.ms=1",
                "--set",
                "ssl.enabled.protocols=TLSv1.2");
        try (HttpClient client = HttpClient.newBuilder()
                .sslContext(trusting(etc.resolve("tls/ca.crt")))
                .build()) {
            String password =
                    succeed("user", "add", "ann", "--data", data).replaceAll("(?s).* password (\\S+).*", "$1");
            HttpRequest.Builder session = HttpRequest.newBuilder(URI.create("https://localhost:" + http + "/session"));
            HttpResponse<String> login = client.send(
                    session.copy()
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(
                                    "{\"name\": \"ann\", \"password\": \"" + password + "\"}"))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            assertThat(login.statusCode()).as(login.body()).isEqualTo(204);
            assertThat(login.sslSession()).map(SSLSession::getProtocol).contains("TLSv1.2");

            HttpRequest whoAmI = session.header(
                            "Cookie",
                            login.headers()
                                    .firstValue("Set-Cookie")
                                    .orElseThrow()
                                    .split(";")[0])
                    .build();
            while (!client.send(whoAmI, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .contains("\"user\":null")) {
                LockSupport.parkNanos(20_000_000);
            }
        } finally {
            succeed("stop", "--data", data);
        }
    }

    private Millrace start(String... settings) {
        Millrace node = Millrace.start(
                directory.resolve("data"),
                Stream.of(settings)
                        .flatMap(setting -> Stream.of("--set", setting))
                        .toArray(String[]::new));
        node.await("the Connect runtime", TIMEOUT, () -> node.answers("/connectors"));
        return node;
    }

    private static String succeed(String... command) throws Exception {
        Result result = Millrace.command(TIMEOUT, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private Result plugin(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("plugin"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--data", directory.resolve("data").toString()));
        return Millrace.command(TIMEOUT, command.toArray(String[]::new));
    }

    private static PluginFile probe() {
        return PluginFile.of(ProbeSource.class)
                .provides("org.apache.kafka.connect.source.SourceConnector", ProbeSource.class);
    }

    private Path release(String version) {
        return probe().text("release", version).writeTo(directory.resolve("probe-" + version + ".jar"));
    }

    private void install(Millrace node) throws Exception {
        node.sendFile("POST", "/plugins?filename=probe-1.0.0.jar", release("1.0.0"));
    }

    private Path stuckBundle() throws IOException {
        Manifest manifest = new Manifest();
        Map.of(
                        "Manifest-Version",
                        "1.0",
                        "Bundle-ManifestVersion",
                        "2",
                        "Bundle-SymbolicName",
                        "stuck",
                        "Bundle-Version",
                        "1.0.0",
                        "Bundle-Activator",
                        StuckActivator.class.getName(),
                        "Import-Package",
                        "org.osgi.framework",
                        "Millrace-Plugin",
                        "stuck")
                .forEach(manifest.getMainAttributes()::putValue);
        Path file = directory.resolve("stuck.jar");
        String entry = StuckActivator.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(file), manifest);
                InputStream in = StuckActivator.class.getResourceAsStream("/" + entry)) {
            out.putNextEntry(new ZipEntry(entry));
            in.transferTo(out);
        }
        return file;
    }

    private void source(Millrace node, String name, String mode) throws Exception {
        node.send("PUT", "/connectors/" + name + "/config", """
            {"connector.class": "ProbeSource", "topic": "%s", "mode": "%s", "calls": "%s"}\
            """.formatted(
                        name, mode, directory.resolve(name + ".calls")));
    }

    /** Returns the times, in epoch milliseconds, at which the connector's task recorded this call. */
    private List<Long> calls(String connector, String call) {
        Path file = directory.resolve(connector + ".calls");
        try {
            return !Files.exists(file)
                    ? List.of()
                    : Files.readAllLines(file).stream()
                            .filter(line -> line.startsWith(call + " "))
                            .map(line -> Long.parseLong(line.substring(call.length() + 1)))
                            .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static SSLContext trusting(Path caCertificate) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream pem = Files.newInputStream(caCertificate)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
