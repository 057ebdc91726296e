package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.objects.ObjectStore;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.S3Server;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures tiered storage on MinIO, in alternating rounds: what uploads cost a producer, a replay beside a plain
 * download, and the time for a new replica with a history and with ten times as much.
 */
@Timeout(3_600)
class TieredStorageBenchmark {

    private static final int ROUNDS = Integer.getInteger("millrace.throughput.rounds", 3);
    /** The size of a producer's run, of the replay and of the short history. */
    private static final long BYTES = Long.getLong("millrace.tiers.megabytes", 1_000) * 1_000_000;

    private static final long SEGMENT_BYTES = Math.max(1 << 20, BYTES / 16);
    private static final int RECORD_BYTES = 1_000;
    private static final int BULK_RECORD_BYTES = 250_000;
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final String PREFIX = "tiers";
    private static final String TIERED = "tiered";
    private static final String LOCAL = "local";

    @TempDir
    private Path directory;

    private S3Server s3;
    private Millrace node;
    private Admin admin;
    private int topics;

    @BeforeEach
    void startNode() throws Exception {
        s3 = S3Server.minio(directory);
        node = start("first", List.of());
        admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()));
    }

    @AfterEach
    void stopNode() throws Exception {
        for (AutoCloseable part : Arrays.asList(admin, node, s3)) {
            if (part != null) {
                part.close();
            }
        }
    }

    private Millrace start(String name, List<String> more) {
        List<String> options = new ArrayList<>(S3Server.nodeOptions(s3.port(), PREFIX));
        options.addAll(List.of("--set", "log.retention.check.interval.ms=1000", "--set", "balancer.enable=false"));
        options.addAll(more);
        return Millrace.startOn(Millrace.freePort(), directory.resolve(name), options);
    }

    /**
     * A tiered run lasts until its closed segments are uploaded. A real store has its own processors, so one figure
     * subtracts the time that MinIO took from these. Round -1 is the warm-up.
     */
    @Test
    void uploads() throws Exception {
        ComparedFigures figures = new ComparedFigures(TIERED, LOCAL);
        for (int round = -1; round < ROUNDS; round++) {
            for (String kind : inTurn(round, TIERED, LOCAL)) {
                String topic = createTopic(kind.equals(TIERED) ? Map.of("remote.storage.enable", "true") : Map.of());
                assertThat(new ProcessBuilder("sync").start().waitFor()).isZero();
                ProcessHandle broker = ProcessHandle.of(node.pid()).orElseThrow();
                double nodeCpu = -cpuSeconds(broker);
                double storeCpu = -cpuSeconds(s3.process());
                long start = System.nanoTime();
                produce(topic, BYTES, RECORD_BYTES);
                if (kind.equals(TIERED)) {
                    awaitUploads(topic);
                }
                double seconds = secondsSince(start);
                nodeCpu += cpuSeconds(broker);
                storeCpu += cpuSeconds(s3.process());
                if (round >= 0) {
                    figures.add("produce, MB/s", kind, BYTES / 1e6 / seconds);
                    figures.add(
                            "produce without the store's CPU time, MB/s",
                            kind,
                            BYTES / 1e6 / (seconds - storeCpu / CORES));
                    figures.add("node CPU, s/GB", kind, nodeCpu * 1e9 / BYTES);
                    System.out.printf("store CPU, s/GB: %s: %.2f%n", kind, storeCpu * 1e9 / BYTES);
                }
                admin.deleteTopics(List.of(topic)).all().get();
            }
        }
        figures.print();
    }

    @Test
    void replay() throws Exception {
        ComparedFigures figures = new ComparedFigures("replay", "download");
        String topic = createHistory(BYTES, RECORD_BYTES);
        long remoteEnd = localStart(topic);
        try (ObjectStore store = s3.open(PREFIX)) {
            String topicId = describe(topic).topicId().toString();
            List<ObjectStore.Entry> segments = store.list("").stream()
                    .filter(object ->
                            object.key().contains(topicId) && object.key().endsWith(".log"))
                    .toList();
            long bytes = segments.stream().mapToLong(ObjectStore.Entry::size).sum();
            assertThat(bytes).isGreaterThan(remoteEnd * RECORD_BYTES);
            for (int round = -1; round < ROUNDS; round++) {
                for (String kind : inTurn(round, "replay", "download")) {
                    double seconds = kind.equals("replay") ? consume(topic, remoteEnd) : download(store, segments);
                    if (round >= 0) {
                        figures.add("read, MB/s", kind, bytes / 1e6 / seconds);
                    }
                }
            }
            System.out.printf(
                    "RESULT cache after replays of %,d MB: %,.0f MB%n",
                    bytes / 1_000_000, node.meter("millrace_remote_cache_bytes") / 1e6);
        }
        figures.print();
    }

    @Test
    void newReplica() throws Exception {
        String longer = 10 * BYTES / 1_000_000 + " MB";
        String shorter = BYTES / 1_000_000 + " MB";
        ComparedFigures figures = new ComparedFigures(longer, shorter);
        Map<String, String> histories = Map.of(
                longer, createHistory(10 * BYTES, BULK_RECORD_BYTES), shorter, createHistory(BYTES, BULK_RECORD_BYTES));
        int leader = admin.describeCluster().nodes().get().iterator().next().id();
        try (Millrace _ = start("second", List.of("--join", node.bootstrap()))) {
            await("the second node", () -> admin.describeCluster().nodes().get().size() == 2);
            int follower = admin.describeCluster().nodes().get().stream()
                    .map(Node::id)
                    .filter(id -> id != leader)
                    .findFirst()
                    .orElseThrow();
            for (int round = -1; round < ROUNDS; round++) {
                for (String history : inTurn(round, longer, shorter)) {
                    String topic = histories.get(history);
                    reassign(topic, List.of(leader));
                    long start = System.nanoTime();
                    reassign(topic, List.of(leader, follower));
                    if (round >= 0) {
                        figures.add("new replica, s", history, secondsSince(start));
                    }
                }
            }
        }
        figures.print();
    }

    /** Leaves only the active segment local, and about equally full for every history. */
    private String createHistory(long bytes, int recordBytes) throws Exception {
        String topic =
                createTopic(Map.of("remote.storage.enable", "true", "local.retention.ms", "1", "retention.ms", "-1"));
        produce(topic, bytes, recordBytes);
        awaitUploads(topic);
        await("local retention", () -> tier(topic).path("local_bytes").asLong() <= SEGMENT_BYTES);
        long missing = SEGMENT_BYTES / 2 - tier(topic).path("local_bytes").asLong();
        produce(topic, Math.floorMod(missing, SEGMENT_BYTES), recordBytes);
        awaitUploads(topic);
        await("local retention", () -> tier(topic).path("local_bytes").asLong() <= SEGMENT_BYTES);
        return topic;
    }

    private String createTopic(Map<String, String> settings) throws Exception {
        String name = "topic-" + topics++;
        Map<String, String> config = new HashMap<>(settings);
        config.put("segment.bytes", Long.toString(SEGMENT_BYTES));
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(config)))
                .all()
                .get();
        return name;
    }

    private void produce(String topic, long bytes, int recordBytes) {
        byte[] value = new byte[recordBytes];
        new Random(1).nextBytes(value);
        AtomicReference<Exception> failure = new AtomicReference<>();
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.bootstrap(), "batch.size", 65_536, "linger.ms", 10),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (long sent = 0; sent < bytes; sent += recordBytes) {
                var _ = producer.send(
                        new ProducerRecord<>(topic, value), (_, error) -> failure.compareAndSet(null, error));
            }
        }
        assertThat(failure.get()).isNull();
    }

    private double consume(String topic, long records) {
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", node.bootstrap(), "receive.buffer.bytes", 2 << 20),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long start = System.nanoTime();
            for (long read = 0; read < records; ) {
                int count = consumer.poll(TIMEOUT).count();
                assertThat(count).isPositive();
                read += count;
                assertThat(consumer.position(partition)).isEqualTo(read);
            }
            return secondsSince(start);
        }
    }

    private static double download(ObjectStore store, List<ObjectStore.Entry> objects) throws IOException {
        byte[] buffer = new byte[1 << 18];
        long start = System.nanoTime();
        for (ObjectStore.Entry object : objects) {
            long total = 0;
            try (InputStream in = store.read(object.key(), 0, object.size())) {
                for (int read; (read = in.read(buffer)) >= 0; ) {
                    total += read;
                }
            }
            assertThat(total).isEqualTo(object.size());
        }
        return secondsSince(start);
    }

    private void reassign(String topic, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(new TopicPartition(topic, 0), Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        await(
                "replicas " + replicas,
                () -> describe(topic).partitions().getFirst().isr().size() == replicas.size());
    }

    private TopicDescription describe(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
    }

    private long localStart(String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private void awaitUploads(String topic) {
        await("uploads", () -> tier(topic).path("pending_bytes").asLong(-1) == 0);
    }

    private JsonNode tier(String topic) throws Exception {
        return node.get("/status/tiers")
                .path("partitions")
                .valueStream()
                .filter(partition -> partition.path("topic").asText().equals(topic))
                .findFirst()
                .orElseThrow();
    }

    private void await(String what, Callable<Boolean> condition) {
        node.await(what, TIMEOUT, () -> {
            try {
                return condition.call();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        });
    }

    private static List<String> inTurn(int round, String first, String second) {
        return round % 2 == 0 ? List.of(first, second) : List.of(second, first);
    }

    private static double cpuSeconds(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
