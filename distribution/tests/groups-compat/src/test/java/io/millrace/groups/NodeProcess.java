package io.millrace.groups;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** One node on loopback ports: of Millrace or of Kafka. */
final class NodeProcess {

    private static final List<String> JVM_OPTIONS = List.of("-XX:TieredStopAtLevel=1", "-Xmx512m");

    private static final int FIRST_PORT = 12_000;
    private static final int PORTS = 20_000;

    /** Processes that run at the same time start far apart. */
    private static final AtomicLong NEXT_PORT =
            new AtomicLong(ProcessHandle.current().pid() * 499);

    private final String kafkaClassPath;
    private final int id;
    private final Path directory;
    private final int port = freePort();
    private final int secondPort = freePort();
    private List<String> command;
    private volatile Process process;

    /** @param kafkaClassPath null for a node of Millrace */
    NodeProcess(String kafkaClassPath, int id, Path directory) {
        this.kafkaClassPath = kafkaClassPath;
        this.id = id;
        this.directory = directory;
    }

    /** Returns a port below the ephemeral range, where a client cannot take it while the node is not running. */
    private static int freePort() {
        for (int attempt = 0; attempt < PORTS; attempt++) {
            int candidate = FIRST_PORT + Math.floorMod(NEXT_PORT.getAndIncrement(), PORTS);
            try (ServerSocket socket = new ServerSocket(candidate, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException _) {
                // It is in use.
            }
        }
        throw new IllegalStateException("no free port from " + FIRST_PORT + " on");
    }

    int id() {
        return id;
    }

    int port() {
        return port;
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    Path log() {
        return directory.resolve("output.log");
    }

    void configure(Map<String, String> settings, List<NodeProcess> all) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        command = kafkaClassPath == null ? millrace(settings, all.getFirst()) : kafka(settings, all);
    }

    private List<String> millrace(Map<String, String> settings, NodeProcess first) {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("millrace.home"), "bin", "millrace").toString(),
                "start",
                "--data",
                directory.resolve("data").toString(),
                "--listen",
                address(),
                "--http",
                "127.0.0.1:" + secondPort,
                "--set",
                "node.id=" + id));
        if (first != this) {
            words.addAll(List.of("--join", first.address()));
        }
        settings.forEach((key, value) -> words.addAll(List.of("--set", key + "=" + value)));
        return words;
    }

    private List<String> kafka(Map<String, String> settings, List<NodeProcess> all)
            throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>(List.of(
                "process.roles=broker,controller",
                "node.id=" + id,
                "log.dirs=" + directory.resolve("data"),
                "listeners=PLAINTEXT://" + address() + ",CONTROLLER://127.0.0.1:" + secondPort,
                "controller.listener.names=CONTROLLER",
                "controller.quorum.voters="
                        + all.stream()
                                .map(node -> node.id + "@127.0.0.1:" + node.secondPort)
                                .collect(Collectors.joining(",")),
                "log.cleaner.dedupe.buffer.size=2097152"));
        for (String topic : List.of("offsets.topic", "transaction.state.log", "share.coordinator.state.topic")) {
            lines.add(topic + ".replication.factor=" + Math.min(all.size(), 3));
        }
        lines.addAll(List.of("transaction.state.log.min.isr=1", "share.coordinator.state.topic.min.isr=1"));
        settings.forEach((key, value) -> lines.add(key + "=" + value));
        String file = Files.write(directory.resolve("server.properties"), lines).toString();
        launch(java("kafka.tools.StorageTool", "format", "--cluster-id", "AAAAAAAAAAAAAAAAAAAAAg", "--config", file))
                .waitFor();
        return java("kafka.Kafka", file);
    }

    private List<String> java(String... arguments) {
        List<String> words = new ArrayList<>(List.of(Runner.JAVA, "-cp", kafkaClassPath));
        words.addAll(JVM_OPTIONS);
        words.addAll(List.of(arguments));
        return words;
    }

    private Process launch(List<String> words) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log().toFile()));
        builder.environment().put("XDG_STATE_HOME", directory.toString());
        builder.environment().put("MILLRACE_OPTS", String.join(" ", JVM_OPTIONS) + " -Djava.io.tmpdir=" + directory);
        return builder.start();
    }

    void start() throws IOException {
        process = launch(command);
    }

    boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Stops the node as an operator does. */
    void stop() {
        process.destroy();
        process.onExit().join();
    }

    void kill() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
    }
}
