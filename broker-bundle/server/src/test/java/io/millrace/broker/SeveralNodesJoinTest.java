package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.broker.GroupMember;
import io.millrace.api.log.LogWriter;
import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Producer;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes that join a node that has been running alone. */
@Timeout(120)
class SeveralNodesJoinTest {

    @TempDir
    Path directory;

    private final List<BrokerServer> nodes = new ArrayList<>();

    private BrokerServer start(Map<String, String> extraSettings) {
        Map<String, String> values = new HashMap<>(Map.of("listen", "127.0.0.1:0"));
        values.putAll(extraSettings);
        BrokerServer node = BrokerServer.start(BrokerConfig.with(directory.resolve("node-" + nodes.size()), values));
        nodes.add(node);
        return node;
    }

    @AfterEach
    void stop() {
        nodes.forEach(BrokerServer::close);
    }

    /** A condition whose check may throw. */
    private interface Condition {
        boolean isMet() throws Exception;
    }

    private static void await(Condition condition) throws Exception {
        while (!condition.isMet()) {
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Test
    void anInProcessMemberJoinsItsGroupOnAnyCoordinator() throws Exception {
        BrokerServer first = start(Map.of());
        BrokerServer second = start(Map.of("cluster.join", first.advertised()));
        try (Admin admin = new TestClients(first).admin()) {
            for (BrokerServer node : List.of(first, second)) {
                String group = "readers of node " + node.nodeId();
                try (GroupMember member = node.join(group, "job", Map.of("orders", 1))) {
                    await(() -> members(admin, group) == 1);
                    assertThat(member).isNotNull();
                }
                await(() -> members(admin, group) == 0);
            }
        }
    }

    private static int members(Admin admin, String group) throws Exception {
        try {
            return admin.describeConsumerGroups(Set.of(group))
                    .describedGroups()
                    .get(group)
                    .get()
                    .members()
                    .size();
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(GroupIdNotFoundException.class);
            return 0;
        }
    }

    /** Retries, because the node that is asked may learn of a topic shortly after the node that created it. */
    private static TopicDescription describe(Admin admin, String topic) throws InterruptedException {
        while (true) {
            try {
                return admin.describeTopics(Set.of(topic)).allTopicNames().get().get(topic);
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(UnknownTopicOrPartitionException.class);
            }
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void everyNewTopicIsReplicatedAtOnce() throws Exception {
        BrokerServer first = start(Map.of());
        start(Map.of("cluster.join", first.advertised()));
        start(Map.of("cluster.join", first.advertised()));
        TestClients clients = new TestClients(first);
        try (Admin admin = clients.admin();
                KafkaProducer<String, String> producer = clients.producer()) {
            await(() -> admin.describeCluster().nodes().get().size() == 3);
            for (int topic = 0; topic < 40; topic++) {
                admin.createTopics(List.of(new NewTopic("new-" + topic, 3, (short) 3)))
                        .all()
                        .get();
                // min.insync.replicas is 2, so a follower must already have the partition.
                assertThat(producer.send(new ProducerRecord<>("new-" + topic, topic % 3, "key", "value"))
                                .get()
                                .offset())
                        .isZero();
            }
        }
    }

    @Test
    void topicsThatAreCreatedWhileOthersJoinHaveLeaders() throws Exception {
        BrokerServer first = start(Map.of());
        TestClients clients = new TestClients(first);
        try (Admin admin = clients.admin();
                KafkaProducer<String, String> producer = clients.producer()) {
            CompletableFuture<Void> joins =
                    CompletableFuture.runAsync(() -> start(Map.of("cluster.join", first.advertised())));
            List<String> created = new ArrayList<>();
            do {
                created.add("new-" + created.size());
                admin.createTopics(List.of(new NewTopic(created.getLast(), Optional.empty(), Optional.empty())))
                        .all()
                        .get();
            } while (!joins.isDone());
            joins.get();
            for (String topic : created) {
                assertThat(producer.send(new ProducerRecord<>(topic, "value"))
                                .get()
                                .offset())
                        .as(topic)
                        .isZero();
            }
        }
    }

    @Test
    void existingRecordsAreReplicatedToNodesThatJoin() throws Exception {
        BrokerServer first = start(Map.of());
        TestClients clients = new TestClients(first);
        try (KafkaProducer<String, String> producer = clients.producer()) {
            for (int i = 0; i < 100; i++) {
                producer.send(new ProducerRecord<>("orders", 0, "key", "value " + i));
            }
            producer.flush();
            start(Map.of("cluster.join", first.advertised()));
            start(Map.of("cluster.join", first.advertised()));
            try (Admin admin = clients.admin()) {
                await(() -> admin.describeCluster().nodes().get().size() == 3
                        && admin.describeTopics(Set.of("orders"))
                                        .allTopicNames()
                                        .get()
                                        .get("orders")
                                        .partitions()
                                        .getFirst()
                                        .isr()
                                        .size()
                                == 3);
                for (int i = 100; i < 200; i++) {
                    assertThat(producer.send(new ProducerRecord<>("orders", 0, "key", "value " + i))
                                    .get()
                                    .offset())
                            .isEqualTo(i);
                }
                assertThat(clients.read(new TopicPartition("orders", 0), 0, 200))
                        .hasSize(200);
                admin.createTopics(List.of(new NewTopic("payments", 6, (short) 3)))
                        .all()
                        .get();
                TopicDescription payments = describe(admin, "payments");
                assertThat(payments.partitions())
                        .extracting(partition -> partition.leader().id())
                        .contains(2, 3);
                assertThat(admin.describeCluster().nodes().get())
                        .extracting(Node::id)
                        .containsExactlyInAnyOrder(1, 2, 3);
            }
        }
    }

    @Test
    void anOldInProcessWriterFailsAfterALeaderMoveAndANewOneReachesTheLeader() throws Exception {
        BrokerServer first = start(Map.of());
        TestClients clients = new TestClients(first);
        TopicPartition orders = new TopicPartition("orders", 0);
        clients.createTopic("orders", 1, Map.of());
        Duration timeout = Duration.ofSeconds(20);
        try (LogWriter writer = first.localLogs().writer("copier", "copier").orElseThrow();
                Admin admin = clients.admin()) {
            Producer producer = writer.open(timeout).get();
            writer.append(List.of(LocalWriterTest.batch(orders, producer, 0, "kept")), timeout)
                    .get();
            Producer next = writer.end(producer, true).get();
            writer.append(List.of(LocalWriterTest.batch(orders, next, 0, "lost")), timeout)
                    .get();
            BrokerServer second = start(Map.of("cluster.join", first.advertised()));
            start(Map.of("cluster.join", first.advertised()));
            await(() -> admin.describeCluster().nodes().get().size() == 3);
            admin.alterPartitionReassignments(
                            Map.of(orders, Optional.of(new NewPartitionReassignment(List.of(second.nodeId())))))
                    .all()
                    .get();
            await(() -> {
                Node leader = admin.describeTopics(Set.of("orders"))
                        .allTopicNames()
                        .get()
                        .get("orders")
                        .partitions()
                        .getFirst()
                        .leader();
                return leader != null && leader.id() == second.nodeId();
            });

            assertThat(writer.append(List.of(LocalWriterTest.batch(orders, next, 1, "lost")), timeout)
                            .get())
                    .singleElement()
                    .extracting(Appended::error)
                    .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
            try (LogWriter newWriter =
                    first.localLogs().writer("copier", "copier").orElseThrow()) {
                Producer opened = newWriter.open(timeout).get();
                newWriter
                        .append(List.of(LocalWriterTest.batch(orders, opened, 0, "new")), timeout)
                        .get();
                newWriter.end(opened, true).get();
            }
            assertThat(clients.read(orders, 0, 2, "isolation.level", "read_committed"))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("kept", "new");
        }
    }
}
