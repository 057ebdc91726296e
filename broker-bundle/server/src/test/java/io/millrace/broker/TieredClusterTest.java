package io.millrace.broker;

import static io.millrace.broker.RestartableNodes.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The cases of Apache Kafka's tiered storage tests that need several nodes, here on three secured ones. The others are
 * in {@link TieredStorageTest}. Each record has a segment of its own.
 */
@Timeout(90)
class TieredClusterTest {

    @TempDir
    static Path directory;

    private static RestartableNodes nodes;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        nodes = new RestartableNodes(directory, true);
        nodes.set("remote.storage.url", directory.resolve("store").toString());
        nodes.set("log.segment.delete.delay.ms", "0");
        nodes.set("log.local.retention.bytes", "0");
        nodes.set("log.retention.check.interval.ms", "200");
        nodes.startThree();
        admin = nodes.admin(1);
    }

    @AfterAll
    static void stop() {
        admin.close();
        nodes.close();
    }

    @ParameterizedTest
    @CsvSource({"expand, 1, 1 2 3, 3", "move, 1, 2, 2", "shrink, 1 2 3, 3 2, 3"})
    void aReassignmentKeepsTheHistory(String topic, String from, String to, int leader) throws Exception {
        TopicPartition partition = create(topic, ids(from));
        offload(partition, 0, 4);

        reassign(partition, ids(to));
        reassign(partition, List.of(leader));
        offload(partition, 4, 6);

        assertThat(nodes.read(1, topic)).isEqualTo(values(0, 6));
    }

    @Test
    void addedPartitionsAreTiered() throws Exception {
        create("added", List.of(1, 2));
        admin.createPartitions(Map.of("added", NewPartitions.increaseTo(2)))
                .all()
                .get();
        TopicPartition second = new TopicPartition("added", 1);

        offload(second, 0, 3);

        assertThat(read(second, "read_uncommitted")).isEqualTo(values(0, 3));
    }

    @Test
    void followersDeleteWhatTheLeaderHasUploadedAlsoWhenIdle() throws Exception {
        // By then the leader has nothing else to tell its followers.
        TopicPartition partition = create("idle", List.of(1, 2, 3), "segment.ms", "2500");

        write(partition, 0, 3);

        await(() -> admin.describeLogDirs(List.of(1, 2, 3)).allDescriptions().get().values().stream()
                .flatMap(directories -> directories.values().stream())
                .allMatch(dir -> dir.replicaInfos().containsKey(partition)
                        && dir.replicaInfos().get(partition).size() == 0));
        assertThat(nodes.read(1, "idle")).isEqualTo(values(0, 3));
    }

    @Test
    void deletedRecordsStayDeletedUnderTheNextLeader() throws Exception {
        TopicPartition partition = create("deleted", List.of(1, 2, 3));
        offload(partition, 0, 5);

        admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
        reassign(partition, List.of(2, 3));

        assertThat(nodes.read(1, "deleted")).isEqualTo(values(2, 5));
    }

    @Test
    void anOpenTransactionHoldsUploadsBackAndAnAbortedOneStaysHidden() throws Exception {
        TopicPartition partition = create("transactions", List.of(1, 2));
        try (var producer = producer(Map.of("transactional.id", "tiered"))) {
            producer.initTransactions();
            producer.beginTransaction();
            for (String value : values(0, 3)) {
                producer.send(new ProducerRecord<>(partition.topic(), value)).get();
            }
            assertThat(offset(partition, OffsetSpec.latestTiered())).isEqualTo(-1);
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(partition.topic(), "kept")).get();
            producer.commitTransaction();
        }
        await(() -> offset(partition, OffsetSpec.earliestLocal()) == 5);

        reassign(partition, List.of(3));

        assertThat(read(partition, "read_committed")).containsExactly("kept");
        assertThat(read(partition, "read_uncommitted")).hasSize(4);
    }

    @Test
    void aLeaderWithoutItsEpochCheckpointKeepsTheHistory() throws Exception {
        TopicPartition partition = create("checkpoint", List.of(2));
        offload(partition, 0, 4);

        nodes.stop(2);
        Files.writeString(nodes.data(2).resolve("logs/checkpoint-0/leader-epoch-checkpoint"), "0\n1\nx y\n");
        nodes.start(2, 0);
        offload(partition, 4, 6);

        assertThat(nodes.read(1, "checkpoint")).isEqualTo(values(0, 6));
    }

    @Test
    void theOnlyReplicaContinuesAfterTheRemoteRecordsIfItsLogIsLost() throws Exception {
        TopicPartition partition = create("lost", List.of(3), "unclean.leader.election.enable", "true");
        offload(partition, 0, 4);

        nodes.stop(3);
        Files.move(nodes.data(3).resolve("logs/lost-0"), directory.resolve("lost"));
        nodes.start(3, 0);
        offload(partition, 3, 6);
        reassign(partition, List.of(1));

        assertThat(nodes.read(1, "lost")).isEqualTo(values(0, 6));
    }

    private static List<Integer> ids(String text) {
        return Stream.of(text.split(" ", -1)).map(Integer::valueOf).toList();
    }

    private static List<String> values(int from, int to) {
        return IntStream.range(from, to).mapToObj(index -> "v" + index).toList();
    }

    private static TopicPartition create(String topic, List<Integer> replicas, String... setting) throws Exception {
        Map<String, String> config =
                new HashMap<>(Map.of("remote.storage.enable", "true", "internal.segment.bytes", "100"));
        if (setting.length > 0) {
            config.put(setting[0], setting[1]);
        }
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)).configs(config)))
                .all()
                .get();
        return new TopicPartition(topic, 0);
    }

    private static Map<String, Object> client(Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(nodes.node(1).clientSettings("Platform:test"));
        settings.putAll(more);
        return settings;
    }

    private static KafkaProducer<String, String> producer(Map<String, String> settings) {
        return new KafkaProducer<>(client(settings), new StringSerializer(), new StringSerializer());
    }

    private static void write(TopicPartition partition, int from, int to) throws Exception {
        try (var producer = producer(Map.of())) {
            for (String value : values(from, to)) {
                producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, value))
                        .get();
            }
        }
    }

    /** Writes these offsets, and waits until only the last is local. */
    private static void offload(TopicPartition partition, int from, int to) throws Exception {
        write(partition, from, to);
        await(() -> offset(partition, OffsetSpec.earliestLocal()) == to - 1);
    }

    private static List<String> read(TopicPartition partition, String isolation) {
        Map<String, Object> settings = client(Map.of("isolation.level", isolation, "fetch.max.wait.ms", "50"));
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }

    private static long offset(TopicPartition partition, OffsetSpec spec) throws Exception {
        return admin.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static void reassign(TopicPartition partition, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        await(() -> {
            TopicPartitionInfo info = admin.describeTopics(List.of(partition.topic()))
                    .allTopicNames()
                    .get()
                    .get(partition.topic())
                    .partitions()
                    .getFirst();
            return info.replicas().stream().map(Node::id).toList().equals(replicas)
                    && info.isr().size() == replicas.size();
        });
    }
}
