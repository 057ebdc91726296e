package io.millrace.itest.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.CutProxy;
import io.millrace.itest.support.HostNetwork;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs what the Helm chart and the Compose file describe, with {@link Container}s in place of a container engine. */
@Tag(Suite.FAULTS)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@SeveralNodes
class ContainersIT {

    private static final int ADDRESSES = 7;
    /** Any user that is not root. */
    private static final int IMAGE_USER = 10_002;
    /** Stands for a machine of the Kubernetes cluster. Unlike 127.0.0.1, it is in no certificate by default. */
    private static final String MACHINE = "127.0.2.1";

    private record Running(Container container, Process process, Path output) {}

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Map<Integer, Running> running = new HashMap<>();
    private final Map<Integer, Path> volumes = new HashMap<>();
    private final Map<String, String> dns = new TreeMap<>();
    private HostNetwork network;
    private HelmRelease release;
    private int usedAddresses;

    @AfterEach
    void stop() throws InterruptedException {
        for (Running one : running.values()) {
            one.process.destroyForcibly().waitFor();
        }
        if (network != null) {
            network.close();
        }
    }

    static void assumeInstalled(String program) {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(bin -> Files.isExecutable(Path.of(bin, program))),
                program + " is not installed");
    }

    @Test
    void theChartPassesTheLinterAndRejectsValuesThatItCannotHonour() throws Exception {
        assumeInstalled("helm");
        String chart = HelmRelease.CHART.toString();
        succeeded(HelmRelease.helm("lint", "--strict", chart));
        succeeded(HelmRelease.helm("lint", "--strict", chart, "--set", "security.enabled=false"));
        for (String value : List.of("replicas=2", "replica=5", "settings.listen=x", "settings.log.dirs=x")) {
            assertThat(HelmRelease.helm("template", chart, "--set", value).exitCode())
                    .as(value)
                    .isNotZero();
        }
        HelmRelease own = HelmRelease.render(directory, "security.tlsSecret=a,security.usersSecret=b");
        assertThat(own.objects())
                .noneMatch(object -> object.path("kind").asText().equals("Secret"));
        assertThat(HelmRelease.render(directory, "security.tlsSecret=a,security.usersSecret=b,replicas=5")
                        .statefulSet()
                        .path("template"))
                .as("scaling restarts no pod")
                .isEqualTo(own.statefulSet().path("template"));
        assertThat(own.object("Service", "millrace-nodes")
                        .at("/spec/publishNotReadyAddresses")
                        .asBoolean())
                .isTrue();
    }

    @Test
    void podsFormAClusterAndSurviveLateNamesNewAddressesAndALostVolume() throws Exception {
        assumeInstalled("helm");
        network = HostNetwork.create(ADDRESSES, "the Helm chart");
        release = HelmRelease.render(directory, "settings.auto\\.create\\.topics\\.enable=false");
        publishNames();

        startPod(0);
        await(() -> probe(0, "livenessProbe").startsWith("200"));
        await(() -> probe(0, "readinessProbe").contains("no response from"));
        assertThat(probe(0, "readinessProbe")).startsWith("503").doesNotContain("millrace-");
        assertThat(pod(0).run("millrace status").output())
                .contains("still starting", release.hostName(2) + ":9092 (the host name does not resolve)");
        startPod(2);
        startPod(1);
        publishNames();
        awaitReady(0, 1, 2);
        String identity = identity(0);
        succeeded(pod(1).run("millrace topic create orders"));
        succeeded(pod(1).run("millrace produce orders tea"));
        assertThat(get(0, "https", "/health/safe-to-stop")).startsWith("401");

        kill(0);
        await(() -> {
            Result wait = pod(1).run("millrace cluster wait --timeout 0");
            return wait.exitCode() == 3 && wait.output().contains("would lose its majority");
        });
        volumes.remove(0);
        startPod(0);
        publishNames();
        awaitReady(0);
        assertThat(identity(0)).isEqualTo(identity);

        // A rolling update, as the kubelet does it.
        succeeded(pod(1).run(words(release.container().at("/lifecycle/preStop/exec/command"))));
        Process stopping = running.get(1).process;
        stopping.destroy();
        assertThat(stopping.waitFor()).isZero();
        succeeded(pod(0).run("millrace produce orders cup"));

        kill(0);
        kill(2);
        for (int pod = 0; pod < 3; pod++) {
            startPod(pod);
        }
        await(() -> probe(0, "readinessProbe").contains("the metadata quorum has no leader"));
        assertThat(probe(0, "livenessProbe")).startsWith("200");
        publishNames();
        awaitReady(0, 1, 2);
        assertThat(succeeded(pod(2).run("millrace consume orders")).lines()).contains("tea", "cup");
    }

    @Test
    void aFourthPodJoinsInItsZoneAndIsDecommissioned() throws Exception {
        assumeInstalled("helm");
        network = HostNetwork.create(4, "the Helm chart");
        release = HelmRelease.render(directory, "replicas=4");
        publishNames();
        for (int pod = 3; pod >= 0; pod--) {
            startPod(pod);
        }
        publishNames();
        awaitReady(0, 1, 2, 3);
        assertThat(succeeded(pod(0).run("millrace cluster nodes")).lines())
                .anySatisfy(line -> assertThat(line).startsWith("4 ").contains(release.hostName(3), "zone-0"));
        succeeded(pod(3).run("millrace produce orders tea"));

        succeeded(pod(0).run("millrace cluster decommission 4"));

        assertThat(running.get(3).process.waitFor()).isZero();
        assertThat(pod(3).run(words(release.container().path("command"))).output())
                .contains("was decommissioned");
        assertThat(succeeded(pod(0).run("millrace consume orders"))).contains("tea");
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void upgradesOpenThePodsToStockClientsOutsideAndKeepThoseInside() throws Exception {
        assumeInstalled("helm");
        assumeInstalled("kube-apiserver");
        network = HostNetwork.create(10, "the Helm chart");
        HostNetwork.Host client = network.host(usedAddresses++);
        List<HelmRelease> revisions = new ArrayList<>();
        try (ApiServer server = new ApiServer(directory)) {
            server.start();
            for (String values : List.of(
                    "replicas=3",
                    "external.type=NodePort,external.host=" + MACHINE + ",external.rest=true,external.sql=true",
                    "external.type=LoadBalancer,external.host=,external.domain=shop.test,networkPolicy.enabled=true,"
                            + "external.sourceRanges={203.0.113.0/24},settings.sql\\.listen=0.0.0.0:5432")) {
                revisions.add(HelmRelease.upgrade(directory, server, HelmRelease.CHART, values));
            }
        }
        release = revisions.getFirst();
        // The clients keep what they got after the installation.
        Path ca = Files.writeString(directory.resolve("ca.crt"), release.secret("millrace-tls", "ca.crt"));
        ServiceClient admin = new ServiceClient(ca.toString(), release.secret("millrace-users", "admin"));
        publishNames();
        for (int pod = 0; pod < 3; pod++) {
            startPod(pod);
        }
        publishNames();
        awaitReady(0, 1, 2);

        rollTo(revisions.get(1));
        assertThat(useServices(client, admin, "nodeport", MACHINE, 30_010, 30_011, 30_012))
                .containsExactlyInAnyOrder(MACHINE + ":30013", MACHINE + ":30014", MACHINE + ":30015");

        rollTo(revisions.get(2));
        assertThat(useServices(client, admin, "balancer", "millrace.shop.test", 9092, 8083, 6875))
                .containsExactlyInAnyOrder(
                        "millrace-0.shop.test:9092", "millrace-1.shop.test:9092", "millrace-2.shop.test:9092");
        assertThat(useServices(client, admin, "inside", "millrace.shop.svc", 9092, 8083, 6875))
                .containsExactlyInAnyOrder(
                        release.hostName(0) + ":9092", release.hostName(1) + ":9092", release.hostName(2) + ":9092");
    }

    private void rollTo(HelmRelease next) throws Exception {
        release = next;
        for (int pod = 2; pod >= 0; pod--) {
            Process stopping = running.remove(pod).process;
            stopping.destroy();
            assertThat(stopping.waitFor()).isZero();
            startPod(pod);
            publishNames();
            awaitReady(0, 1, 2);
        }
    }

    /**
     * Runs a {@link ServiceClient} with a forwarder for each port of each Service. Only a client inside Kubernetes can
     * resolve the names of the pods.
     *
     * @param ports of Kafka, REST and SQL
     * @return the addresses that the nodes advertised to it
     */
    private List<String> useServices(
            HostNetwork.Host client, ServiceClient admin, String topic, String host, int... ports) throws Exception {
        StringBuilder names = new StringBuilder(host.endsWith(".svc") ? Files.readString(hosts()) : "");
        List<String> forwards = new ArrayList<>();
        for (JsonNode service : release.objects("Service")) {
            String address = "127.0.1." + (forwards.size() + 1);
            String name = service.at("/metadata/annotations/external-dns.alpha.kubernetes.io~1hostname")
                    .asText(service.at("/metadata/name").asText() + ".shop.svc");
            names.append(address + " " + name + "\n");
            for (JsonNode port : service.at("/spec/ports")) {
                forwards.add((port.has("nodePort")
                                ? MACHINE + ":" + port.get("nodePort")
                                : address + ":" + port.get("port"))
                        + ":" + pod(release.selectedPod(service)).host().address()
                        + ":" + port.path("targetPort").asInt(port.path("port").asInt()));
            }
        }
        List<String> command = new ArrayList<>(client.command());
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + Files.writeString(directory.resolve("client-hosts"), names),
                "--class-path=" + System.getProperty("java.class.path"),
                ServiceClient.class.getName(),
                admin.ca(),
                admin.password(),
                topic));
        IntStream.of(ports).forEach(port -> command.add(host + ":" + port));
        command.addAll(forwards);
        List<String> seen = succeeded(Result.of(Duration.ofMinutes(4), command, Map.of()))
                .lines()
                .toList();
        assertThat(seen)
                .contains(
                        "consumed [r0, r1, r2]",
                        "REST anonymous 401, admin 200",
                        "SQL rows 3",
                        "SQL wrong password 28P01",
                        "SQL without TLS 28000");
        return seen.stream()
                .filter(line -> line.startsWith("node "))
                .map(line -> line.substring("node ".length()))
                .toList();
    }

    @Test
    void theServicesOfTheComposeFileFormASecuredCluster() throws Exception {
        assumeInstalled("docker-compose");
        network = HostNetwork.create(4, "the Compose file");
        String file = Millrace.home().resolve("compose.yaml").toString();
        JsonNode services = new ObjectMapper()
                .readTree(succeeded(Result.of(
                        Duration.ofMinutes(2),
                        List.of("docker-compose", "--file", file, "config", "--format", "json"),
                        Map.of())))
                .path("services");
        Map<String, Path> named = new HashMap<>();
        publishNames();
        Container setup = service(services.path("secure"), named);
        for (int up = 0; up < 2; up++) {
            succeeded(setup.run(command(services.path("secure"))));
        }
        for (int node = 1; node <= 3; node++) {
            JsonNode service = services.path("millrace-" + node);
            start(node, "millrace-" + node, service(service, named), command(service));
        }
        publishNames();

        for (int node = 1; node <= 3; node++) {
            Running one = running.get(node);
            await(() -> Files.readString(one.output).contains("Millrace ready"));
            List<String> test = words(services.at("/millrace-" + node + "/healthcheck/test"));
            await(() -> one.container.run(test.subList(1, test.size())).exitCode() == 0);
        }
        succeeded(pod(1).run("millrace produce orders tea"));
        assertThat(succeeded(pod(3).run("millrace consume orders"))).contains("tea");

        JsonNode sql = services.at("/millrace-2/ports/2");
        Path tls = named.get("etc").resolve("tls");
        Properties admin = new Properties();
        admin.load(new StringReader(Files.readString(tls.resolve("admin.properties"))));
        String password = admin.getProperty("sasl.jaas.config").replaceFirst(".*password=\"(.*)\".*", "$1");
        try (CutProxy published = CutProxy.at(
                        sql.path("host_ip").asText(),
                        0,
                        pod(2).host().address(),
                        sql.path("target").asInt());
                SqlConnection session = new SqlConnection(DriverManager.getConnection(
                        "jdbc:postgresql://localhost:" + published.port() + "/millrace?sslmode=verify-full&sslrootcert="
                                + tls.resolve("ca.crt"),
                        "admin",
                        password))) {
            assertThat(session.run("SELECT count(*) FROM orders")).containsExactly("1");
        }
    }

    private Container service(JsonNode service, Map<String, Path> named) throws IOException {
        Map<String, String> environment = new HashMap<>(Map.of("MILLRACE_DATA", "/var/lib/millrace"));
        service.path("environment")
                .properties()
                .forEach(entry ->
                        environment.put(entry.getKey(), entry.getValue().asText()));
        Map<String, Path> mounts = new HashMap<>(Map.of("/tmp", Container.volume(directory, IMAGE_USER)));
        for (JsonNode volume : service.path("volumes")) {
            named.putIfAbsent(volume.path("source").asText(), Container.volume(directory, IMAGE_USER));
            mounts.put(
                    volume.path("target").asText(),
                    named.get(volume.path("source").asText()));
        }
        return new Container(network.host(usedAddresses++), IMAGE_USER, environment, mounts, hosts());
    }

    private static List<String> command(JsonNode service) {
        List<String> command = new ArrayList<>(
                service.hasNonNull("entrypoint") ? words(service.path("entrypoint")) : List.of("millrace"));
        command.addAll(words(service.path("command")));
        return command;
    }

    private static List<String> words(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    /** Starts the pod at a new address, which DNS does not have before {@link #publishNames}. */
    private void startPod(int pod) throws IOException {
        volumes.putIfAbsent(pod, Container.volume(directory, release.user()));
        start(
                pod,
                release.hostName(pod),
                release.pod(pod, network.host(usedAddresses++), volumes.get(pod), hosts()),
                words(release.container().path("command")));
    }

    private void start(int number, String name, Container container, List<String> command) throws IOException {
        Path output = directory.resolve(number + "-at-" + container.host().address() + ".out");
        running.put(number, new Running(container, container.start(command, output), output));
        dns.put(name, container.host().address());
    }

    private Container pod(int pod) {
        return running.get(pod).container;
    }

    private void kill(int pod) throws InterruptedException {
        running.remove(pod).process.destroyForcibly().waitFor();
    }

    private Path hosts() {
        return directory.resolve("hosts");
    }

    private void publishNames() throws IOException {
        Files.writeString(
                hosts(),
                dns.entrySet().stream()
                        .map(name -> name.getValue() + " " + name.getKey() + "\n")
                        .collect(Collectors.joining("", "127.0.0.1 localhost\n", "")));
    }

    private String identity(int pod) throws IOException {
        return Files.readAllLines(volumes.get(pod).resolve("broker/meta.properties")).stream()
                .filter(line -> line.startsWith("cluster.id=") || line.startsWith("node.id="))
                .collect(Collectors.joining(" "));
    }

    private void awaitReady(int... pods) throws Exception {
        for (int pod : pods) {
            await(() -> probe(pod, "readinessProbe").startsWith("200"));
        }
    }

    private String probe(int pod, String kind) throws GeneralSecurityException {
        JsonNode request = release.container().path(kind).path("httpGet");
        return get(
                pod,
                request.path("scheme").asText().toLowerCase(Locale.ROOT),
                request.path("path").asText());
    }

    /** Like a kubelet, it calls the pod's IP address and has no credentials. Returns the status and the body. */
    private String get(int pod, String scheme, String path) throws GeneralSecurityException {
        try {
            HttpURLConnection connection = (HttpURLConnection)
                    URI.create(scheme + "://" + pod(pod).host().address() + ":8083" + path)
                            .toURL()
                            .openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(10_000);
            connection.setReadTimeout(10_000);
            if (connection instanceof HttpsURLConnection https) {
                https.setSSLSocketFactory(
                        trusting(pod(pod).volumes().get("/run/millrace/tls").resolve("ca.crt"))
                                .getSocketFactory());
                https.setHostnameVerifier((_, _) -> true);
            }
            int status = connection.getResponseCode();
            try (InputStream body = status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
                return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            return e.toString();
        }
    }

    static SSLContext trusting(Path ca) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(ca)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    /** Waits until the condition holds or the test times out. Fails at once if a node has exited. */
    private void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            for (Running one : running.values()) {
                assertThat(one.process.isAlive())
                        .as(Files.readString(one.output))
                        .isTrue();
            }
            TimeUnit.MILLISECONDS.sleep(500);
        }
    }

    private static String succeeded(Result result) {
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
