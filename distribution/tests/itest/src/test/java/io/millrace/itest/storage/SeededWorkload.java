package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * The writes of one seed, on topics of its own. The same seed gives the same {@link #transcript} on every correct broker,
 * whatever happens to that broker meanwhile.
 */
final class SeededWorkload implements AutoCloseable {

    private static final List<List<String>> SETTINGS = List.of(
            List.of("compression.type", "producer", "uncompressed", "gzip", "snappy", "lz4", "zstd"),
            List.of("index.interval.bytes", "0", "100", "1000000"),
            List.of("segment.ms", "100", "604800000"),
            List.of("segment.index.bytes", "96", "10485760"),
            List.of("delete.retention.ms", "0", "500", "86400000"),
            List.of("min.cleanable.dirty.ratio", "0", "0.5"),
            List.of("flush.messages", "1", "1000000"));

    final long seed;
    final List<TopicModel> topics = new ArrayList<>();
    final List<String> transcript = new ArrayList<>();
    private final String name;
    private final Random random;
    private final RecordGenerator generator;
    /** By the number of the producer, as is the next field. */
    private final Map<Integer, TopicModel.Transaction> open = new TreeMap<>();

    private final Map<Integer, Long> sentOffsets = new TreeMap<>();
    private final Map<TopicPartition, Long> groupOffsets = new HashMap<>();
    private Admin admin;
    private WorkloadClients clients;
    private int nextId;

    SeededWorkload(long seed) {
        this.seed = seed;
        this.name = "seed-" + seed;
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.generator = new RecordGenerator(random);
        for (String policy : List.of("compact", "compact,delete", "delete")) {
            topics.add(new TopicModel(name + "-" + topics.size(), policy, random));
        }
    }

    /** Replaces the clients, which aborts their transactions. */
    void connect(String bootstrap, Admin shared, int maxInFlight) {
        close();
        admin = shared;
        clients = new WorkloadClients(bootstrap, name, random, maxInFlight);
        open.values().forEach(transaction -> transaction.state = TopicModel.State.ABORTED);
        open.clear();
        sentOffsets.clear();
    }

    void run(int steps) throws Exception {
        for (int step = 0; step < steps; step++) {
            TopicModel topic = RecordGenerator.oneOf(random, topics);
            int producer = random.nextInt(2);
            int choice = random.nextInt(100);
            if (choice < 35 && topic.hasTransactions) {
                sendInTransaction(topic, producer);
            } else if (choice < 70) {
                send(topic, producer);
            } else if (choice < 88) {
                end(producer, random.nextInt(3) > 0);
            } else if (choice < 92) {
                deleteRecords(topic);
            } else if (choice < 94) {
                sendInvalid(topic, producer);
            } else {
                List<String> setting = RecordGenerator.oneOf(random, SETTINGS);
                configure(
                        topic,
                        Map.of(setting.getFirst(), RecordGenerator.oneOf(random, setting.subList(1, setting.size()))));
            }
        }
    }

    void sendToEachTopic() throws Exception {
        for (TopicModel topic : topics) {
            send(topic, 0);
            send(topic, 1);
        }
    }

    private void send(TopicModel topic, int producer) throws Exception {
        send(topic, clients.plain.get(producer), new TopicModel.Transaction(TopicModel.State.COMMITTED));
    }

    private void send(TopicModel topic, KafkaProducer<byte[], byte[]> producer, TopicModel.Transaction transaction)
            throws Exception {
        List<ProducerRecord<byte[], byte[]>> records = Stream.generate(() -> generator.next(topic))
                .limit(1 + random.nextInt(random.nextBoolean() ? 3 : 25))
                .toList();
        List<Future<RecordMetadata>> results =
                records.stream().map(producer::send).toList();
        producer.flush();
        for (int i = 0; i < records.size(); i++) {
            ProducerRecord<byte[], byte[]> record = records.get(i);
            long offset = results.get(i).get().offset();
            assertThat(topic.records.tailMap(offset))
                    .as("%s: records from the new offset %d on", topic, offset)
                    .isEmpty();
            topic.records.put(
                    offset,
                    new TopicModel.Written(
                            nextId++,
                            record.key() == null ? null : ByteBuffer.wrap(record.key()),
                            record.value() == null,
                            TopicModel.digest(record.key(), record.value(), record.headers()),
                            record.timestamp(),
                            transaction));
        }
    }

    private void sendInTransaction(TopicModel topic, int number) throws Exception {
        KafkaProducer<byte[], byte[]> producer = clients.transactional.get(number);
        if (open.putIfAbsent(number, new TopicModel.Transaction(TopicModel.State.OPEN)) == null) {
            producer.beginTransaction();
        }
        send(topic, producer, open.get(number));
        if (random.nextInt(4) == 0) {
            sentOffsets.put(number, (long) nextId);
            producer.sendOffsetsToTransaction(
                    Map.of(topics.get(number).partition, new OffsetAndMetadata(nextId)), groupMetadata());
        }
    }

    // Only this constructor gives the metadata of a group without members.
    @SuppressWarnings("removal")
    private ConsumerGroupMetadata groupMetadata() {
        return new ConsumerGroupMetadata(name);
    }

    private void end(int number, boolean commits) {
        TopicModel.Transaction transaction = open.remove(number);
        Long offset = sentOffsets.remove(number);
        if (transaction != null && commits) {
            clients.transactional.get(number).commitTransaction();
            transaction.state = TopicModel.State.COMMITTED;
            if (offset != null) {
                groupOffsets.put(topics.get(number).partition, offset);
            }
        } else if (transaction != null) {
            clients.transactional.get(number).abortTransaction();
            transaction.state = TopicModel.State.ABORTED;
        }
    }

    private void deleteRecords(TopicModel topic) throws Exception {
        List<Long> offsets = List.copyOf(topic.records.keySet());
        long before = offsets.get(random.nextInt(random.nextInt(5) == 0 ? offsets.size() : (offsets.size() + 2) / 3));
        String outcome = outcome(admin.deleteRecords(Map.of(topic.partition, RecordsToDelete.beforeOffset(before)))
                .all());
        transcript.add(topic + ": DeleteRecords " + outcome);
        if (!topic.policy.equals("compact")) {
            topic.startOffset = Math.max(topic.startOffset, before);
        }
    }

    /** Sends a record that is too large even if it is compressed, or that lacks the key which compaction needs. */
    private void sendInvalid(TopicModel topic, int number) throws InterruptedException {
        byte[] value = new byte[topic.isCompacted() ? 1 : 1_450_000];
        new SplittableRandom(random.nextLong()).nextBytes(value);
        Future<RecordMetadata> result =
                clients.plain.get(number).send(new ProducerRecord<>(topic.partition.topic(), 0, null, value));
        clients.plain.get(number).flush();
        transcript.add(topic + ": an invalid record " + outcome(result));
    }

    private static String outcome(Future<?> result) throws InterruptedException {
        try {
            result.get();
            return "succeeds";
        } catch (ExecutionException e) {
            return "fails with " + e.getCause().getClass().getSimpleName();
        }
    }

    private void configure(TopicModel topic, Map<String, String> settings) throws Exception {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(setting -> new AlterConfigOp(
                        new ConfigEntry(setting.getKey(), setting.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic.partition.topic()), changes))
                .all()
                .get();
    }

    /** @param isKafka whether to allow for Kafka's own deviations from the model */
    void check(String when, boolean isKafka) throws Exception {
        for (TopicModel topic : topics) {
            // The same numbers are drawn on every broker.
            List<Long> times = Stream.generate(() -> Math.max(0, generator.timestamp(topic) - random.nextInt(3_000)))
                    .limit(2)
                    .toList();
            new TopicCheck(topic, admin, clients.consumer)
                    .run(times, isKafka)
                    .forEach(line -> transcript.add(when + ", " + topic + ": " + line));
        }
        checkOffsets(admin, groupOffsets);
    }

    /** Checks the group's offsets in a mirror that has all records. */
    void checkCopiedOffsets(Admin mirror) throws Exception {
        checkOffsets(mirror, copiedOffsets(mirror));
    }

    /** Expects the mirror's offsets from now on. */
    void adoptCopiedOffsets(Admin mirror) throws Exception {
        groupOffsets.putAll(copiedOffsets(mirror));
    }

    /** The group commits arbitrary numbers, and a mirror copies none beyond its records. */
    private Map<TopicPartition, Long> copiedOffsets(Admin mirror) throws Exception {
        Map<TopicPartition, Long> copied = new HashMap<>(groupOffsets);
        for (TopicPartition partition : groupOffsets.keySet()) {
            long end = mirror.listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
            copied.merge(partition, end, Math::min);
        }
        return copied;
    }

    private void checkOffsets(Admin cluster, Map<TopicPartition, Long> expected) throws Exception {
        TopicCheck.eventually(() -> {
            Map<TopicPartition, Long> stored = new HashMap<>();
            cluster.listConsumerGroupOffsets(name)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .forEach((partition, offset) -> stored.put(partition, offset.offset()));
            return assertThat(stored).as("the offsets of group %s", name).isEqualTo(expected);
        });
    }

    void checkRecords() throws Exception {
        for (TopicModel topic : topics) {
            new TopicCheck(topic, admin, clients.consumer).checkRecords();
        }
    }

    void commitAll() {
        List.copyOf(open.keySet()).forEach(number -> end(number, true));
    }

    /** Waits until compaction has left one record of each key. No transaction may be open. */
    void compactFully() throws Exception {
        for (TopicModel topic : topics.stream().filter(TopicModel::isCompacted).toList()) {
            configure(topic, Map.of("internal.segment.bytes", "1024", "min.cleanable.dirty.ratio", "0"));
            TopicCheck check = new TopicCheck(topic, admin, clients.consumer);
            TopicCheck.eventually(() -> {
                // Each of these rolls a segment, once the setting has taken effect.
                byte[] value = new byte[700];
                new SplittableRandom(nextId).nextBytes(value);
                Future<RecordMetadata> result = clients.plain
                        .getFirst()
                        .send(new ProducerRecord<>(topic.partition.topic(), 0, TopicCheck.FILLER_KEY, value));
                clients.plain.getFirst().flush();
                result.get();
                return assertThat(check.read().stream().map(TopicModel.Written::key))
                        .as("the keys of %s", topic)
                        .doesNotHaveDuplicates();
            });
        }
    }

    @Override
    public void close() {
        if (clients != null) {
            clients.close();
        }
    }
}
