package io.millrace.itest.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SqlConnection;
import java.io.IOException;
import java.io.InputStream;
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
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Runs the secured three-node cluster of an unpacked archive: {@code etc} and {@code node-1} to {@code node-3}.
 *
 * <p>Nodes store each other's addresses, so their ports are fixed. The stored host is {@value #HOST}, which a hosts
 * file maps to a {@link LoopbackLease leased address} for the nodes; clients are given that address itself.
 * Certificates are created for each run, so the archive contains no private key and nothing that expires.
 */
final class ArchivedCluster implements AutoCloseable {

    static final List<Integer> NODES = List.of(1, 2, 3);

    static final String HOST = "cluster.test";
    /** Node N listens on each of these plus N. They are below the ranges of FreePort and of outgoing connections. */
    private static final int KAFKA_PORT = 14_310;

    private static final int HTTP_PORT = 14_320;
    private static final int PEER_PORT = 14_330;
    private static final int SQL_PORT = 14_340;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;
    private final String address;
    private final HttpClient http;
    private final Map<Integer, Process> processes = new TreeMap<>();

    /** Creates the certificates and the hosts file, and starts nothing. */
    ArchivedCluster(Path directory, String address) throws IOException, InterruptedException, GeneralSecurityException {
        this.directory = directory;
        this.address = address;
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n" + address + " " + HOST + "\n");
        createCertificates();
        http = HttpClient.newBuilder().sslContext(sslContext()).build();
    }

    /** Uses a scratch directory, because {@code millrace secure} also writes settings and a new administrator. */
    private void createCertificates() throws IOException, InterruptedException {
        Path scratch = Files.createDirectory(directory.resolve("scratch"));
        Result result = Millrace.commandWith(
                environment(),
                TIMEOUT,
                "secure",
                "--etc",
                scratch.toString(),
                "--data",
                scratch.toString(),
                "--host",
                HOST,
                "--host",
                address);
        assertThat(result.exitCode()).as(result.output()).isZero();
        Files.move(scratch.resolve("tls"), directory.resolve("etc/tls"));
    }

    private Map<String, String> environment() {
        String options = System.getenv().getOrDefault("MILLRACE_OPTS", "");
        // The nodes run for seconds, too briefly for the optimizing compiler to pay off.
        return Map.of(
                "XDG_STATE_HOME",
                directory.resolve("state").toString(),
                "MILLRACE_OPTS",
                options + " -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + directory.resolve("hosts"));
    }

    private Path caCertificate() {
        return directory.resolve("etc/tls/ca.crt");
    }

    private SSLContext sslContext() throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream pem = Files.newInputStream(caCertificate())) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /** Starts all nodes, and returns when each has registered its new client address and answers REST requests. */
    void start() throws Exception {
        for (int node : NODES) {
            launch(node);
        }
        for (int node : NODES) {
            awaitReady(node);
        }
    }

    /** Starts a node with a number up to 9 on {@link #data its data directory}, and does not wait for it. */
    void launch(int node, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Millrace.home().resolve("bin/millrace").toString(),
                "start",
                "--data",
                data(node).toString(),
                "--etc",
                directory.resolve("etc").toString()));
        command.addAll(List.of(
                "--listen",
                bootstrap(node),
                "--http",
                address + ":" + (HTTP_PORT + node),
                "--set",
                "cluster.listen=" + HOST + ":" + (PEER_PORT + node),
                "--set",
                "sql.listen=" + address + ":" + (SQL_PORT + node)));
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment());
        processes.put(node, builder.redirectOutput(output(node).toFile()).start());
    }

    void awaitReady(int node) throws Exception {
        await(
                "node " + node + " to be ready",
                () -> Files.readString(output(node)).contains("Millrace ready"));
    }

    Path data(int node) {
        return directory.resolve("node-" + node);
    }

    private Path output(int node) {
        return directory.resolve("node-" + node + ".out");
    }

    String bootstrap(int node) {
        return address + ":" + (KAFKA_PORT + node);
    }

    static String password(String user) {
        return user + "-test-only";
    }

    /** Returns the settings of a Kafka client that authenticates as the user. */
    Map<String, Object> client(String user) {
        return ClientSettings.of(
                String.join(
                        ",", processes.keySet().stream().map(this::bootstrap).toList()),
                Map.of(
                        "security.protocol",
                        "SASL_SSL",
                        "sasl.mechanism",
                        "SCRAM-SHA-512",
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user
                                + "\" password=\"" + password(user) + "\";",
                        "ssl.truststore.type",
                        "PEM",
                        "ssl.truststore.location",
                        caCertificate().toString()));
    }

    /** Sends a GET request to one node as the administrator. Returns a MissingNode unless the status is 200. */
    JsonNode get(int node, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = send(node, "GET", path, "");
        return response.statusCode() == 200 ? JSON.readTree(response.body()) : MissingNode.getInstance();
    }

    /** Sends a request with a JSON body to one node as the administrator. */
    HttpResponse<String> send(int node, String method, String path, String body)
            throws IOException, InterruptedException {
        byte[] credentials = ("admin:" + password("admin")).getBytes(StandardCharsets.UTF_8);
        HttpRequest request = HttpRequest.newBuilder(URI.create(url(node) + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials))
                .header("Content-Type", "application/json")
                .timeout(TIMEOUT)
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private String url(int node) {
        return "https://" + address + ":" + (HTTP_PORT + node);
    }

    /** Runs a {@code millrace} command that must succeed, by default on node 1 as the administrator. */
    String command(String... arguments) throws IOException, InterruptedException {
        Map<String, String> environment = new TreeMap<>(environment());
        environment.put("MILLRACE_URL", url(1));
        environment.put("MILLRACE_USER", "admin:" + password("admin"));
        environment.put("MILLRACE_CA", caCertificate().toString());
        Result result = Millrace.commandWith(environment, TIMEOUT, arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    /** Opens a session as the administrator, once the node has read the SQL catalog. */
    SqlConnection sql(int node) throws Exception {
        String url = "jdbc:postgresql://%s:%d/millrace?sslmode=verify-full&sslrootcert=%s&socketTimeout=%d"
                .formatted(address, SQL_PORT + node, caCertificate(), TIMEOUT.toSeconds());
        Callable<SqlConnection> connect =
                () -> new SqlConnection(DriverManager.getConnection(url, "admin", password("admin")));
        await("SQL on node " + node, () -> {
            try (SqlConnection sql = connect.call()) {
                sql.run("SHOW TABLES");
                return true;
            } catch (SQLException _) {
                return false;
            }
        });
        return connect.call();
    }

    /** Fails with the nodes' output if one of them exits, or if the condition is not met in time. */
    void await(String description, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() > deadline || !processes.values().stream().allMatch(Process::isAlive)) {
                StringBuilder message = new StringBuilder("timed out waiting for " + description);
                for (int node : processes.keySet()) {
                    message.append("\nnode ").append(node).append(":\n").append(Files.readString(output(node)));
                }
                throw new AssertionError(message);
            }
            Pause.aMoment();
        }
    }

    /** Shuts all nodes down at the same time. */
    void stop() {
        processes.values().forEach(Process::destroy);
        awaitExit();
    }

    /** Kills the nodes: their data is not used again, and a clean shutdown would transfer leadership first. */
    void kill() {
        processes.values().forEach(Process::destroyForcibly);
        awaitExit();
    }

    private void awaitExit() {
        processes.values().forEach(process -> process.onExit().join());
        processes.clear();
    }

    @Override
    public void close() {
        kill();
        http.shutdownNow();
    }
}
