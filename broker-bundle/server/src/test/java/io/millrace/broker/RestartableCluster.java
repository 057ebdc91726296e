package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.LiveCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** Real in-process brokers that a test can stop, crash, restore and restart. Node ids start at 1. */
final class RestartableCluster implements AutoCloseable {

    private final Path directory;
    private final Map<String, String> settings;
    private final Map<Integer, BrokerServer> running = new TreeMap<>();
    private int copies;

    RestartableCluster(Path directory, int size, Map<String, String> settings) throws Exception {
        this.directory = directory;
        this.settings = settings;
        start(1);
        for (int node = 2; node <= size; node++) {
            join(node);
        }
        try (Admin admin = admin()) {
            int voters = size < 3 ? 1 : 3;
            await(() -> admin.describeCluster().nodes().get().size() == size
                    && admin.describeMetadataQuorum()
                                    .quorumInfo()
                                    .get()
                                    .voters()
                                    .size()
                            == voters);
        }
    }

    Path data(int node) {
        return directory.resolve("node-" + node);
    }

    Path log(int node, String topic) {
        return data(node).resolve("logs").resolve(topic + "-0");
    }

    List<Path> segments(int node, String topic) throws IOException {
        try (Stream<Path> files = Files.list(log(node, topic))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    BrokerServer node(int node) {
        return running.get(node);
    }

    /** Starts a node with an empty directory. */
    void join(int node) {
        Map<String, String> all = settings(node);
        all.put("cluster.join", anyNode().advertised());
        started(node, BrokerServer.start(BrokerConfig.with(data(node), all)));
    }

    /** Starts the nodes in parallel, because each one waits for a quorum. */
    void start(int... nodes) throws ExecutionException, InterruptedException {
        Map<Integer, Future<BrokerServer>> starts = new TreeMap<>();
        for (int node : nodes) {
            BrokerConfig config = BrokerConfig.with(data(node), settings(node));
            FutureTask<BrokerServer> start = new FutureTask<>(() -> BrokerServer.start(config));
            Thread.ofPlatform().daemon().start(start);
            starts.put(node, start);
        }
        for (Map.Entry<Integer, Future<BrokerServer>> start : starts.entrySet()) {
            started(start.getKey(), start.getValue().get());
        }
    }

    private void started(int node, BrokerServer server) {
        running.put(node, server);
    }

    private Map<String, String> settings(int node) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("node.id", Integer.toString(node));
        all.put("listen", "127.0.0.1:0");
        return all;
    }

    /** Stops the nodes one at a time. */
    void stop(int... nodes) {
        for (int node : nodes) {
            running.remove(node).close();
        }
    }

    /** Leaves the directories as they are now, as if all these processes were killed at once. */
    void crash(int... nodes) throws IOException {
        Map<Integer, Path> images = new HashMap<>();
        for (int node : nodes) {
            images.put(node, backUp(node));
        }
        IntStream.of(nodes).mapToObj(running::remove).toList().parallelStream().forEach(BrokerServer::close);
        for (int node : nodes) {
            restore(node, images.get(node));
        }
    }

    /** Copies the node's data directory, whether or not the node is running. */
    Path backUp(int node) throws IOException {
        Path copy = directory.resolve("copy-" + ++copies);
        copy(data(node), copy);
        return copy;
    }

    void restore(int node, Path backup) throws IOException {
        delete(data(node));
        copy(backup, data(node));
    }

    /** Like {@link #restore}, but keeps the current metadata, as if it had not changed since the backup. */
    void restoreRecords(int node, Path backup) throws IOException {
        delete(backup.resolve("quorum"));
        copy(data(node).resolve("quorum"), backup.resolve("quorum"));
        restore(node, backup);
    }

    private static void copy(Path from, Path to) throws IOException {
        LiveCopy.copy(from, to, name -> !name.equals(".lock"), StandardCopyOption.COPY_ATTRIBUTES);
    }

    static void delete(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private BrokerServer anyNode() {
        return running.values().iterator().next();
    }

    Admin admin() {
        return new TestClients(anyNode()).admin();
    }

    /** Creates a topic with one partition, and waits until all its replicas are in the ISR. */
    void create(String topic, List<Integer> replicas, Map<String, String> config) throws Exception {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)).configs(config)))
                    .all()
                    .get();
        }
        awaitInSync(topic);
    }

    /** Writes each record as a separate batch with {@code acks=all}, and returns the values. */
    List<String> write(String topic, String prefix, int count, int bytes) throws Exception {
        List<String> values = new ArrayList<>();
        try (KafkaProducer<String, String> producer = new TestClients(anyNode()).producer("linger.ms", "0")) {
            for (int number = 0; number < count; number++) {
                values.add(prefix + number);
                producer.send(new ProducerRecord<>(
                                topic, 0, prefix + number, String.format("%-" + bytes + "s", values.getLast())))
                        .get();
            }
        }
        return values;
    }

    void write(String topic, String key, String value) throws Exception {
        try (KafkaProducer<String, String> producer = new TestClients(anyNode()).producer("linger.ms", "0")) {
            producer.send(new ProducerRecord<>(topic, 0, key, value)).get();
        }
    }

    void assertValues(String topic, List<String> values) {
        List<ConsumerRecord<String, String>> records =
                new TestClients(anyNode()).read(new TopicPartition(topic, 0), 0, values.size());
        assertThat(records).extracting(record -> record.value().strip()).containsExactlyElementsOf(values);
    }

    TopicPartitionInfo partition(String topic) throws Exception {
        try (Admin admin = admin()) {
            return partition(admin, topic);
        }
    }

    private static TopicPartitionInfo partition(Admin admin, String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .partitions()
                .getFirst();
    }

    /** Returns the leader's id, or -1 if the partition has no leader. */
    static int leader(TopicPartitionInfo partition) {
        return partition.leader() == null ? -1 : partition.leader().id();
    }

    static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    void awaitInSync(String topic) throws Exception {
        awaitPartition(
                topic,
                partition -> partition.isr().size() == partition.replicas().size());
    }

    void awaitPartition(String topic, Predicate<TopicPartitionInfo> condition) throws Exception {
        try (Admin admin = admin()) {
            await(() -> {
                try {
                    return condition.test(partition(admin, topic));
                } catch (ExecutionException e) {
                    return false;
                }
            });
        }
    }

    /** Waits until the condition is met or the test's timeout interrupts the thread. */
    static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            LockSupport.parkNanos(20_000_000);
            if (Thread.interrupted()) {
                throw new InterruptedException("the condition was not met");
            }
        }
    }

    @Override
    public void close() {
        List.copyOf(running.values()).parallelStream().forEach(BrokerServer::close);
    }
}
