package io.millrace.itest.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.api.port.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The forked {@code bin/millrace} of the assembled distribution. Its output goes to a file; {@link #close} ends the process by its own pid.
 */
public final class Millrace implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final ProcessBuilder builder;
    private volatile Process process;
    private final Path output;
    private final String host;
    private final int kafkaPort;
    private final int httpPort;

    private Millrace(ProcessBuilder builder, Path output, String host, int kafkaPort, int httpPort) throws IOException {
        this.builder = builder;
        this.process = builder.start();
        this.output = output;
        this.host = host;
        this.kafkaPort = kafkaPort;
        this.httpPort = httpPort;
    }

    /** Forks {@code bin/millrace COMMAND --data DATA} with free ports and does not wait for anything. */
    public static Millrace fork(Path data, String... command) {
        // A demo's further nodes have the ports behind these.
        int kafka = freePorts(6);
        int http = kafka + 1;
        List<String> line = new ArrayList<>(List.of(script().toString()));
        line.addAll(Arrays.asList(command));
        line.addAll(List.of("--data", data.toString(), "--listen", "127.0.0.1:" + kafka, "--http", "127.0.0.1:" + http));
        return run(line, data.toAbsolutePath().getParent(), kafka, http);
    }

    /** Forks {@code bin/millrace start} on a port that clients know already, and does not wait for anything. */
    public static Millrace forkOn(int kafka, Path data) {
        int http = freePort();
        List<String> line = List.of(script().toString(), "start", "--data", data.toString(), "--listen", "127.0.0.1:" + kafka, "--http", "127.0.0.1:" + http);
        return run(line, data.toAbsolutePath().getParent(), kafka, http);
    }

    /** Forks {@code bin/millrace start} and returns when the broker accepts connections and REST answers. */
    public static Millrace start(Path data, String... options) {
        String[] command = new String[options.length + 1];
        command[0] = "start";
        System.arraycopy(options, 0, command, 1, options.length);
        Millrace millrace = fork(data, command);
        return millrace.ready();
    }

    /** As {@link #start}, on a port that clients know already: what they meet when a node that died comes back. */
    public static Millrace startOn(int kafka, Path data) {
        return startOn(kafka, data, data.toAbsolutePath().getParent());
    }

    /** As {@link #startOn}, with more options. */
    public static Millrace startOn(int kafka, Path data, List<String> options) {
        return startRelease(home(), kafka, data, options);
    }

    /** As {@link #startOn}, with options that set {@code listeners}, one of them on that port. */
    public static Millrace startWithListeners(int kafka, Path data, List<String> options) {
        int http = freePort();
        List<String> line = new ArrayList<>(List.of(script().toString(), "start", "--data", data.toString(), "--http", "127.0.0.1:" + http));
        line.addAll(options);
        return run(line, data.toAbsolutePath().getParent(), kafka, http).ready();
    }

    /** As {@link #startOn}, of the distribution in that directory. */
    public static Millrace startRelease(Path home, int kafka, Path data, List<String> options) {
        int http = freePort();
        List<String> line = new ArrayList<>(List.of(home.resolve("bin/millrace").toString(), "start"));
        line.addAll(List.of("--data", data.toString(), "--listen", "127.0.0.1:" + kafka, "--http", "127.0.0.1:" + http));
        line.addAll(options);
        Millrace millrace = run(line, data.toAbsolutePath().getParent(), kafka, http);
        return millrace.ready();
    }

    /** @param outputs where the output goes, if not beside the data */
    public static Millrace startOn(int kafka, Path data, Path outputs) {
        return startOn(kafka, data, outputs, List.of());
    }

    /** Likewise, with more options. */
    public static Millrace startOn(int kafka, Path data, Path outputs, List<String> options) {
        int http = freePort();
        List<String> line = new ArrayList<>(List.of(script().toString(), "start"));
        line.addAll(options);
        line.addAll(List.of("--data", data.toString(), "--listen", "127.0.0.1:" + kafka, "--http", "127.0.0.1:" + http));
        Millrace millrace = run(line, outputs, kafka, http);
        return millrace.ready();
    }

    /** As {@link #startOn}, on another host than this one. */
    public static Millrace startAt(HostNetwork.Host host, int kafka, Path data, Path outputs, List<String> options) {
        int http = kafka + 1;
        List<String> line = new ArrayList<>(host.command());
        line.addAll(List.of(script().toString(), "start", "--data", data.toString()));
        line.addAll(List.of("--listen", host.address() + ":" + kafka, "--http", host.address() + ":" + http, "--set", "insecure.allow=true"));
        line.addAll(options);
        Millrace millrace = run(line, outputs, host.address(), kafka, http, Map.of());
        return millrace.ready();
    }

    /** As {@link #start}, with more of an environment. */
    public static Millrace startWith(Map<String, String> environment, Path data, String... options) {
        int kafka = freePort();
        int http = freePort();
        List<String> line = new ArrayList<>(List.of(script().toString(), "start", "--data", data.toString()));
        line.addAll(List.of("--listen", "127.0.0.1:" + kafka, "--http", "127.0.0.1:" + http));
        line.addAll(Arrays.asList(options));
        Millrace millrace = run(line, data.toAbsolutePath().getParent(), "127.0.0.1", kafka, http, environment);
        return millrace.ready();
    }

    private static Millrace run(List<String> line, Path outputs, int kafka, int http) {
        return run(line, outputs, "127.0.0.1", kafka, http, Map.of());
    }

    private static Millrace run(List<String> line, Path outputs, String host, int kafka, int http, Map<String, String> environment) {
        try {
            Files.createDirectories(outputs);
            Path output = Files.createTempFile(outputs, "millrace-", ".out");
            ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile());
            builder.environment().remove("JAVA_HOME");
            builder.environment().putAll(environment);
            return new Millrace(builder, output, host, kafka, http);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command to its end. */
    public static Result command(Duration limit, String... arguments) throws IOException, InterruptedException {
        return commandWith(Map.of(), limit, arguments);
    }

    /** As {@link #command}, with more of an environment. */
    public static Result commandWith(Map<String, String> environment, Duration limit, String... arguments) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(script().toString()));
        line.addAll(Arrays.asList(arguments));
        return Result.of(limit, line, environment);
    }

    public static Path home() {
        return Path.of(System.getProperty("millrace.home")).toAbsolutePath().normalize();
    }

    private static Path script() {
        return home().resolve("bin").resolve("millrace");
    }

    public int kafkaPort() {
        return kafkaPort;
    }

    public String bootstrap() {
        return host + ":" + kafkaPort;
    }

    public String url() {
        return "http://" + host + ":" + httpPort;
    }

    public long pid() {
        return process.pid();
    }

    public boolean alive() {
        return process.isAlive();
    }

    public String output() {
        try {
            return Files.readString(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A node that is not ready in time has nobody else who ends it. */
    private Millrace ready() {
        try {
            awaitReady();
            return this;
        } catch (RuntimeException | Error late) {
            close();
            throw late;
        }
    }

    /** Three nodes that recover at once on a busy machine take more than a minute. */
    public void awaitReady() {
        await("the platform to be ready", Duration.ofSeconds(180), () -> answers("/status") && answers("/connectors"), this::restartIfPeerPortIsTaken);
    }

    private boolean restartIfPeerPortIsTaken() {
        Optional<List<String>> fixed = PeerPortConflict.fix(builder.command(), output());
        try {
            if (fixed.isPresent()) {
                process = builder.command(fixed.get()).start();
            }
            return fixed.isPresent();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean answers(String path) {
        try {
            return get(path) != null;
        } catch (IOException | InterruptedException e) {
            return false;
        }
    }

    public JsonNode get(String path) throws IOException, InterruptedException {
        return send("GET", path, null);
    }

    public JsonNode send(String method, String path, String body) throws IOException, InterruptedException {
        return exchange(method, path, body == null ? HttpRequest.BodyPublishers.noBody() : HttpRequest.BodyPublishers.ofString(body));
    }

    /** With a file as the body. */
    public JsonNode sendFile(String method, String path, Path body) throws IOException, InterruptedException {
        // A plugin's update is answered when all its connectors were handed over.
        return exchange(method, path, HttpRequest.BodyPublishers.ofFile(body), Duration.ofMinutes(3));
    }

    private JsonNode exchange(String method, String path, HttpRequest.BodyPublisher body) throws IOException, InterruptedException {
        return exchange(method, path, body, Duration.ofSeconds(20));
    }

    private JsonNode exchange(String method, String path, HttpRequest.BodyPublisher body, Duration limit) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url() + path)).timeout(limit).header("Content-Type", "application/json")
                .method(method, body).build();
        HttpResponse<byte[]> response = HTTP.send(request, HttpResponse.BodyHandlers.ofByteArray());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(method + " " + path + " answered " + response.statusCode() + ": " + new String(response.body()));
        }
        return JSON.readTree(response.body());
    }

    /** Value of a meter that has no labels. */
    public double meter(String name) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url() + "/metrics")).timeout(Duration.ofSeconds(20)).build();
        try {
            return HTTP.send(request, HttpResponse.BodyHandlers.ofLines()).body().filter(line -> line.startsWith(name + " "))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1))).findFirst()
                    .orElseThrow(() -> new AssertionError("there is no meter " + name));
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** @return the version of the plugin, once it runs */
    public String awaitPlugin(String name) throws IOException, InterruptedException {
        await("plugin " + name, Duration.ofSeconds(60), () -> {
            try {
                return get("/plugins/" + name).path("state").asText().equals("ACTIVE");
            } catch (IOException | InterruptedException e) {
                return false;
            }
        });
        return get("/plugins/" + name).path("version").asText();
    }

    /** Waits for the process to end by itself. */
    public int exitCode(Duration limit) throws InterruptedException {
        if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new AssertionError("still running after " + limit + ":\n" + output());
        }
        return process.exitValue();
    }

    /** {@code kill -9}. */
    public void kill() throws InterruptedException {
        process.destroyForcibly();
        process.waitFor();
    }

    /** {@code kill -NAME}. */
    public void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
    }

    /** {@code kill -TERM} and the exit. */
    public int terminate(Duration limit) throws InterruptedException {
        process.destroy();
        return exitCode(limit);
    }

    public void await(String what, Duration limit, BooleanSupplier condition) {
        await(what, limit, condition, () -> false);
    }

    /** @param restarted called if the process has ended; returns whether it has started another */
    private void await(String what, Duration limit, BooleanSupplier condition, BooleanSupplier restarted) {
        long end = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (!process.isAlive() && !restarted.getAsBoolean()) {
                throw new AssertionError("ended with " + process.exitValue() + " while waiting for " + what + ":\n" + output());
            }
            if (System.nanoTime() > end) {
                throw new AssertionError("waited " + limit + " for " + what + ":\n" + output() + threadDump());
            }
            Pause.aMoment();
        }
    }

    /**
     * Saves a dump that includes virtual threads, because a hang rarely happens twice, and returns where it is.
     * Call it only once a test has failed: it can crash the node (JDK-8364343).
     */
    public String threadDump() {
        Path dump = Path.of("target", "threads-" + pid() + ".txt").toAbsolutePath();
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try {
            return Result.of(Duration.ofSeconds(30), List.of(jcmd, Long.toString(pid()), "Thread.dump_to_file", "-overwrite", dump.toString()), Map.of()).output();
        } catch (IOException | InterruptedException | AssertionError e) {
            return "no thread dump: " + e;
        }
    }

    public static int freePort() {
        return freePorts(1);
    }

    private static int freePorts(int count) {
        try {
            return FreePort.find(count);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
