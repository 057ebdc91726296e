package io.millrace.broker;

import io.millrace.api.health.Obstacle;
import io.millrace.api.port.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** In-process nodes, numbered from 1, that keep their directories and client addresses across restarts. */
final class RestartableNodes implements AutoCloseable {

    private final Path directory;
    private final Map<String, String> common = new HashMap<>();
    private final Map<Integer, String> addresses = new ConcurrentHashMap<>();
    private final Map<Integer, String> peerAddresses = new ConcurrentHashMap<>();
    private final Map<Integer, BrokerServer> running = new ConcurrentHashMap<>();
    private final Map<Integer, Supplier<Optional<Obstacle>>> waits = new ConcurrentHashMap<>();

    RestartableNodes(Path directory, boolean secured) throws Exception {
        this.directory = directory;
        if (secured) {
            common.putAll(new TestCertificateAuthority(directory.resolve("tls")).sign("node", "Millrace node"));
            common.put("listen.protocol", "SASL_SSL");
        }
    }

    Path data(int node) {
        return directory.resolve("node-" + node);
    }

    String address(int node) {
        return addresses.computeIfAbsent(node, _ -> freeAddress());
    }

    private static String freeAddress() {
        try {
            return "127.0.0.1:" + FreePort.find();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    BrokerServer node(int node) {
        return running.get(node);
    }

    /** @param join the node to pass as {@code --join}; 0 for none */
    BrokerServer start(int node, int join) {
        Map<String, String> settings = new HashMap<>(common);
        settings.putAll(Map.of(
                "listen",
                address(node),
                "node.id",
                Integer.toString(node),
                "cluster.listen",
                peerAddresses.getOrDefault(node, ""),
                "cluster.join",
                join == 0 ? "" : address(join)));
        running.put(node, BrokerServer.start(BrokerConfig.with(data(node), settings)));
        return node(node);
    }

    Future<BrokerServer> launch(int node, int join) {
        FutureTask<BrokerServer> start = new FutureTask<>(() -> start(node, join));
        Thread.ofPlatform().daemon().start(start);
        return start;
    }

    /** Adds a setting for all later starts. */
    void set(String key, String value) {
        common.put(key, value);
    }

    /** Starts a node with the seed list of nodes 1 to 3, and without a node id. */
    Future<BrokerServer> launchWithSeeds(int node) {
        if (addresses.isEmpty()) {
            // Sorted, so that each seed gets its number as its node id.
            List<String> seeds = Stream.generate(RestartableNodes::freeAddress)
                    .limit(3)
                    .sorted()
                    .toList();
            seeds.forEach(seed -> addresses.put(addresses.size() + 1, seed));
        }
        Map<String, String> settings = new HashMap<>(common);
        settings.put("listen", address(node));
        settings.put("cluster.join", String.join(",", address(2), address(3), address(1)));
        FutureTask<BrokerServer> start = new FutureTask<>(() -> {
            running.put(
                    node,
                    BrokerServer.start(
                            BrokerConfig.with(data(node), settings), (_, reason) -> waits.put(node, reason)));
            return node(node);
        });
        Thread.ofPlatform().daemon().start(start);
        return start;
    }

    /** Returns what the start of a node with a seed list is waiting for. */
    Optional<Obstacle> waitingFor(int node) {
        return waits.getOrDefault(node, Optional::empty).get();
    }

    /** Starts nodes 1 to 3 and waits until all are voters. */
    void startThree() throws Exception {
        start(1, 0);
        start(2, 1);
        start(3, 1);
        try (Admin admin = admin(1)) {
            await(() ->
                    admin.describeMetadataQuorum().quorumInfo().get().voters().size() == 3);
        }
    }

    void stop(int... nodes) {
        for (int node : nodes) {
            running.remove(node).close();
        }
    }

    void changeAddresses(int node) {
        addresses.remove(node);
        peerAddresses.put(node, freeAddress());
    }

    void wipe(int node) throws IOException {
        Files.move(data(node), Files.createTempDirectory(directory, "wiped").resolve("data"));
    }

    /** Runs the recovery command and returns its output. */
    String recover(int node, boolean rejoin, boolean force) throws IOException {
        List<String> lines = new ArrayList<>();
        new RecoveryCommand(data(node), rejoin, force, lines::add).call();
        return String.join("\n", lines);
    }

    private Map<String, Object> client(int node) {
        return new HashMap<>(node(node).clientSettings("Platform:test"));
    }

    Admin admin(int node) {
        return Admin.create(client(node));
    }

    /** Creates a topic with one partition and one record, whose value is the topic's name. */
    void create(String topic, Integer... replicas) throws Exception {
        try (Admin admin = admin(replicas[0])) {
            admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas)))))
                    .all()
                    .get();
        }
        write(replicas[0], topic, topic);
    }

    void write(int node, String topic, String value) throws Exception {
        try (var producer = new KafkaProducer<>(client(node), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    List<String> read(int node, String topic) {
        List<TopicPartition> partition = List.of(new TopicPartition(topic, 0));
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(client(node), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partition);
            consumer.seekToBeginning(partition);
            long end = consumer.endOffsets(partition).get(partition.getFirst());
            while (consumer.position(partition.getFirst()) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }

    void awaitInSync(int node, String topic, int replicas) throws Exception {
        try (Admin admin = admin(node)) {
            await(() -> {
                try {
                    TopicPartitionInfo partition = admin.describeTopics(List.of(topic))
                            .allTopicNames()
                            .get()
                            .get(topic)
                            .partitions()
                            .getFirst();
                    return partition.leader() != null && partition.isr().size() == replicas;
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                        return false;
                    }
                    throw e;
                }
            });
        }
    }

    /** Waits until the condition is met or the test's timeout interrupts the thread. */
    static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            LockSupport.parkNanos(10_000_000);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    @Override
    public void close() {
        running.values().forEach(BrokerServer::close);
    }
}
