package io.millrace.itest.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A stock Kafka Connect worker in a process of its own, over somebody's broker. {@code -Dconnect.peer.libs=} names another folder of its jars. */
public final class ConnectWorker implements AutoCloseable {

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration LIMIT = Duration.ofSeconds(90);
    /** The worker scans each plugin for several seconds. */
    private static final Duration START_LIMIT = Duration.ofMinutes(10);
    private static final List<String> FRUGAL = List.of("-Xmx512m");
    /** Those of Kafka's own script. */
    public static final List<String> USUAL = List.of("-Xms256M", "-Xmx2G", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-XX:InitiatingHeapOccupancyPercent=35",
            "-XX:+ExplicitGCInvokesConcurrent");

    private final Process process;
    private final List<String> options;
    private final Path properties;
    private final Path output;
    private final String url;

    private ConnectWorker(Process process, List<String> options, Path properties, Path output, String url) {
        this.process = process;
        this.options = options;
        this.properties = properties;
        this.output = output;
        this.url = url;
    }

    /** @param plugin a jar, the only one on its plugin path */
    public static ConnectWorker start(Path folder, String bootstrap, Path plugin, boolean exactlyOnce) throws Exception {
        return start(folder, bootstrap, plugin, exactlyOnce, "");
    }

    /** @param more lines of the worker's properties */
    public static ConnectWorker start(Path folder, String bootstrap, Path plugin, boolean exactlyOnce, String more) throws Exception {
        Path own = Files.createDirectories(folder.resolve("plugins").resolve("sample"));
        Files.copy(plugin, own.resolve("sample.jar"));
        return start(folder, bootstrap, exactlyOnce, more, FRUGAL);
    }

    /**
     * With the memory that Kafka's own script gives it, and its own default of delivering at least once.
     *
     * @param archive a plugin as its makers publish it, the only one on its plugin path
     */
    public static ConnectWorker startAsUsual(Path folder, String bootstrap, Path archive, String more) throws Exception {
        Path plugins = Files.createDirectories(folder.resolve("plugins"));
        Result unpacked = Result.of(LIMIT, List.of("tar", "-xzf", archive.toAbsolutePath().toString(), "-C", plugins.toString()), Map.of());
        assertThat(unpacked.exitCode()).as(unpacked.output()).isZero();
        return start(folder, bootstrap, false, more, USUAL);
    }

    /** Starts with these JVM options and the plugins that are in {@code folder/plugins}. */
    public static ConnectWorker start(Path folder, String bootstrap, boolean exactlyOnce, String more, List<String> options) throws Exception {
        String url = "http://127.0.0.1:" + Millrace.freePort();
        Path properties = Files.writeString(folder.resolve("worker.properties"), """
                bootstrap.servers=%s
                group.id=connect-peer
                listeners=%s
                plugin.path=%s
                key.converter=org.apache.kafka.connect.json.JsonConverter
                value.converter=org.apache.kafka.connect.json.JsonConverter
                config.storage.topic=peer-configs
                offset.storage.topic=peer-offsets
                status.storage.topic=peer-status
                config.storage.replication.factor=1
                offset.storage.replication.factor=1
                status.storage.replication.factor=1
                offset.storage.partitions=5
                exactly.once.source.support=%s
                %s
                """.formatted(bootstrap, url, folder.resolve("plugins"), exactlyOnce ? "enabled" : "disabled", more));
        return start(options, properties, url);
    }

    /** Another one with the same file, when this one has ended. */
    public ConnectWorker again() throws Exception {
        return start(options, properties, url);
    }

    private static ConnectWorker start(List<String> options, Path properties, String url) throws Exception {
        Path output = properties.resolveSibling("worker.out");
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("connect.peer.libs", System.getProperty("kafka.peer.libs")) + "/*",
                "org.apache.kafka.connect.cli.ConnectDistributed", properties.toString()));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile())).start();
        ConnectWorker worker = new ConnectWorker(process, options, properties, output, url);
        long end = System.nanoTime() + START_LIMIT.toNanos();
        while (!worker.answers()) {
            if (!process.isAlive() || System.nanoTime() > end) {
                process.destroyForcibly().waitFor();
                throw new AssertionError("the worker does not start: " + worker.output());
            }
            Pause.aMoment();
        }
        return worker;
    }

    public String url() {
        return url;
    }

    public String output() {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private boolean answers() {
        try {
            return send("GET", "/connectors", "").statusCode() == 200;
        } catch (IOException | InterruptedException notYet) {
            return false;
        }
    }

    public HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        return HTTP.send(HttpRequest.newBuilder(URI.create(url + path)).timeout(LIMIT).header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body)).build(), HttpResponse.BodyHandlers.ofString());
    }

    /** The file that it was started with. */
    public Path properties() {
        return properties;
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    @Override
    public void close() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(20, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
    }
}
