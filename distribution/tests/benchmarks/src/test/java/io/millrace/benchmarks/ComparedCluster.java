package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** The nodes of Millrace or of Apache Kafka in a comparison, each with its default settings and JVM options. Only deleted files go at once. */
final class ComparedCluster implements AutoCloseable {

    static final String MILLRACE = "Millrace";
    static final String KAFKA = "Kafka";

    private static final Duration DELETE_TIMEOUT = Duration.ofSeconds(90);

    private final String name;
    private final Path directory;
    private final String bootstrap;
    private final List<ProcessHandle> nodes;
    private final Map<String, String> security;
    private final Admin admin;
    private int topics;

    private ComparedCluster(
            String name, Path directory, String bootstrap, List<ProcessHandle> nodes, Map<String, String> security) {
        this.name = name;
        this.directory = directory;
        this.bootstrap = bootstrap;
        this.nodes = nodes;
        this.security = security;
        this.admin = Admin.create(clientSettings(Map.of()));
    }

    static ComparedCluster millrace(Path directory, int size) {
        return millrace(directory, size, Map.of(), Map.of());
    }

    static ComparedCluster millrace(Path directory, ComparedTls tls) {
        return millrace(directory, 1, tls.millrace(), tls.client());
    }

    private static ComparedCluster millrace(
            Path directory, int size, Map<String, String> settings, Map<String, String> security) {
        List<Millrace> nodes = new ArrayList<>();
        try {
            for (int i = 0; i < size; i++) {
                List<String> join =
                        i == 0 ? List.of() : List.of("--join", nodes.getFirst().bootstrap());
                List<String> options = new ArrayList<>(join);
                options.addAll(List.of("--set", "log.segment.delete.delay.ms=0"));
                settings.forEach((key, value) -> options.addAll(List.of("--set", key + "=" + value)));
                nodes.add(Millrace.startOn(Millrace.freePort(), directory.resolve("node-" + i), options));
            }
        } catch (RuntimeException | AssertionError e) {
            nodes.forEach(Millrace::close);
            throw e;
        }
        return new ComparedCluster(
                MILLRACE,
                directory,
                nodes.stream().map(Millrace::bootstrap).collect(Collectors.joining(",")),
                nodes.stream()
                        .map(node -> ProcessHandle.of(node.pid()).orElseThrow())
                        .toList(),
                security);
    }

    static ComparedCluster kafka(Path directory, int size) throws Exception {
        return kafka(directory, size, Map.of(), Map.of());
    }

    static ComparedCluster kafka(Path directory, ComparedTls tls) throws Exception {
        return kafka(directory, 1, tls.kafka(), tls.client());
    }

    private static ComparedCluster kafka(
            Path directory, int size, Map<String, String> settings, Map<String, String> security) throws Exception {
        List<KafkaPeer> nodes =
                size == 1 ? List.of(KafkaPeer.format(directory)) : KafkaPeer.formatCluster(directory, size);
        try {
            for (KafkaPeer node : nodes) {
                node.set("log.segment.delete.delay.ms", "0");
                for (Map.Entry<String, String> setting : settings.entrySet()) {
                    node.set(setting.getKey(), setting.getValue());
                }
                node.forkAsUsual();
            }
            for (KafkaPeer node : nodes) {
                node.awaitListening();
            }
        } catch (Exception | AssertionError e) {
            for (KafkaPeer node : nodes) {
                node.close();
            }
            throw e;
        }
        return new ComparedCluster(
                KAFKA,
                directory,
                nodes.stream().map(KafkaPeer::bootstrap).collect(Collectors.joining(",")),
                nodes.stream().map(KafkaPeer::handle).toList(),
                security);
    }

    String name() {
        return name;
    }

    /** Returns the given settings together with those that a client needs to connect. */
    Map<String, Object> clientSettings(Map<String, ?> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(security);
        all.put("bootstrap.servers", bootstrap);
        return all;
    }

    ProcessHandle process(Node node) {
        List<String> addresses = List.of(bootstrap.split(","));
        return nodes.get(addresses.indexOf("127.0.0.1:" + node.port()));
    }

    int size() {
        return nodes.size();
    }

    Durability defaultDurability() {
        return name.equals(MILLRACE) ? Durability.FSYNC : Durability.PAGE_CACHE;
    }

    /** Creates a topic with a replica on every node. */
    String createTopic(int partitions) throws ExecutionException, InterruptedException {
        return createTopic(partitions, defaultDurability());
    }

    String createTopic(int partitions, Durability durability) throws ExecutionException, InterruptedException {
        String topic = "load" + topics++;
        Map<String, String> settings = new HashMap<>();
        settings.put("min.insync.replicas", Integer.toString(Math.min(2, nodes.size())));
        if (durability != defaultDurability()) {
            settings.putAll(
                    durability == Durability.FSYNC ? Map.of("flush.messages", "1") : Map.of("write.caching", "true"));
        }
        NewTopic spec = new NewTopic(topic, partitions, (short) nodes.size()).configs(settings);
        admin.createTopics(Set.of(spec)).all().get();
        return topic;
    }

    /** Waits until the node that answers knows the topic. */
    TopicDescription describe(String topic) throws ExecutionException, InterruptedException {
        while (true) {
            try {
                return admin.describeTopics(Set.of(topic)).allTopicNames().get().get(topic);
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw e;
                }
                Pause.aMoment();
            }
        }
    }

    /** Returns when the files are gone, so that freeing their blocks does not disturb the next measurement. */
    void deleteTopic(String topic) throws ExecutionException, InterruptedException, IOException {
        admin.deleteTopics(Set.of(topic)).all().get();
        long start = System.nanoTime();
        while (hasPartitionOf(topic)) {
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("%s deletes %s", name, topic)
                    .isLessThan(DELETE_TIMEOUT);
            Pause.aMoment();
        }
        assertThat(new ProcessBuilder("sync").start().waitFor()).isZero();
    }

    private boolean hasPartitionOf(String topic) throws IOException {
        try (Stream<Path> paths = Files.find(
                directory, 4, (path, _) -> path.getFileName().toString().startsWith(topic + "-"))) {
            return paths.findAny().isPresent();
        } catch (UncheckedIOException _) {
            // A file was deleted during the search.
            return true;
        }
    }

    /** Returns the CPU time of all nodes so far, in user and kernel mode. */
    long cpuNanos() {
        return nodes.stream()
                .mapToLong(node -> node.info().totalCpuDuration().orElseThrow().toNanos())
                .sum();
    }

    /** Returns the sum of the nodes' peak resident memory. */
    double peakMegabytes() {
        return nodes.stream().mapToDouble(node -> peakMegabytes(node.pid())).sum();
    }

    static double peakMegabytes(long pid) {
        try {
            String line = Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")).stream()
                    .filter(field -> field.startsWith("VmHWM:"))
                    .findFirst()
                    .orElseThrow();
            return Long.parseLong(line.replaceAll("\\D", "")) * 1024 / 1e6;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        admin.close();
        nodes.forEach(ProcessHandle::destroyForcibly);
        nodes.forEach(node -> node.onExit().join());
    }
}
