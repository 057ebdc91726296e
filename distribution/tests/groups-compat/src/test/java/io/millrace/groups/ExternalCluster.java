package io.millrace.groups;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/** The nodes of one cluster, with the ids 0, 1 and so on that Kafka's tests expect. Starts no threads. */
public final class ExternalCluster implements AutoCloseable {

    /** The class path of the directory that {@code upstream.kafka} names; null if it is not set. */
    static final String KAFKA =
            System.getProperty("upstream.kafka") == null ? null : System.getProperty("upstream.kafka") + "/*";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final List<Map<String, String>> settings;
    private final Path directory;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private Set<String> initialTopics;
    private StandIns standIns;
    private boolean intact = true;

    private ExternalCluster(String kafkaClassPath, List<Map<String, String>> settings) throws IOException {
        this.settings = settings;
        directory = Files.createTempDirectory("cluster");
        for (int id = 0; id < settings.size(); id++) {
            nodes.add(new NodeProcess(kafkaClassPath, id, directory.resolve("node" + id)));
        }
    }

    /**
     * @param kafkaClassPath null for nodes of Millrace
     * @param settings those of each node
     */
    static ExternalCluster start(String kafkaClassPath, List<Map<String, String>> settings) {
        try {
            ExternalCluster cluster = new ExternalCluster(kafkaClassPath, settings);
            try {
                cluster.startNodes(kafkaClassPath == null);
            } catch (IOException | InterruptedException | RuntimeException e) {
                cluster.close();
                throw e;
            }
            return cluster;
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("cannot start a cluster", e);
        }
    }

    private void startNodes(boolean millrace) throws IOException, InterruptedException {
        for (NodeProcess node : nodes) {
            node.configure(settings.get(node.id()), nodes);
            node.start();
            if (millrace && node.id() == 0) {
                await(node, () -> topic(node, Topic.GROUP_METADATA_TOPIC_NAME).isPresent());
            }
        }
        for (NodeProcess node : nodes) {
            await(node, () -> metadata(node).brokers().size() == nodes.size());
        }
        if (millrace && nodes.size() >= 3) {
            // Tests compare the replication factor of this topic with the one that they were told.
            await(
                    nodes.getFirst(),
                    () -> topic(nodes.getFirst(), Topic.GROUP_METADATA_TOPIC_NAME).orElseThrow().partitions().stream()
                            .allMatch(partition -> partition.isrNodes().size() == 3));
        }
        initialTopics = metadata(nodes.getFirst()).topics().stream()
                .map(MetadataResponseTopic::name)
                .collect(Collectors.toSet());
    }

    public void awaitReady() {
        List<NodeProcess> running = running();
        running.forEach(node -> await(node, () -> metadata(node).brokers().size() >= running.size()));
    }

    private static void await(NodeProcess node, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (node.isRunning() && System.nanoTime() < deadline) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (UncheckedIOException _) {
                // The node does not listen yet.
            }
            Utils.sleep(POLL_INTERVAL.toMillis());
        }
        try {
            throw new IllegalStateException("node " + node.id() + " is not ready: " + Files.readString(node.log()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static AbstractResponse call(int port, AbstractRequest request) {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "harness", 0);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            byte[] bytes = Utils.toArray(request.serializeWithHeader(header));
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + bytes.length)
                            .putInt(bytes.length)
                            .put(bytes)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static MetadataResponseData metadata(NodeProcess node) {
        return ((MetadataResponse)
                        call(node.port(), MetadataRequest.Builder.allTopics().build()))
                .data();
    }

    static Optional<MetadataResponseTopic> topic(NodeProcess node, String name) {
        return Optional.ofNullable(metadata(node).topics().find(name));
    }

    void stop(NodeProcess node) {
        intact = false;
        node.stop();
    }

    void restart(NodeProcess node) throws IOException {
        node.start();
        // Unlike in Kafka's own test clusters, the nodes are also the voters, and none is ready without a majority.
        List<NodeProcess> running = running();
        if (running.size() > nodes.size() / 2) {
            running.forEach(each -> await(each, () -> metadata(each).brokers().find(each.id()) != null));
        }
    }

    /** Whether every node has run since the start. */
    boolean isIntact() {
        return intact && running().size() == nodes.size();
    }

    List<NodeProcess> nodes() {
        return nodes;
    }

    List<NodeProcess> running() {
        return nodes.stream().filter(NodeProcess::isRunning).toList();
    }

    List<Map<String, String>> settings() {
        return settings;
    }

    Set<String> initialTopics() {
        return initialTopics;
    }

    public String bootstrapServers() {
        return nodes.stream().map(NodeProcess::address).collect(Collectors.joining(","));
    }

    public StandIns standIns() {
        if (standIns == null) {
            standIns = new StandIns(this);
        }
        return standIns;
    }

    /** Kills the nodes, and copies their warnings and errors to this process's log. */
    @Override
    public void close() {
        // A test that has timed out leaves its thread interrupted.
        boolean interrupted = Thread.interrupted();
        try {
            for (NodeProcess node : nodes) {
                node.kill();
                if (Files.exists(node.log())) {
                    Files.readAllLines(node.log(), StandardCharsets.ISO_8859_1).stream()
                            .filter(line -> line.matches(".*\\b(WARN|ERROR)\\b.*|\\s+at .*|.*Exception.*"))
                            .forEach(line -> System.err.println("node " + node.id() + ": " + line));
                }
            }
            Utils.delete(directory.toFile());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("cannot remove " + directory, e);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
