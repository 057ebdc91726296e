package io.millrace.itest.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.OperatorActions;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The source loses a record of a transaction that is open in the mirror, and compacts away the record that replaced it.
 * The two logs then differ only by a gap, and the producer's next marker decides whether that matters.
 */
@Tag(Suite.E2E)
class CompactedSourceIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String TOPIC = "accounts";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final long LOST_OFFSET = 1;

    @TempDir
    private Path directory;

    private final int sourcePort = Millrace.freePort();
    private final String sourceAddress = "127.0.0.1:" + sourcePort;

    @BeforeEach
    void mirrorAnOpenTransactionThatTheBackupLacks() throws Exception {
        Producer<String, String> payer = payer();
        try {
            try (Millrace _ = startSource("source");
                    Admin admin = Admin.create(Map.of("bootstrap.servers", sourceAddress));
                    Producer<String, String> producer = producer(Map.of())) {
                Map<String, String> compacted =
                        Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");
                admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1).configs(compacted)))
                        .all()
                        .get();
                producer.send(new ProducerRecord<>(TOPIC, "first", "value")).get();
                payer.initTransactions();
            }
            OperatorActions.copy(directory.resolve("source"), directory.resolve("backup"));

            try (Millrace _ = startSource("source");
                    Millrace target = startTarget()) {
                payer.beginTransaction();
                payer.send(new ProducerRecord<>(TOPIC, "lost", "value")).get();
                run(0, "mirror create prod " + sourceAddress);
                target.await("the open transaction", TIMEOUT, () -> endOffset(target) > LOST_OFFSET);
            }
        } finally {
            payer.close(Duration.ZERO);
        }
    }

    @Test
    void aCommitStopsThePartitionUntilTheLostRecordIsSetAside() throws Exception {
        try (Millrace source = restoreSource(Producer::commitTransaction);
                Millrace target = startTarget()) {
            assertThat(run(3, "mirror cutover prod")).contains("the source no longer has a key");

            run(0, "mirror resync prod");
            run(0, "mirror cutover prod");
            assertThat(keys(target, TOPIC)).contains("later").isEqualTo(keys(source, TOPIC));
            assertThat(keys(target, TOPIC + ".set-aside")).containsExactly("lost");
        }
    }

    @Test
    void anAbortLetsTheCutoverFinish() throws Exception {
        try (Millrace source = restoreSource(Producer::abortTransaction);
                Millrace target = startTarget()) {
            run(0, "mirror cutover prod");

            assertThat(keys(target, TOPIC)).contains("first", "other").isEqualTo(keys(source, TOPIC));
        }
    }

    private Millrace restoreSource(Consumer<Producer<String, String>> endTransaction) throws Exception {
        Millrace source = startSource("backup");
        try (Producer<String, String> producer = producer(Map.of());
                Producer<String, String> payer = payer()) {
            producer.send(new ProducerRecord<>(TOPIC, "other", "old")).get();
            producer.send(new ProducerRecord<>(TOPIC, "other", "new")).get();
            source.await("the compaction", TIMEOUT, () -> {
                // Only a write rolls the segment. Its key is new, so that there is no other gap.
                producer.send(new ProducerRecord<>(TOPIC, "filler-" + endOffset(source), "value"));
                producer.flush();
                return Ledger.readAll(sourceAddress, TOPIC).stream().noneMatch(it -> it.offset() == LOST_OFFSET);
            });
            payer.initTransactions();
            payer.beginTransaction();
            payer.send(new ProducerRecord<>(TOPIC, "later", "value")).get();
            endTransaction.accept(payer);
            return source;
        } catch (Exception | AssertionError e) {
            source.close();
            throw e;
        }
    }

    private Millrace startSource(String data) {
        return Millrace.startOn(sourcePort, directory.resolve(data), List.of("--set", "log.cleaner.backoff.ms=100"));
    }

    private Millrace startTarget() {
        return Millrace.start(directory.resolve("target"));
    }

    private Producer<String, String> payer() {
        return producer(Map.of("transactional.id", "payer", "transaction.timeout.ms", "900000"));
    }

    private Producer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", sourceAddress);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /** Includes open transactions; 0 until the topic exists. */
    private static long endOffset(Millrace node) {
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", node.bootstrap(), "allow.auto.create.topics", "false"),
                new StringDeserializer(),
                new StringDeserializer())) {
            return consumer.partitionsFor(TOPIC).isEmpty()
                    ? 0
                    : consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
        }
    }

    private static List<String> keys(Millrace node, String topic) {
        return Ledger.readAll(node.bootstrap(), topic).stream()
                .map(ConsumerRecord::key)
                .toList();
    }

    private String run(int exitCode, String line) throws Exception {
        Result result = Millrace.command(TIMEOUT, (line + " --data " + directory.resolve("target")).split(" ", -1));
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }
}
