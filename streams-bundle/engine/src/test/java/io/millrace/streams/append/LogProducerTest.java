package io.millrace.streams.append;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TransactionAbortedException;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the in-process producer against the real broker, and compares it with Kafka's clients. */
@Timeout(60)
@Tag(Suite.SEEDED)
class LogProducerTest {

    private static final TopicPartition OUT = new TopicPartition("out", 0);

    @TempDir
    private Path directory;

    private RunningBroker broker;

    @BeforeEach
    void start() throws Exception {
        broker = new RunningBroker(directory);
        broker.createTopic("out", 1, Map.of());
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private Producer<byte[], byte[]> producer(String id, String... settings) {
        Map<String, Object> config = broker.client(settings);
        config.put("transactional.id", id);
        Producer<byte[], byte[]> producer = Producers.of(broker.logs(), "Job:test", config);
        assertThat(producer).isInstanceOf(LogProducer.class);
        producer.initTransactions();
        return producer;
    }

    private static ProducerRecord<byte[], byte[]> record(String value) {
        return new ProducerRecord<>("out", 0, 1_000L, null, value.getBytes(StandardCharsets.UTF_8));
    }

    private List<ConsumerRecord<String, String>> read(int count, String isolation) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                broker.client("isolation.level", isolation, "auto.offset.reset", "earliest"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(OUT));
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
            while (records.size() < count && System.nanoTime() < deadline) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
            return records;
        }
    }

    private List<String> committed(int count) {
        return read(count, "read_committed").stream().map(ConsumerRecord::value).toList();
    }

    @Test
    void readCommittedConsumersSeeCommittedRecordsButNotAbortedOnes() throws Exception {
        try (Producer<byte[], byte[]> producer = producer("one")) {
            producer.beginTransaction();
            Future<RecordMetadata> first = producer.send(record("a"));
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(record("b")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            Future<RecordMetadata> last = producer.send(record("c"));
            producer.commitTransaction();
            assertThat(committed(2)).containsExactly("a", "c");
            // Each transaction has a marker.
            assertThat(List.of(first.get().offset(), last.get().offset())).containsExactly(0L, 4L);
            assertThat(read(3, "read_uncommitted"))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("a", "b", "c");
        }
    }

    @Test
    void aProducerWithTheSameIdFencesThePreviousOneAndAbortsItsTransaction() throws Exception {
        Producer<byte[], byte[]> before = producer("one");
        before.beginTransaction();
        before.send(record("lost")).get();
        try (Producer<byte[], byte[]> after = producer("one")) {
            before.send(record("too late"));
            assertThatThrownBy(before::commitTransaction).isInstanceOf(KafkaException.class);
            assertThatThrownBy(before::abortTransaction).isInstanceOf(ProducerFencedException.class);
            assertThatThrownBy(before::beginTransaction).isInstanceOf(ProducerFencedException.class);
            before.close();
            after.beginTransaction();
            after.send(record("new"));
            after.commitTransaction();
        }
        assertThat(committed(1)).containsExactly("new");
    }

    @Test
    void aKafkaProducerWithTheSameIdFencesIt() throws Exception {
        Producer<byte[], byte[]> before = producer("one");
        before.beginTransaction();
        before.send(record("lost")).get();
        try (KafkaProducer<String, String> after = new KafkaProducer<>(
                broker.client("transactional.id", "one"), new StringSerializer(), new StringSerializer())) {
            after.initTransactions();
            assertThatThrownBy(before::commitTransaction).isInstanceOf(ProducerFencedException.class);
            after.beginTransaction();
            after.send(new ProducerRecord<>("out", "new"));
            after.commitTransaction();
        }
        before.close();
        assertThat(committed(1)).containsExactly("new");
    }

    @Test
    void theNextProducerAbortsATransactionLeftOpenByACrash() throws Exception {
        Producer<byte[], byte[]> crashed = producer("one");
        crashed.beginTransaction();
        crashed.send(record("lost")).get();
        crashed.sendOffsetsToTransaction(Map.of(OUT, new OffsetAndMetadata(7)), new ConsumerGroupMetadata("readers"));
        crashed.close(Duration.ZERO);
        try (Producer<byte[], byte[]> next = producer("one")) {
            next.beginTransaction();
            next.send(record("new"));
            next.commitTransaction();
        }
        assertThat(committed(1)).containsExactly("new");
        assertThat(committedOffset("readers")).isNull();
    }

    private OffsetAndMetadata committedOffset(String group) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                broker.client("group.id", group), new StringDeserializer(), new StringDeserializer())) {
            return consumer.committed(Set.of(OUT)).get(OUT);
        }
    }

    @Test
    void offsetsOfAGroupTakeEffectWithTheTransaction() {
        try (Producer<byte[], byte[]> producer = producer("one")) {
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(
                    Map.of(OUT, new OffsetAndMetadata(3, "three")), new ConsumerGroupMetadata("readers"));
            producer.commitTransaction();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(
                    Map.of(OUT, new OffsetAndMetadata(5)), new ConsumerGroupMetadata("readers"));
            producer.abortTransaction();
            assertThat(committedOffset("readers")).isEqualTo(new OffsetAndMetadata(3, "three"));
        }
    }

    @Test
    void offsetsOfAnUnknownMemberAreRejectedAndTheTransactionCanBeAborted() {
        try (Producer<byte[], byte[]> producer = producer("one")) {
            producer.beginTransaction();
            producer.send(record("lost"));
            assertThatThrownBy(() -> producer.sendOffsetsToTransaction(
                            Map.of(OUT, new OffsetAndMetadata(3)),
                            new ConsumerGroupMetadata("readers", 4, "stranger", Optional.empty())))
                    .isInstanceOf(CommitFailedException.class);
            assertThatThrownBy(producer::commitTransaction)
                    .isInstanceOf(KafkaException.class)
                    .hasCauseInstanceOf(CommitFailedException.class);
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(record("new"));
            producer.commitTransaction();
        }
        assertThat(committed(1)).containsExactly("new");
    }

    @Test
    void anOversizedRecordIsRejectedAndFailsTheTransaction() throws Exception {
        broker.createTopic("narrow", 1, Map.of("max.message.bytes", "1000"));
        List<Exception> callbackErrors = new ArrayList<>();
        try (Producer<byte[], byte[]> producer = producer("one", "max.request.size", "5000")) {
            producer.beginTransaction();
            Future<RecordMetadata> rejected = producer.send(
                    new ProducerRecord<>("out", new byte[5000]), (_, failure) -> callbackErrors.add(failure));
            assertThatThrownBy(rejected::get)
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(RecordTooLargeException.class);
            assertThat(callbackErrors).singleElement().isInstanceOf(RecordTooLargeException.class);
            assertThatThrownBy(producer::commitTransaction).hasCauseInstanceOf(RecordTooLargeException.class);
            producer.abortTransaction();

            producer.beginTransaction();
            producer.send(new ProducerRecord<>("narrow", new byte[1000]));
            assertThatThrownBy(producer::commitTransaction).isInstanceOf(RecordTooLargeException.class);
            producer.abortTransaction();

            producer.beginTransaction();
            for (int i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>("narrow", new byte[500]));
            }
            // Small records are not combined into a batch that exceeds the topic's max.message.bytes.
            producer.commitTransaction();
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void aMissingTopicIsCreatedOnlyIfAutoCreationIsEnabled() throws Exception {
        try (Producer<byte[], byte[]> producer = producer("one", "max.block.ms", "2000")) {
            producer.beginTransaction();
            assertThat(producer.send(new ProducerRecord<>("made", new byte[1]))
                            .get()
                            .offset())
                    .isZero();
            producer.commitTransaction();
            producer.beginTransaction();
            assertThatThrownBy(producer.send(new ProducerRecord<>("made", 9, null, new byte[1]))::get)
                    .hasCauseInstanceOf(TimeoutException.class)
                    .hasMessageContaining(
                            "Partition 9 of topic made with partition count 1 is not present in metadata");
            producer.abortTransaction();
        }
        stop();
        broker = new RunningBroker(directory, "auto.create.topics.enable", "false");
        try (Producer<byte[], byte[]> producer = producer("one", "max.block.ms", "2000")) {
            producer.beginTransaction();
            assertThatThrownBy(producer.send(new ProducerRecord<>("absent", new byte[1]))::get)
                    .hasCauseInstanceOf(TimeoutException.class)
                    .hasMessageContaining("Topic absent not present in metadata");
            producer.abortTransaction();
        }
    }

    @Test
    void anAbortFailsTheCallbacksOfUnsentRecords() {
        List<Exception> callbackErrors = new ArrayList<>();
        try (Producer<byte[], byte[]> producer =
                producer("one", "linger.ms", "100000", "delivery.timeout.ms", "200000")) {
            producer.beginTransaction();
            producer.send(record("dropped"), (_, failure) -> callbackErrors.add(failure));
            producer.abortTransaction();
            assertThat(callbackErrors).singleElement().isInstanceOf(TransactionAbortedException.class);
        }
    }

    @Test
    void aForcedCloseFailsPendingSends() throws Exception {
        Producer<byte[], byte[]> producer = producer("one", "linger.ms", "100000", "delivery.timeout.ms", "200000");
        producer.beginTransaction();
        Future<RecordMetadata> waiting = producer.send(record("never"));
        producer.close(Duration.ZERO);
        assertThatThrownBy(waiting::get)
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(KafkaException.class);
        assertThatThrownBy(() -> producer.send(record("late"))).isInstanceOf(IllegalStateException.class);
    }

    @Test
    @Tag(Suite.COMPAT)
    void recordsAndTheirMetadataMatchThoseOfKafkaProducer() throws Exception {
        long seed = Seed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        broker.createTopic("ours", 5, Map.of());
        broker.createTopic("theirs", 5, Map.of());
        List<String> ours = new ArrayList<>();
        List<String> theirs = new ArrayList<>();
        try (Producer<byte[], byte[]> producer = producer("one", "batch.size", "2000", "linger.ms", "1");
                Producer<byte[], byte[]> kafka = new KafkaProducer<>(
                        broker.client("transactional.id", "two"),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            kafka.initTransactions();
            for (int transaction = 0; transaction < 5; transaction++) {
                producer.beginTransaction();
                kafka.beginTransaction();
                for (int i = 0; i < 300; i++) {
                    byte[] key = new byte[random.nextInt(10)];
                    random.nextBytes(key);
                    byte[] value = random.nextInt(10) == 0 ? null : new byte[random.nextInt(300)];
                    producer.send(
                            new ProducerRecord<>(
                                    "ours",
                                    null,
                                    1_000L + i,
                                    key,
                                    value,
                                    List.of(new RecordHeader("number", new byte[] {(byte) i}))),
                            recordingCallback(ours));
                    kafka.send(
                            new ProducerRecord<>(
                                    "theirs",
                                    null,
                                    1_000L + i,
                                    key,
                                    value,
                                    List.of(new RecordHeader("number", new byte[] {(byte) i}))),
                            recordingCallback(theirs));
                }
                producer.commitTransaction();
                kafka.commitTransaction();
            }
        }
        assertThat(ours).hasSize(1500).containsExactlyInAnyOrderElementsOf(theirs);
        for (int partition = 0; partition < 5; partition++) {
            String prefix = partition + " ";
            assertThat(ours.stream().filter(line -> line.startsWith(prefix)))
                    .containsExactlyElementsOf(theirs.stream()
                            .filter(line -> line.startsWith(prefix))
                            .toList());
            assertThat(content("ours", partition)).isNotEmpty().isEqualTo(content("theirs", partition));
        }
    }

    private static Callback recordingCallback(List<String> lines) {
        return (metadata, failure) ->
                lines.add(metadata.partition() + " " + metadata.offset() + " " + metadata.timestamp() + " "
                        + metadata.serializedKeySize() + " " + metadata.serializedValueSize() + " " + failure);
    }

    private List<String> content(String topic, int partition) {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                broker.client("isolation.level", "read_committed"),
                new StringDeserializer(),
                new StringDeserializer())) {
            TopicPartition read = new TopicPartition(topic, partition);
            consumer.assign(List.of(read));
            consumer.seekToBeginning(List.of(read));
            long end = consumer.endOffsets(List.of(read)).get(read);
            List<String> lines = new ArrayList<>();
            while (consumer.position(read) < end) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> lines.add(record.offset() + " " + record.timestamp() + " " + record.key()
                                + " " + record.value() + " " + record.headers()));
            }
            return lines;
        }
    }
}
