package io.millrace.itest.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.itest.programs.Measured;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A job that counts records by key, with its input and the counts to expect. */
public final class CountingJob {

    public static final String NAME = "counting";
    public static final String CHANGELOG = NAME + "-counts-changelog";
    public static final Duration LIMIT = Duration.ofMinutes(20);

    private static final String RESULTS = Measured.RESULTS + "count";
    private static final int FIRST_KEY = 1_000_000_000;

    private final int[] expected;
    private int next;

    public CountingJob(int keys) {
        expected = new int[keys];
    }

    /** Creates the topics and installs the plugin. */
    public static void install(Millrace node, Path directory, int partitions) throws Exception {
        try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap()))) {
            admin.createTopics(List.of(
                            new NewTopic(Measured.EVENTS, partitions, (short) 1), new NewTopic(RESULTS, 1, (short) 1)))
                    .all()
                    .get();
        }
        node.sendFile(
                "POST",
                "/plugins?filename=measured-1.0.0.jar",
                PluginFile.of(Measured.class).writeTo(directory.resolve("measured-1.0.0.jar")));
    }

    public static void create(Millrace node, String engine) throws IOException, InterruptedException {
        node.send(
                "POST",
                "/jobs",
                "{\"name\": \"%s\", \"job\": \"Measured\", \"config\": {\"%s\": \"count\", \"engine\": \"%s\"}}"
                        .formatted(NAME, Measured.PROGRAM, engine));
    }

    /** Returns the job's status, or a missing node while the node does not respond. */
    public static JsonNode status(Millrace node) {
        try {
            return node.get("/jobs/" + NAME);
        } catch (IOException | InterruptedException e) {
            return MissingNode.getInstance();
        }
    }

    /** Waits until the job has processed that many records. Moving its state to disk restarts the count. */
    public static void awaitRecords(Millrace node, long records) {
        node.await(
                records + " records", LIMIT, () -> status(node).path("records").asLong() >= records);
    }

    public static void awaitStateEntries(Millrace node, long entries) {
        node.await(
                entries + " state entries",
                LIMIT,
                () -> status(node).path("state_entries").asLong() >= entries);
    }

    /** Produces records. Every key occurs once before any occurs again, in an order that is far from sorted. */
    public void produce(Millrace node, int records) {
        AtomicReference<Exception> failure = new AtomicReference<>();
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                ClientSettings.of(node.bootstrap(), Map.of("batch.size", "262144", "linger.ms", "20")),
                new StringSerializer(),
                new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                int key = (int) (next++ * 15_485_863L % expected.length);
                expected[key]++;
                producer.send(
                        new ProducerRecord<>(Measured.EVENTS, Integer.toString(FIRST_KEY + key), "x"),
                        (_, error) -> failure.compareAndSet(null, error));
            }
        }
        assertThat(failure.get()).isNull();
    }

    /** Waits for the final counts. Each key's counts must increase, or state was lost or a record was counted twice. */
    public void assertExact(Millrace node) {
        int[] seen = new int[expected.length];
        long[] missing = {Arrays.stream(expected).asLongStream().sum()};
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                ClientSettings.of(node.bootstrap(), Map.of("isolation.level", "read_committed")),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(RESULTS, 0)));
            consumer.seekToBeginning(consumer.assignment());
            node.await("the final counts", LIMIT, () -> {
                for (var records = consumer.poll(Duration.ofMillis(100));
                        !records.isEmpty();
                        records = consumer.poll(Duration.ofMillis(100))) {
                    for (ConsumerRecord<String, String> record : records) {
                        int key = Integer.parseInt(record.key()) - FIRST_KEY;
                        int count = Integer.parseInt(record.value());
                        if (count <= seen[key] || count > expected[key]) {
                            throw new AssertionError("key " + record.key() + " has the count " + count + " after "
                                    + seen[key] + ", of " + expected[key] + " records");
                        }
                        missing[0] -= count - seen[key];
                        seen[key] = count;
                    }
                }
                return missing[0] == 0;
            });
        }
    }

    /** Deletes the job's internal topics, offsets, input and output, as for a fresh start. */
    public static void reset(Millrace node, int partitions) throws Exception {
        try (Admin admin = Admin.create(ClientSettings.of(node.bootstrap()))) {
            admin.deleteConsumerGroups(List.of(NAME)).all().get();
            admin.deleteTopics(List.of(CHANGELOG, NAME + "-job.checkpoint-changelog", Measured.EVENTS, RESULTS))
                    .all()
                    .get();
            admin.createTopics(List.of(
                            new NewTopic(Measured.EVENTS, partitions, (short) 1), new NewTopic(RESULTS, 1, (short) 1)))
                    .all()
                    .get();
        }
    }
}
