package io.millrace.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.IdempotentWriter;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster changes its size and loses nodes under load. All nodes have the same seed list, and the operator only
 * starts, stops and decommissions them. Machines are numbered from 0; the cluster chooses their node ids.
 */
@Tag(Suite.FAULTS)
@Timeout(1_200)
@SeveralNodes
class ElasticClusterIT {

    private static final Duration LIMIT = Duration.ofSeconds(240);
    private static final String TOPIC = "ledger";
    private static final int PARTITIONS = 12;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final List<Integer> ports =
            Stream.generate(Millrace::freePort).limit(5).toList();
    private final ConcurrentSkipListMap<Integer, Millrace> running = new ConcurrentSkipListMap<>();
    private final long began = System.nanoTime();
    private IntFunction<String> racks = _ -> "";

    @AfterEach
    void stop() {
        running.values().parallelStream().forEach(Millrace::close);
    }

    @Test
    @Tag(Suite.E2E)
    void itGrowsHealsAndShrinksWithoutLosingOrFailingAWrite() throws Exception {
        growHealAndShrink(false);
    }

    @Test
    void itDoesSoTooWithARollingRestartInBetween() throws Exception {
        growHealAndShrink(true);
    }

    private void growHealAndShrink(boolean restarts) throws Exception {
        start(0, 1, 2);
        try (IdempotentWriter writer = startWriting()) {
            start(3, 4);
            awaitBalanced(5, writer);

            int lost = id(1);
            running.remove(1).kill();
            awaitBalanced(4, writer);

            if (restarts) {
                for (int machine : List.copyOf(running.keySet())) {
                    cluster(running.get(machine), "wait");
                    assertThat(running.remove(machine).terminate(LIMIT)).isIn(0, 143);
                    start(machine);
                }
                awaitBalanced(4, writer);
            }

            cluster(any(), "decommission", Integer.toString(lost));
            // The command follows the progress on the node that is leaving.
            int leaving = id(0);
            assertThat(cluster(running.get(0), "decommission", Integer.toString(leaving)))
                    .contains("node " + leaving + " is decommissioned");
            assertThat(running.remove(0).exitCode(LIMIT)).isZero();
            awaitBalanced(3, writer);
            assertThat(nodes()).hasSize(3).allMatch(node -> node.get("voter").asBoolean());
            assertLedger(writer, "");
        }
        Result refused =
                Millrace.command(LIMIT, "cluster", "decommission", Integer.toString(id(2)), "--url", any().url());
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output()).contains("has 3 replicas", "add or start a node first");
        try (Millrace returning = Millrace.fork(data(0), "start", "--join", addresses(3))) {
            assertThat(returning.exitCode(LIMIT)).isNotZero();
            assertThat(returning.output()).contains("this node was decommissioned");
        }
    }

    /** The first three nodes are in only two zones, so the replicas and the votes have to move to the third. */
    @Test
    void theLossOfAZoneLosesNothingAndStopsNothing() throws Exception {
        racks = List.of("a", "a", "b", "b", "c")::get;
        start(0, 1, 2);
        try (IdempotentWriter writer = startWriting()) {
            commitTransaction();
            start(3, 4);
            await("balance", () -> nodes().size() == 5 && isBalanced());
            try (Admin admin = Admin.create(ClientSettings.of(addresses(5)))) {
                Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                        .names()
                        .get();
                assertThat(topics).contains("__consumer_offsets", "__transaction_state");
                admin.describeTopics(topics)
                        .allTopicNames()
                        .get()
                        .forEach((name, topic) -> assertThat(topic.partitions())
                                .as(name)
                                .allSatisfy(partition -> assertThat(partition.replicas())
                                        .extracting(Node::rack)
                                        .containsExactlyInAnyOrder("a", "b", "c")));
            }
            assertThat(cluster(any(), "maintenance", Integer.toString(id(2)))).contains("is in maintenance");
            assertThat(cluster(any(), "nodes")).containsPattern(" b +maintenance +\\w+ +\\d+ +0 ");
            cluster(any(), "maintenance", Integer.toString(id(2)), "--end");
            assertThat(cluster(any(), "rebalance")).contains("balanced");

            running.remove(0).kill();
            running.remove(1).kill();

            awaitWrites(writer);
            commitTransaction();
            try (Admin admin = Admin.create(ClientSettings.of(addresses(5)))) {
                admin.createTopics(List.of(new NewTopic("during-the-outage", 1, (short) 3)))
                        .all()
                        .get();
            }
            await("the connector runtime", () -> any().answers("/connectors"));
            assertThat(cluster(any(), "nodes")).contains("healing waits: 2 of 5 nodes are offline");
            assertThat(cluster(any(), "moves")).startsWith("waiting");
            assertLedger(writer, "c");
        }
    }

    private void start(int... machines) {
        IntStream.of(machines)
                .mapToObj(machine -> Thread.ofPlatform()
                        .start(() -> running.put(
                                machine,
                                Millrace.startOn(
                                        ports.get(machine),
                                        data(machine),
                                        List.of(
                                                "--join",
                                                addresses(3),
                                                "--set",
                                                "broker.rack=" + racks.apply(machine),
                                                "--set",
                                                "balancer.delay.ms=3000",
                                                "--set",
                                                "balancer.heal.after.ms=20000")))))
                .toList()
                .forEach(thread -> {
                    try {
                        thread.join();
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                });
        assertThat(running.keySet()).containsAll(IntStream.of(machines).boxed().toList());
    }

    private Path data(int machine) {
        return directory.resolve("machine-" + machine);
    }

    private String addresses(int count) {
        return ports.stream().limit(count).map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    private Millrace any() {
        return running.lastEntry().getValue();
    }

    private String cluster(Millrace node, String... arguments) throws IOException, InterruptedException {
        Result result = Millrace.command(
                LIMIT,
                Stream.of(List.of("cluster"), List.of(arguments), List.of("--url", node.url()))
                        .flatMap(List::stream)
                        .toArray(String[]::new));
        System.out.println("millrace cluster " + String.join(" ", arguments) + "\n" + result.output());
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private List<JsonNode> nodes() throws IOException, InterruptedException {
        List<JsonNode> nodes = new ArrayList<>();
        any().get("/cluster/nodes").get("nodes").forEach(nodes::add);
        return nodes;
    }

    private int id(int machine) throws IOException, InterruptedException {
        return nodes().stream()
                .filter(node -> node.get("kafka").asText().endsWith(":" + ports.get(machine)))
                .findFirst()
                .orElseThrow()
                .get("id")
                .asInt();
    }

    private boolean isBalanced() throws IOException, InterruptedException {
        return nodes().stream().filter(node -> node.get("live").asBoolean()).count() == running.size()
                && any().get("/status").at("/partitions/lacking_replicas").asInt() == 0
                && any().get("/cluster/moves").get("state").asText().equals("BALANCED");
    }

    private void awaitBalanced(int live, IdempotentWriter writer) throws Exception {
        await(live + " balanced nodes", this::isBalanced);
        cluster(any(), "nodes");
        List<Integer> replicas = nodes().stream()
                .filter(node -> node.get("live").asBoolean())
                .map(node -> node.get("replicas").asInt())
                .sorted()
                .toList();
        assertThat(replicas).hasSize(live);
        assertThat(replicas.getLast() - replicas.getFirst()).as("%s", replicas).isLessThanOrEqualTo(1);
        awaitWrites(writer);
    }

    private void awaitWrites(IdempotentWriter writer) throws Exception {
        int goal = writer.acknowledgedCount() + 1_000;
        await("writes", () -> writer.acknowledgedCount() > goal);
    }

    private void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("waited for " + what + ": " + nodes() + any().get("/cluster/moves"));
            }
            Pause.betweenStatusRequests();
        }
        System.out.printf("%d s: %s%n", (System.nanoTime() - began) / 1_000_000_000, what);
    }

    private IdempotentWriter startWriting() throws Exception {
        await("three nodes in sync", () -> nodes().size() == 3 && isBalanced());
        try (Admin admin = Admin.create(ClientSettings.of(addresses(3)))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3)))
                    .all()
                    .get();
        }
        IdempotentWriter writer = new IdempotentWriter("writer", addresses(3), TOPIC, PARTITIONS, Map.of());
        awaitWrites(writer);
        return writer;
    }

    private void commitTransaction() {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                ClientSettings.of(addresses(5), Map.of("transactional.id", "audit")),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>("audit", "checked"));
            producer.commitTransaction();
        }
    }

    /** Checks that the topic has each record once, at its acknowledged offset, and commits the group's offsets. */
    private void assertLedger(IdempotentWriter writer, String rack) throws InterruptedException {
        writer.stop();
        assertThat(writer.failures()).isEmpty();
        assertThat(writer.acknowledgedCount()).isEqualTo(writer.sent());
        List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                .mapToObj(index -> new TopicPartition(TOPIC, index))
                .toList();
        Map<Integer, Long> offsets = new HashMap<>();
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                ClientSettings.of(addresses(5), Map.of("group.id", "auditor", "client.rack", rack)),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> {
                    int number = Integer.parseInt(
                            record.value().substring(writer.id().length() + 1));
                    assertThat(offsets.put(number, record.offset()))
                            .as("an earlier copy of %d", number)
                            .isNull();
                });
            }
            consumer.commitSync();
        }
        assertThat(offsets.equals(writer.acknowledged()))
                .as("%d records read, %d acknowledged", offsets.size(), writer.sent())
                .isTrue();
        System.out.println(offsets.size() + " records, each once at its acknowledged offset");
    }
}
