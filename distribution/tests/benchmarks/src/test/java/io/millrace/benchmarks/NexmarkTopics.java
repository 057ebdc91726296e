package io.millrace.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.millrace.itest.support.Millrace;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes the events of a Nexmark query, and reads its results. */
final class NexmarkTopics implements AutoCloseable {

    private static final JsonFactory JSON = new JsonFactory();

    /** @param digest of the rows, in any order */
    record Rows(long count, long digest) {}

    private final Millrace node;
    private final int partitions;
    private final NexmarkEvents events;
    private final Admin admin;
    private final KafkaProducer<byte[], byte[]> producer;

    NexmarkTopics(Millrace node, int partitions, NexmarkEvents events) {
        this.node = node;
        this.partitions = partitions;
        this.events = events;
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap()));
        producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers", bootstrap(),
                        "transactional.id", "nexmark-events",
                        "transaction.timeout.ms", "600000",
                        "batch.size", "250000",
                        "linger.ms", "100"),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        producer.initTransactions();
    }

    String bootstrap() {
        return node.bootstrap();
    }

    int partitions() {
        return partitions;
    }

    void create(String topic) throws ExecutionException, InterruptedException {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                .all()
                .get();
    }

    void delete(String topic) throws ExecutionException, InterruptedException {
        admin.deleteTopics(List.of(topic)).all().get();
    }

    void begin() {
        producer.beginTransaction();
    }

    /** Writes those events of a range that the query reads, and returns their number. They are invisible until {@link #commit}. */
    long write(String name, NexmarkQuery query, long from, long to) {
        Map<NexmarkEvents.Kind, String> topics = new HashMap<>();
        query.inputs().forEach(kind -> topics.put(kind, name + "_" + kind.table()));
        long written = 0;
        for (long event = from; event < to; event++) {
            String topic = topics.get(NexmarkEvents.Kind.of(event));
            if (topic != null) {
                int partition = (int) (event / NexmarkEvents.CYCLE % partitions);
                producer.send(new ProducerRecord<>(topic, partition, null, events.json(event)));
                written++;
            }
        }
        producer.flush();
        return written;
    }

    void commit() {
        producer.commitTransaction();
    }

    private List<TopicPartition> partitionsOf(String topic) {
        return IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }

    /** Whether the group {@code name} has committed all events, and the topic {@code name} has no open transaction. */
    boolean isCommitted(String name, NexmarkQuery query) throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> committed = admin.listConsumerGroupOffsets(name)
                .partitionsToOffsetAndMetadata()
                .get();
        for (NexmarkEvents.Kind kind : query.inputs()) {
            for (TopicPartition input : partitionsOf(name + "_" + kind.table())) {
                // The last offset is that of a transaction marker.
                if (!committed.containsKey(input)
                        || committed.get(input).offset() < end(input, IsolationLevel.READ_UNCOMMITTED) - 1) {
                    return false;
                }
            }
        }
        for (TopicPartition output : partitionsOf(name)) {
            if (end(output, IsolationLevel.READ_COMMITTED) < end(output, IsolationLevel.READ_UNCOMMITTED)) {
                return false;
            }
        }
        return true;
    }

    private long end(TopicPartition partition, IsolationLevel isolation)
            throws ExecutionException, InterruptedException {
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest()), new ListOffsetsOptions(isolation))
                .partitionResult(partition)
                .get()
                .offset();
    }

    /** Returns the records without a key, and the last record of each key. */
    Rows rows(String topic) throws IOException {
        Map<String, Long> keyed = new HashMap<>();
        long count = 0;
        long digest = 0;
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers", bootstrap(),
                        "isolation.level", "read_committed",
                        "auto.offset.reset", "earliest",
                        "max.poll.records", "10000"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            consumer.assign(partitionsOf(topic));
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitionsOf(topic));
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(100))) {
                    if (record.key() == null) {
                        count++;
                        digest += digest(record.value());
                    } else if (record.value() == null) {
                        keyed.remove(new String(record.key(), UTF_8));
                    } else {
                        keyed.put(new String(record.key(), UTF_8), digest(record.value()));
                    }
                }
            }
        }
        return new Rows(
                count + keyed.size(),
                digest + keyed.values().stream().mapToLong(Long::longValue).sum());
    }

    /** Covers all names and values of a row, but not how a number or a timestamp is written. */
    private static long digest(byte[] row) throws IOException {
        long hash = 0;
        try (JsonParser parser = JSON.createParser(row)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                String text = parser.getText();
                if (token == JsonToken.VALUE_NUMBER_FLOAT) {
                    text = parser.getDecimalValue().stripTrailingZeros().toPlainString();
                } else if (text.length() >= 19 && text.startsWith("2026-")) {
                    text = (text.replace('T', ' ') + (text.length() == 19 ? ".000" : "00")).substring(0, 23);
                }
                hash = Long.rotateLeft((hash + text.hashCode()) * 0x9e3779b97f4a7c15L, 31);
            }
        }
        return hash;
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        admin.close();
    }
}
