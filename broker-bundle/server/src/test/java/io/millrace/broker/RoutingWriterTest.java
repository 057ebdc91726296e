package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.log.LogWriter;
import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Batch;
import io.millrace.api.log.LogWriter.Committer;
import io.millrace.api.log.LogWriter.Position;
import io.millrace.api.log.LogWriter.Producer;
import io.millrace.api.log.RefusedWriteException;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an in-process writer on the first of three nodes. */
@Timeout(180)
@Tag(Suite.SEEDED)
class RoutingWriterTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Map<String, String> UNSECURED = Map.of("listen", "127.0.0.1:0");
    private static final int PARTITIONS = 6;
    private static final int TRANSACTIONS = 60;
    private static final int BATCHES = 3;

    @TempDir
    private Path directory;

    private final List<BrokerServer> nodes = new ArrayList<>();

    private BrokerServer start(Map<String, String> settings) {
        Map<String, String> values = new HashMap<>(settings);
        if (!nodes.isEmpty()) {
            values.put("cluster.join", nodes.getFirst().advertised());
        }
        nodes.add(BrokerServer.start(BrokerConfig.with(directory.resolve("node-" + nodes.size()), values)));
        return nodes.getLast();
    }

    @AfterEach
    void stop() {
        nodes.forEach(BrokerServer::close);
    }

    /** Retries retriable errors, as a producer does. */
    private static <T> T withRetries(Supplier<CompletableFuture<T>> request) throws Exception {
        while (true) {
            try {
                return request.get().get();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RefusedWriteException cause
                        && Errors.forCode(cause.errorCode()).exception() instanceof RetriableException)) {
                    throw e;
                }
                LockSupport.parkNanos(20_000_000);
            }
        }
    }

    private static void awaitNodes(Admin admin, int count) throws Exception {
        while (admin.describeCluster().nodes().get().size() < count) {
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Test
    void aDenyAclForAJobAlsoAppliesOnARemoteLeader() throws Exception {
        Map<String, String> secured =
                new HashMap<>(new TestCertificateAuthority(directory.resolve("tls")).sign("node", "Millrace node"));
        secured.put("listeners", "SASL_SSL://127.0.0.1:0");
        BrokerServer first = start(secured);
        BrokerServer second = start(secured);
        try (Admin admin = Admin.create(new HashMap<>(first.clientSettings("Platform:test")));
                LogWriter writer = first.localLogs()
                        .writer("Job:copier", "copier", "copier")
                        .orElseThrow()) {
            awaitNodes(admin, 2);
            admin.createTopics(Stream.of("salaries", "orders")
                            .map(topic -> new NewTopic(topic, Map.of(0, List.of(second.nodeId()))))
                            .toList())
                    .all()
                    .get();
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "salaries", PatternType.LITERAL),
                            new AccessControlEntry("Job:copier", "*", AclOperation.WRITE, AclPermissionType.DENY))))
                    .all()
                    .get();
            Producer producer = withRetries(() -> writer.open(TIMEOUT));
            assertThat(writer.append(
                                    List.of(
                                            LocalWriterTest.batch(new TopicPartition("salaries", 0), producer, 0, "a"),
                                            LocalWriterTest.batch(new TopicPartition("orders", 0), producer, 0, "a")),
                                    TIMEOUT)
                            .get())
                    .extracting(Appended::error)
                    .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED.code(), (short) 0);
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void recordsAreWrittenOnceAndInOrderWhileLeadersMoveAndANodeStops() throws Exception {
        BrokerServer first = start(UNSECURED);
        start(UNSECURED);
        BrokerServer third = start(UNSECURED);
        TestClients clients = new TestClients(first);
        long seed = Seed.get();
        Random random = new Random(seed);
        AtomicBoolean done = new AtomicBoolean();
        try (Admin admin = clients.admin()) {
            awaitNodes(admin, 3);
            admin.createTopics(List.of(
                            new NewTopic("orders", PARTITIONS, (short) 3).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            CompletableFuture<Void> moves =
                    CompletableFuture.runAsync(() -> moveLeaders(admin, done, new Random(seed)));
            Map<TopicPartition, List<String>> committed = new HashMap<>();
            IntStream.range(0, PARTITIONS)
                    .forEach(partition -> committed.put(new TopicPartition("orders", partition), new ArrayList<>()));
            try (LogWriter writer = first.localLogs().writer("copier", "copier").orElseThrow()) {
                Producer producer = withRetries(() -> writer.open(TIMEOUT));
                for (int transaction = 0; transaction < TRANSACTIONS; transaction++) {
                    if (transaction == TRANSACTIONS / 2) {
                        third.close();
                    }
                    Map<TopicPartition, List<String>> written = new HashMap<>();
                    List<CompletableFuture<List<Appended>>> results = new ArrayList<>();
                    for (int number = 0; number < BATCHES; number++) {
                        List<Batch> batches = new ArrayList<>();
                        for (TopicPartition partition : committed.keySet()) {
                            if (number == 0 || partition.partition() == 0 || random.nextBoolean()) {
                                List<String> before = written.computeIfAbsent(partition, _ -> new ArrayList<>());
                                String value = transaction + "." + number;
                                batches.add(LocalWriterTest.batch(partition, producer, before.size(), value));
                                before.add(value);
                            }
                        }
                        results.add(writer.append(batches, TIMEOUT));
                    }
                    for (CompletableFuture<List<Appended>> result : results) {
                        assertThat(result.get())
                                .as("seed %d, transaction %d", seed, transaction)
                                .extracting(Appended::error)
                                .containsOnly((short) 0);
                    }
                    Producer current = producer;
                    long position = transaction;
                    withRetries(() -> writer.commit(
                            current,
                            new Committer("copiers", "", -1, Optional.empty()),
                            List.of(new Position("orders", 0, position, -1, ""))));
                    boolean commits = transaction % 5 > 0;
                    producer = withRetries(() -> writer.end(current, commits));
                    if (commits) {
                        written.forEach(
                                (partition, values) -> committed.get(partition).addAll(values));
                    }
                }
            }
            done.set(true);
            moves.get();
            for (Map.Entry<TopicPartition, List<String>> partition : committed.entrySet()) {
                assertThat(clients.read(
                                partition.getKey(),
                                0,
                                partition.getValue().size(),
                                "isolation.level",
                                "read_committed"))
                        .as("seed %d", seed)
                        .extracting(ConsumerRecord::value)
                        .containsExactlyElementsOf(partition.getValue());
            }
            assertThat(admin.listConsumerGroupOffsets("copiers")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(new TopicPartition("orders", 0))
                            .offset())
                    .isEqualTo(TRANSACTIONS - 1);
        }
    }

    /** Keeps moving partition leaders between the nodes, including those of the coordinators' partitions. */
    private static void moveLeaders(Admin admin, AtomicBoolean done, Random random) {
        List<String> topics = List.of("orders", "__transaction_state", "__consumer_offsets");
        while (!done.get()) {
            TopicPartition moved = new TopicPartition(topics.get(random.nextInt(topics.size())), random.nextInt(4));
            List<Integer> replicas = new ArrayList<>(List.of(1, 2, 3));
            Collections.shuffle(replicas, random);
            try {
                admin.alterPartitionReassignments(Map.of(moved, Optional.of(new NewPartitionReassignment(replicas))))
                        .all()
                        .get();
                admin.electLeaders(ElectionType.PREFERRED, Set.of(moved))
                        .partitions()
                        .get();
            } catch (ExecutionException | InterruptedException e) {
                // This move failed; try the next one.
            }
            LockSupport.parkNanos(20_000_000);
        }
    }
}
