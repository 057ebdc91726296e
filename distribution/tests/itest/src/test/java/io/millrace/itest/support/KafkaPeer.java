package io.millrace.itest.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/** An Apache Kafka node in a process of its own, that can be stopped and started again over its folder; and Kafka's tools. */
public final class KafkaPeer implements AutoCloseable {

    private static final Duration LIMIT = Duration.ofSeconds(120);

    private final Path folder;
    private final int port = Millrace.freePort();
    private final String classPath;
    private Process process;

    private KafkaPeer(Path folder, String classPath) {
        this.folder = folder;
        this.classPath = classPath;
    }

    /** Formats a folder for a single node. */
    public static KafkaPeer format(Path folder) throws Exception {
        KafkaPeer peer = new KafkaPeer(Files.createDirectories(folder), libs());
        int controller = Millrace.freePort();
        Files.writeString(peer.properties(), """
                process.roles=broker,controller
                node.id=1
                controller.quorum.bootstrap.servers=127.0.0.1:%2$d
                listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
                advertised.listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
                inter.broker.listener.name=PLAINTEXT
                controller.listener.names=CONTROLLER
                listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
                log.dirs=%3$s
                group.initial.rebalance.delay.ms=0
                offsets.topic.num.partitions=1
                offsets.topic.replication.factor=1
                transaction.state.log.num.partitions=1
                transaction.state.log.replication.factor=1
                transaction.state.log.min.isr=1
                share.coordinator.state.topic.num.partitions=4
                share.coordinator.state.topic.replication.factor=1
                share.coordinator.state.topic.min.isr=1
                log.cleaner.backoff.ms=200
                log.cleaner.dedupe.buffer.size=10485760
                """.formatted(peer.port, controller, peer.data()));
        Result formatted = tool("kafka.tools.StorageTool", "format", "--standalone", "-t", Uuid.randomUuid().toString(), "-c", peer.properties().toString());
        assertThat(formatted.exitCode()).as("format: %s", formatted.output()).isZero();
        return peer;
    }

    /** Formats folders for a cluster whose topics have a replica on every node. The nodes must be started concurrently. */
    public static List<KafkaPeer> formatCluster(Path folder, int size) throws Exception {
        return formatCluster(folder, size, libs());
    }

    /** Likewise, for the release on that class path. */
    public static List<KafkaPeer> formatCluster(Path folder, int size, String classPath) throws Exception {
        List<Integer> controllers = IntStream.range(0, size).mapToObj(_ -> Millrace.freePort()).toList();
        String voters = IntStream.range(0, size).mapToObj(id -> id + "@127.0.0.1:" + controllers.get(id)).collect(Collectors.joining(","));
        String cluster = Uuid.randomUuid().toString();
        List<KafkaPeer> peers = new ArrayList<>();
        for (int id = 0; id < size; id++) {
            KafkaPeer peer = new KafkaPeer(Files.createDirectories(folder.resolve("node-" + id)), classPath);
            Files.writeString(peer.properties(), """
                    process.roles=broker,controller
                    node.id=%4$d
                    controller.quorum.voters=%5$s
                    listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
                    controller.listener.names=CONTROLLER
                    log.dirs=%3$s
                    group.initial.rebalance.delay.ms=0
                    default.replication.factor=%6$d
                    offsets.topic.num.partitions=1
                    transaction.state.log.num.partitions=1
                    """.formatted(peer.port, controllers.get(id), peer.data(), id, voters, size));
            Result formatted = Result.of(LIMIT, command(classPath, "256m", "kafka.tools.StorageTool", "format", "-t", cluster, "-c", peer.properties().toString()), Map.of());
            assertThat(formatted.exitCode()).as("format: %s", formatted.output()).isZero();
            peers.add(peer);
        }
        return peers;
    }

    /** Runs one of Kafka's main classes to its end. */
    public static Result tool(String mainClass, String... arguments) throws IOException, InterruptedException {
        return Result.of(LIMIT, command(libs(), "256m", mainClass, arguments), Map.of());
    }

    private static String libs() {
        Path libs = Path.of(System.getProperty("kafka.peer.libs")).toAbsolutePath().normalize();
        assertThat(libs).as("Kafka's libraries, which distribution/tests/kafka-peer fetches").isDirectory();
        return libs + "/*";
    }

    private static List<String> command(String classPath, String heap, String mainClass, String... arguments) {
        List<String> line = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx" + heap, "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", classPath, mainClass));
        line.addAll(Arrays.asList(arguments));
        return line;
    }

    private Path properties() {
        return folder.resolve("server.properties");
    }

    /** Adds a setting for the next start. */
    public void set(String name, String value) throws IOException {
        Files.writeString(properties(), name + "=" + value + "\n", StandardOpenOption.APPEND);
    }

    public Path data() {
        return folder.resolve("data");
    }

    public String bootstrap() {
        return "127.0.0.1:" + port;
    }

    public void start() throws Exception {
        fork(command(classPath, "512m", "kafka.Kafka", properties().toString()));
        awaitListening();
    }

    /** As {@link #start}, with one more JVM option. */
    public void startWith(String option) throws Exception {
        List<String> line = command(classPath, "512m", "kafka.Kafka", properties().toString());
        line.add(1, option);
        fork(line);
        awaitListening();
    }

    /** With the options of Kafka's own script. */
    public void startAsUsual() throws Exception {
        forkAsUsual();
        awaitListening();
    }

    /** As {@link #startAsUsual}, but does not wait. */
    public void forkAsUsual() throws IOException {
        fork(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx1G", "-Xms1G", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
                "-XX:InitiatingHeapOccupancyPercent=35", "-XX:+ExplicitGCInvokesConcurrent", "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp",
                classPath, "kafka.Kafka", properties().toString()));
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    private void fork(List<String> command) throws IOException {
        process = new ProcessBuilder(command).redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("kafka.out").toFile())).start();
    }

    public void awaitListening() throws Exception {
        Path output = folder.resolve("kafka.out");
        long end = System.nanoTime() + LIMIT.toNanos();
        while (!accepts()) {
            assertThat(process.isAlive()).as("Kafka runs: %s", Files.readString(output)).isTrue();
            assertThat(System.nanoTime()).as("Kafka starts: %s", Files.readString(output)).isLessThan(end);
            Pause.aMoment();
        }
    }

    private boolean accepts() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress("127.0.0.1", port), 1000);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** In order. */
    public void stop() throws InterruptedException {
        process.destroy();
        assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as("Kafka stops").isTrue();
    }

    /** {@code kill -9}. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    @Override
    public void close() throws InterruptedException {
        if (process != null) {
            kill();
        }
    }
}
