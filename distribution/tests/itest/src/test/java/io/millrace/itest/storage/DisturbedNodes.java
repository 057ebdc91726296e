package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.TopicPartitionReplica;

/** Millrace nodes that are stopped, killed, frozen, moved and restored while a {@link DifferentialRun} writes. */
final class DisturbedNodes implements DifferentialRun.Brokers, AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);

    private final Path directory;
    private final Random random;
    private final List<Integer> ports;
    private final List<String> settings;
    private final List<String> moreOptions;
    private final boolean hasTwoLogDirectories;
    private final Millrace[] nodes;
    private final List<DifferentialRun.Action> faults;
    /** The node that is down; -1 if there is none. */
    private int stopped = -1;

    DisturbedNodes(Path directory, int count, long seed) {
        this(directory, count, seed, List.of(), count == 1);
    }

    /** @param moreOptions of {@code millrace start} */
    DisturbedNodes(Path directory, int count, long seed, List<String> moreOptions, boolean hasTwoLogDirectories) {
        this.moreOptions = moreOptions;
        this.hasTwoLogDirectories = hasTwoLogDirectories;
        this.directory = directory;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.ports = Stream.generate(Millrace::freePort).limit(count).toList();
        this.nodes = new Millrace[count];
        this.settings = List.of(
                "sql.listen=",
                "balancer.enable=false",
                "offsets.topic.num.partitions=2",
                "transaction.state.log.num.partitions=2",
                "log.retention.check.interval.ms=500",
                "log.cleaner.backoff.ms=200",
                "log.cleaner.io.buffer.size=" + RecordGenerator.oneOf(random, List.of(8_192, 524_288)),
                // With the low load factor the offset map is full after 40 keys, so that passes end inside batches.
                "log.cleaner.dedupe.buffer.size=1048576",
                "log.cleaner.io.buffer.load.factor=" + RecordGenerator.oneOf(random, List.of("0.9", "0.001")));
        this.faults = new ArrayList<>(List.<DifferentialRun.Action>of(
                this::stopOne, this::killOne, this::freezeOne, count > 1 ? this::moveReplicas : this::moveLogs));
        Collections.shuffle(faults, random);
        // The first backup is the base of an incremental one.
        faults.add(random.nextInt(faults.size() + 1), this::backUp);
    }

    void start() throws Exception {
        try (ExecutorService starters = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<?> started : IntStream.range(0, nodes.length)
                    .mapToObj(node -> starters.submit(() -> start(node)))
                    .toList()) {
                started.get();
            }
        }
        awaitInSync();
    }

    private void start(int node) {
        List<String> options = options();
        options.addAll(moreOptions);
        if (nodes.length > 1) {
            options.addAll(List.of("--join", bootstrap()));
        }
        if (hasTwoLogDirectories) {
            options.addAll(List.of("--set", "log.dirs=" + logDirectory(node, 0) + "," + logDirectory(node, 1)));
        }
        nodes[node] = Millrace.startOn(ports.get(node), data(node), options);
    }

    private List<String> options() {
        return new ArrayList<>(settings.stream()
                .flatMap(setting -> Stream.of("--set", setting))
                .toList());
    }

    Path data(int node) {
        return directory.resolve("node-" + node);
    }

    private Path logDirectory(int node, int number) {
        return directory.resolve("logs-" + node + "-" + number);
    }

    Millrace running() {
        return nodes[(stopped + 1) % nodes.length];
    }

    List<Integer> ports() {
        return ports;
    }

    @Override
    public String bootstrap() {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    @Override
    public Path directory() {
        return directory;
    }

    @Override
    public void whileStopped(DifferentialRun.Action action) throws Exception {
        awaitInSync();
        for (Millrace node : nodes) {
            node.signal("TERM");
        }
        for (Millrace node : nodes) {
            node.exitCode(TIMEOUT);
        }
        action.run();
        start();
    }

    @Override
    public void disturb(int phase) throws Exception {
        recover();
        faults.get(phase).run();
    }

    /** A node of a cluster stays down until the next phase, so that compaction overtakes it. */
    private void stopOne() throws Exception {
        stopped = random.nextInt(nodes.length);
        nodes[stopped].terminate(TIMEOUT);
        if (nodes.length == 1) {
            recover();
        }
    }

    void killOne() throws Exception {
        stopped = random.nextInt(nodes.length);
        nodes[stopped].kill();
        recover();
    }

    private void freezeOne() throws Exception {
        int frozen = random.nextInt(nodes.length);
        nodes[frozen].signal("STOP");
        try {
            if (nodes.length == 1) {
                Pause.betweenStatusRequests();
            } else {
                Millrace other = nodes[(frozen + 1) % nodes.length];
                other.await(
                        "the frozen node to be fenced",
                        TIMEOUT,
                        () -> other.meter("kafka_controller_kafkacontroller_fencedbrokercount") > 0);
            }
        } finally {
            nodes[frozen].signal("CONT");
        }
    }

    /** One node loses its replicas and copies them again. */
    void moveReplicas() throws Exception {
        try (Admin admin = WorkloadClients.admin(bootstrap())) {
            List<Integer> ids = ids(admin);
            Collections.shuffle(ids, random);
            reassign(admin, ids.subList(1, ids.size()));
            reassign(admin, ids);
        }
    }

    /** The first node moves its logs to the other directory. */
    void moveLogs() throws Exception {
        try (Admin admin = WorkloadClients.admin(bootstrap())) {
            int id = id(admin, 0);
            Map<TopicPartitionReplica, String> targets = new HashMap<>();
            for (TopicPartition partition : partitions(admin)) {
                int target = Files.exists(logDirectory(0, 0).resolve(partition.toString())) ? 1 : 0;
                targets.put(
                        new TopicPartitionReplica(partition.topic(), 0, id),
                        logDirectory(0, target).toString());
            }
            admin.alterReplicaLogDirs(targets).all().get();
            TopicCheck.eventually(() -> assertThat(
                            admin.describeReplicaLogDirs(targets.keySet()).all().get())
                    .allSatisfy((replica, info) ->
                            assertThat(info.getCurrentReplicaLogDir()).isEqualTo(targets.get(replica))));
        }
    }

    private void reassign(Admin admin, List<Integer> replicas) throws Exception {
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
        partitions(admin)
                .forEach(partition -> targets.put(partition, Optional.of(new NewPartitionReassignment(replicas))));
        // A busy machine may leave the quorum without a leader for a moment.
        TopicCheck.eventually(() ->
                assertThat(admin.alterPartitionReassignments(targets).all()).succeedsWithin(TIMEOUT));
        TopicCheck.eventually(() -> assertThat(states(admin)).allSatisfy(state -> {
            assertThat(state.replicas().stream().map(Node::id)).containsExactlyElementsOf(replicas);
            assertThat(state.isr()).hasSameSizeAs(replicas);
        }));
    }

    private void recover() throws Exception {
        if (stopped >= 0) {
            start(stopped);
            stopped = -1;
        }
        awaitInSync();
    }

    private void awaitInSync() throws Exception {
        try (Admin admin = WorkloadClients.admin(bootstrap())) {
            TopicCheck.eventually(() -> assertThat(ids(admin)).hasSize(nodes.length));
            TopicCheck.eventually(() -> assertThat(states(admin))
                    .allSatisfy(state -> assertThat(state.isr()).hasSize(nodes.length)));
        }
    }

    int id(Admin admin, int node) throws Exception {
        return admin.describeCluster().nodes().get().stream()
                .filter(described -> described.port() == ports.get(node))
                .findFirst()
                .orElseThrow()
                .id();
    }

    private static List<Integer> ids(Admin admin) throws Exception {
        return new ArrayList<>(admin.describeCluster().nodes().get().stream()
                .map(Node::id)
                .sorted()
                .toList());
    }

    private static List<TopicPartition> partitions(Admin admin) throws Exception {
        return admin.listTopics().names().get().stream()
                .filter(name -> name.startsWith("seed-"))
                .map(name -> new TopicPartition(name, 0))
                .toList();
    }

    private static List<TopicPartitionInfo> states(Admin admin) throws Exception {
        return admin
                .describeTopics(
                        partitions(admin).stream().map(TopicPartition::topic).toList())
                .allTopicNames()
                .get()
                .values()
                .stream()
                .map(topic -> topic.partitions().getFirst())
                .toList();
    }

    @Override
    public void withEachLeader(DifferentialRun.Action check) throws Exception {
        recover();
        try (Admin admin = WorkloadClients.admin(bootstrap())) {
            List<Integer> ids = ids(admin);
            for (int round = 0; round < nodes.length && nodes.length > 1; round++) {
                Collections.rotate(ids, 1);
                electFirst(admin, ids);
                check.run();
            }
        }
    }

    /** Each node in turn takes over all partitions. */
    void changeLeaders() throws Exception {
        withEachLeader(() -> {});
    }

    private void electFirst(Admin admin, List<Integer> ids) throws Exception {
        reassign(admin, ids);
        TopicCheck.eventually(() -> {
            admin.electLeaders(ElectionType.PREFERRED, Set.copyOf(partitions(admin)))
                    .partitions()
                    .get();
            return assertThat(states(admin))
                    .allMatch(state -> state.leader() != null && state.leader().id() == ids.getFirst());
        });
    }

    private void backUp() throws Exception {
        succeed("backup", directory.resolve("backup").toString(), "--data", data(0).toString());
    }

    /** The backup of a cluster is restored as a single node. */
    @Override
    public void restore() throws Exception {
        backUp();
        close();
        Path restored = directory.resolve("restored");
        succeed("restore", directory.resolve("backup").toString(), "--data", restored.toString());
        nodes[0] = Millrace.startOn(ports.getFirst(), restored, options());
    }

    private static void succeed(String... command) throws Exception {
        Result result = Millrace.command(TIMEOUT, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    @Override
    public void close() throws InterruptedException {
        for (Millrace node : nodes) {
            if (node != null) {
                node.kill();
            }
        }
    }
}
