package io.millrace.itest.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;

/** A node started with {@code millrace start --secure}, and an HTTPS client that authenticates as any of its users. */
public final class SecuredNode implements AutoCloseable {

    /** The user name for requests without credentials. */
    public static final String ANONYMOUS = "anonymous";

    public static final String ADMIN = "admin";

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Path directory;
    private final Path data;
    private final int kafkaPort = Millrace.freePort();
    private final int httpPort = Millrace.freePort();
    private final Properties administrator = new Properties();
    private HttpClient http;
    private long pid;
    private volatile Path release;

    private SecuredNode(Path directory, String data) {
        this.directory = directory;
        this.data = directory.resolve(data);
    }

    /** @param directory the parent of {@code etc} and {@code data}, which are created if necessary */
    public static SecuredNode start(Path directory, Map<String, String> environment, String... options)
            throws Exception {
        return start(new SecuredNode(directory, "data"), Millrace.home(), environment, options);
    }

    /** Starts a node of the distribution in {@code release}. Nodes with the same directory share their settings. */
    public static SecuredNode start(Path release, Path directory, String name, String... options) throws Exception {
        return start(new SecuredNode(directory, name), release, Map.of(), options);
    }

    /** Starts another node of this cluster, which shares the settings and the certificate. */
    public SecuredNode join(String name) throws Exception {
        return start(Millrace.home(), directory, name, "--join", kafkaAddress());
    }

    /** Starts this node again, with its data and ports, after {@link #stop} or {@link #kill}. */
    public void restart(Path release, String... options) throws Exception {
        launch(release, Map.of(), options);
    }

    /** {@code kill -9}. */
    public void kill() {
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
    }

    public Result stop() throws IOException, InterruptedException {
        return Millrace.command(TIMEOUT, "stop", "--data", data.toString());
    }

    public boolean runsEarlierRelease() {
        return !release.equals(Millrace.home());
    }

    public long pid() {
        return pid;
    }

    public Path data() {
        return data;
    }

    private static SecuredNode start(SecuredNode node, Path release, Map<String, String> environment, String... options)
            throws Exception {
        try {
            node.launch(release, environment, options);
            return node;
        } catch (Exception | AssertionError failure) {
            node.close();
            throw failure;
        }
    }

    private void launch(Path release, Map<String, String> environment, String... options) throws Exception {
        this.release = release;
        List<String> command = new ArrayList<>(List.of(
                release.resolve("bin/millrace").toString(),
                "start",
                "--secure",
                "--background",
                "--data",
                data.toString(),
                "--etc",
                file("etc").toString(),
                "--listen",
                "127.0.0.1:" + kafkaPort,
                "--http",
                "127.0.0.1:" + httpPort));
        command.addAll(List.of(options));
        Result started = Result.of(TIMEOUT, command, environment);
        Optional<List<String>> fixed = PeerPortConflict.fix(command, started.output());
        if (fixed.isPresent()) {
            started = Result.of(TIMEOUT, fixed.get(), environment);
        }
        assertThat(started.exitCode()).as(started.output()).isZero();
        try (InputStream settings = Files.newInputStream(file("etc/tls/admin.properties"))) {
            administrator.load(settings);
        }
        administrator.put("bootstrap.servers", "127.0.0.1:" + kafkaPort);
        if (http == null) {
            connectFrom("127.0.0.1");
        }
        for (String path : List.of("/health", "/jobs", "/brokers")) {
            await(path, () -> send(ADMIN, "GET", path, "").statusCode() == 200);
        }
        pid = new ObjectMapper()
                .readTree(succeed("GET", "/status", ""))
                .get("pid")
                .asLong();
    }

    /** @param address the loopback address from which later requests are sent */
    public void connectFrom(String address) throws IOException, GeneralSecurityException {
        if (http != null) {
            http.shutdownNow();
        }
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(sslContext())
                .localAddress(InetAddress.ofLiteral(address))
                .build();
    }

    private SSLContext sslContext() throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (InputStream certificate = Files.newInputStream(file("etc/tls/ca.crt"))) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(certificate));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    public Path file(String relative) {
        return directory.resolve(relative);
    }

    public String url() {
        return "https://127.0.0.1:" + httpPort;
    }

    public String kafkaAddress() {
        return "127.0.0.1:" + kafkaPort;
    }

    /** Returns a copy of the administrator's Kafka client settings. */
    public Properties clientSettings() {
        return (Properties) administrator.clone();
    }

    public Admin admin() {
        return Admin.create(administrator);
    }

    public String password(String user) {
        return user.equals(ADMIN)
                ? administrator.getProperty("sasl.jaas.config").replaceAll(".*password=\"(.*)\";", "$1")
                : "password-of-" + user;
    }

    /** @param grants additional JSON fields of the request, each preceded by a comma */
    public void addUser(String user, String grants) throws IOException, InterruptedException {
        succeed("PUT", "/users/" + user, "{\"password\": \"" + password(user) + "\"" + grants + "}");
    }

    /** Sends a request that must succeed as the administrator, and returns the response body. */
    public String succeed(String method, String target, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = send(ADMIN, method, target, body);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, target, response.body())
                .isBetween(200, 204);
        return response.body();
    }

    public HttpResponse<String> send(String user, String method, String target, String body)
            throws IOException, InterruptedException {
        return send(user, method, target, HttpRequest.BodyPublishers.ofString(body));
    }

    public HttpResponse<String> send(String user, String method, String target, HttpRequest.BodyPublisher body)
            throws IOException, InterruptedException {
        String type = target.startsWith("/topics/")
                ? "application/vnd.kafka.json.v2+json"
                : target.startsWith("/consumers/") ? "application/vnd.kafka.v2+json" : "application/json";
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url() + target))
                .timeout(TIMEOUT)
                .header("Content-Type", type)
                .method(method, body);
        if (!user.equals(ANONYMOUS)) {
            byte[] credentials = (user + ":" + password(user)).getBytes(StandardCharsets.UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    public void await(String description, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("timed out waiting for " + description + ":\n"
                        + Files.readString(data.resolve("logs/millrace.log")));
            }
            Pause.aMoment();
        }
    }

    @Override
    public void close() throws IOException {
        if (http != null) {
            http.shutdownNow();
        }
        try {
            stop();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
