package io.millrace.itest.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.millrace.itest.plugins.CorpusRuntime.PluginClass;
import io.millrace.itest.support.ConnectWorker;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SchemaRegistry;
import io.millrace.testing.Suite;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.assertj.core.api.AutoCloseableSoftAssertions;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the published plugins of {@code plugin-corpus.json} on a node and on Kafka Connect, and compares the results.
 * {@code -Dcorpus=REGEX} selects plugins by artifact ID. {@code -Dcorpus.on=cluster} uses three nodes, and
 * {@code -Dcorpus.on=kafka} a node with {@code --kafka}.
 */
@Tag(Suite.COMPAT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PluginCorpusIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String NEXT_VERSION = "99.0.0";
    /** Carries the records of plugins that have no connector. */
    private static final Path FILE_CONNECTORS =
            Path.of("target/plugins/connect-file.jar").toAbsolutePath();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final Map<Path, CorpusRuntime> workers = new TreeMap<>();
    private SchemaRegistry registry;
    private CorpusStores stores;
    private CorpusRuntime millrace;
    private Set<PluginClass> included;
    private int nextId = 100;

    @BeforeAll
    void start() throws Exception {
        Map<String, String> merged = new TreeMap<>(Map.of("offset.flush.interval.ms", "1000"));
        for (CorpusPlugin plugin : CorpusPlugin.selected()) {
            CorpusJars.download(plugin, jarsOf(plugin));
            plugin.worker().forEach((key, value) -> merged.merge(key, value, (a, b) -> a + "," + b));
        }
        List<String> settings =
                merged.entrySet().stream().map(Map.Entry::toString).toList();
        registry = closeLater(SchemaRegistry.start());
        List<String> options = jvmOptions();
        KafkaPeer broker = closeLater(KafkaPeer.format(directory.resolve("kafka")));
        broker.start();
        stores = closeLater(new CorpusStores(directory, broker.bootstrap()));
        for (CorpusPlugin plugin : CorpusPlugin.selected()) {
            if (!workers.containsKey(workerOf(plugin))) {
                startWorker(
                        workerOf(plugin),
                        broker,
                        plugin.ownWorker() ? List.of("offset.flush.interval.ms=1000") : settings,
                        options);
            }
        }
        Millrace node = startNodes(settings, options);
        node.awaitPlugin("cdc");
        node.awaitPlugin("jdbc");
        command("install", FILE_CONNECTORS.toString());
        included = millrace.classes();
    }

    private Millrace startNodes(List<String> settings, List<String> jvmOptions) throws Exception {
        String deployment = System.getProperty("corpus.on", "node");
        assertThat(deployment).as("corpus.on").isIn("node", "cluster", "kafka");
        Map<String, String> environment = Map.of("MILLRACE_OPTS", String.join(" ", jvmOptions));
        List<String> options = new ArrayList<>();
        settings.forEach(setting -> options.addAll(List.of("--set", setting)));
        KafkaPeer external = null;
        if (deployment.equals("kafka")) {
            external = closeLater(KafkaPeer.format(directory.resolve("external")));
            external.start();
            options.addAll(List.of("--kafka", external.bootstrap()));
        }
        Millrace first =
                closeLater(Millrace.startWith(environment, directory.resolve("data"), options.toArray(String[]::new)));
        options.addAll(List.of("--join", first.bootstrap()));
        for (int id = 2; id <= 3 && deployment.equals("cluster"); id++) {
            closeLater(Millrace.startWith(environment, directory.resolve("data" + id), options.toArray(String[]::new)))
                    .awaitPlugin("cdc");
        }
        first.await("the Connect runtime", TIMEOUT, () -> first.answers("/connectors"));
        millrace =
                new CorpusRuntime("millrace", first.url(), external == null ? first.bootstrap() : external.bootstrap());
        return first;
    }

    /** Many plugins have no service manifests, so the worker must scan. */
    private void startWorker(Path home, KafkaPeer broker, List<String> settings, List<String> options)
            throws Exception {
        Files.copy(FILE_CONNECTORS, home.resolve("plugins/connect-file.jar"));
        String properties = """
                plugin.discovery=only_scan
                group.id=%1$s
                config.storage.topic=%1$s-configs
                offset.storage.topic=%1$s-offsets
                status.storage.topic=%1$s-status
                %2$s
                """.formatted(home.getFileName(), String.join("\n", settings));
        ConnectWorker worker = closeLater(ConnectWorker.start(home, broker.bootstrap(), false, properties, options));
        workers.put(home, new CorpusRuntime("kafka", worker.url(), broker.bootstrap()));
    }

    /** Keeps plugins on loopback: no other host name resolves, and no client looks for a cloud around it. */
    private List<String> jvmOptions() throws Exception {
        String host = Result.of(TIMEOUT, List.of("uname", "-n"), Map.of()).output();
        return List.of(
                "-Xmx2g",
                "-XX:TieredStopAtLevel=1",
                "-XX:ReservedCodeCacheSize=240m",
                "-Djdk.net.hosts.file="
                        + Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n127.0.0.1 " + host),
                "-Daws.disableEc2Metadata=true",
                "-Dcom.amazonaws.sdk.disableEc2Metadata=true",
                "-Dkubernetes.auth.tryKubeConfig=false",
                "-Dkubernetes.auth.tryServiceAccount=false",
                "-Dkubernetes.tryNamespacePath=false",
                "-Dkubernetes.master=http://127.0.0.1:" + mockKubernetes());
    }

    private int mockKubernetes() throws Exception {
        byte[] configMap = """
                {"apiVersion": "v1", "kind": "ConfigMap", "data": {"field": "city"}}""".getBytes(UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/api/v1/namespaces/corpus/configmaps/settings", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, configMap.length);
                exchange.getResponseBody().write(configMap);
            }
        });
        server.start();
        resources.add(() -> server.stop(0));
        return server.getAddress().getPort();
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable resource : resources.reversed()) {
            resource.close();
        }
    }

    @Order(1)
    @ParameterizedTest(name = "{0}")
    @MethodSource("io.millrace.itest.plugins.CorpusPlugin#selected")
    void aPluginBehavesAsOnKafkaConnectAcrossAnUpdate(CorpusPlugin plugin) throws Exception {
        install(plugin);
        try (AutoCloseable _ = () -> remove(plugin);
                var softly = new AutoCloseableSoftAssertions()) {
            softly.setAfterAssertionErrorCollected(error -> System.out.println("CORPUS " + error.getMessage()));
            compareClassesAndErrors(plugin, softly);
            List<CorpusConnector> expected = startConnectors(plugin, kafka(plugin));
            List<CorpusConnector> actual = startConnectors(plugin, millrace);
            List<CorpusConnector> all =
                    Stream.concat(expected.stream(), actual.stream()).toList();
            for (CorpusConnector connector : all) {
                connector.awaitOutput();
                connector.writeBatch();
            }

            command("update", plugin.name(), jarsOf(plugin).toString());
            assertThat(millrace.send("GET", "/plugins/" + plugin.name(), null)
                            .path("version")
                            .asText())
                    .isEqualTo(NEXT_VERSION);

            compareClassesAndErrors(plugin, softly);
            for (CorpusConnector connector : all) {
                connector.writeBatch();
            }
            for (int i = 0; i < expected.size(); i++) {
                List<String> records = expected.get(i).awaitOutput();
                softly.assertThat(actual.get(i).awaitOutput())
                        .as("records of %s", plugin)
                        .containsExactlyElementsOf(records);
                System.out.printf("CORPUS %s: %d records on Kafka Connect%n", plugin, records.size());
            }
        }
    }

    @Order(2)
    @Test
    void noClassLoaderStaysInMemory() throws Exception {
        // The threads of a cached pool end after one idle minute.
        long deadline = System.nanoTime() + Duration.ofSeconds(90).toNanos();
        JsonNode leaks;
        do {
            Pause.betweenStatusRequests();
            leaks = millrace.send("POST", "/plugins/leaks", null);
        } while (!leaks.findValuesAsText("plugin").isEmpty() && System.nanoTime() < deadline);
        if (!leaks.findValuesAsText("plugin").isEmpty()) {
            leaks = millrace.send("POST", "/plugins/leaks?dump=true", null);
        }
        assertThat(leaks.path("retired").asInt()).as("retired class loaders").isPositive();
        assertThat(leaks.findValuesAsText("plugin")).as("%s", leaks).isEmpty();
    }

    private void install(CorpusPlugin plugin) throws Exception {
        if (plugin.withoutDependencies()) {
            Path copy = Files.createDirectory(directory.resolve(plugin.name() + "-" + plugin.version()));
            for (Path jar : CorpusJars.jars(jarsOf(plugin))) {
                Files.createLink(copy.resolve(jar.getFileName()), jar);
            }
            command("install", copy.toString());
        } else {
            command(
                    "install",
                    plugin.artifacts().stream()
                            .map(artifact -> "mvn:" + artifact)
                            .toArray(String[]::new));
        }
    }

    private void compareClassesAndErrors(CorpusPlugin plugin, SoftAssertions softly) throws Exception {
        Set<String> own = CorpusJars.classNames(jarsOf(plugin));
        List<PluginClass> expected = kafka(plugin).classes().stream()
                .filter(type -> own.contains(type.name()) && !included.contains(type))
                .toList();
        Set<PluginClass> actual = millrace.classes();
        actual.removeAll(included);
        softly.assertThat(actual).as("classes of %s", plugin).isSubsetOf(expected);
        softly.assertThat(expected.stream()
                        .filter(type -> !actual.contains(type))
                        .map(PluginClass::name)
                        .distinct())
                .as("classes of %s that only Kafka Connect lists", plugin)
                .containsExactlyInAnyOrderElementsOf(plugin.unlisted());
        Map<String, JsonNode> errors = kafka(plugin).validate(plugin.invalid());
        softly.assertThat(millrace.validate(plugin.invalid()))
                .as("validation errors of %s", plugin)
                .isNotEmpty()
                .isEqualTo(errors);
        System.out.printf(
                "CORPUS %s: %d classes and errors in %s on Kafka Connect%n", plugin, expected.size(), errors.keySet());
    }

    private List<CorpusConnector> startConnectors(CorpusPlugin plugin, CorpusRuntime runtime) throws Exception {
        List<CorpusConnector> connectors = new ArrayList<>();
        for (CorpusPlugin.Flow flow : plugin.flows()) {
            CorpusConnector connector = new CorpusConnector(runtime, flow, nextId++, stores);
            connector.writeBatch();
            connector.start(registry.url());
            connectors.add(connector);
        }
        return connectors;
    }

    private void remove(CorpusPlugin plugin) throws Exception {
        for (CorpusRuntime runtime : List.of(millrace, kafka(plugin))) {
            for (JsonNode connector : runtime.send("GET", "/connectors", null)) {
                runtime.send("DELETE", "/connectors/" + connector.asText(), null);
            }
        }
        command("remove", plugin.name());
        assertThat(millrace.classes()).containsExactlyInAnyOrderElementsOf(included);
    }

    private CorpusRuntime kafka(CorpusPlugin plugin) {
        return workers.get(workerOf(plugin));
    }

    private static Path workerOf(CorpusPlugin plugin) {
        return directory.resolve(plugin.ownWorker() ? "worker-" + plugin.name() : "worker");
    }

    /** The directory is on the worker's plugin path. Its name makes the same jars a new version for the node. */
    private static Path jarsOf(CorpusPlugin plugin) {
        return workerOf(plugin).resolve("plugins").resolve(plugin.name() + "-" + NEXT_VERSION);
    }

    private void command(String action, String... arguments) throws Exception {
        Result result = Millrace.command(
                TIMEOUT,
                Stream.concat(Stream.of("plugin", action, "--url", millrace.url()), Stream.of(arguments))
                        .toArray(String[]::new));
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.add(resource);
        return resource;
    }
}
