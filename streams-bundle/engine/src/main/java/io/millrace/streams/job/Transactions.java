package io.millrace.streams.job;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.plugin.PluginScope;
import io.millrace.streams.append.Producers;
import io.millrace.streams.flow.Output;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/**
 * A worker's transactions: what it sends, and the offsets of what it made that from, take effect together. Used by one thread. A second instance
 * with the same id fences the first (KIP-98).
 */
final class Transactions implements Output, AutoCloseable {

    /**
     * In a cluster, each batch costs a round of replication and an fsync on every replica. Unlike Kafka's producer, the in-process one grows a batch
     * as needed, and keeps it within the topic's limit. A full batch fits into one region of G1.
     */
    private static final int IN_PROCESS_BATCH_BYTES = 1_000_000;

    private final Producer<byte[], byte[]> producer;
    private final ConsumerGroupMetadata group;
    /** By topic and partition. */
    private final Map<String, Map<Integer, WrittenRecords>> changelogs = new HashMap<>();
    private boolean open;
    private long sent;

    /**
     * Blocks until transactions that an earlier instance left open are over.
     *
     * @param client        what a client of the broker is made with
     * @param group         called as the job is
     * @param timeoutMillis after which the broker aborts one of these
     */
    Transactions(LocalLogs logs, Map<String, String> client, String group, String transactionalId, long timeoutMillis) {
        Map<String, Object> config = new HashMap<>(client);
        config.put(ProducerConfig.CLIENT_ID_CONFIG, transactionalId.replace('/', '-'));
        config.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId);
        config.put(ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, (int) timeoutMillis);
        config.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 30_000);
        // Batches leave when they are full or the commit flushes them.
        config.put(ProducerConfig.LINGER_MS_CONFIG, 100);
        config.put(ProducerConfig.BATCH_SIZE_CONFIG, 64 * 1024);
        config.put(ProducerConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        this.group = new ConsumerGroupMetadata(group);
        try (var _ = PluginScope.of(KafkaProducer.class.getClassLoader())) {
            producer = Producers.of(logs, "Job:" + group, config, Map.of(ProducerConfig.BATCH_SIZE_CONFIG, IN_PROCESS_BATCH_BYTES));
        }
        try {
            producer.initTransactions();
        } catch (RuntimeException e) {
            producer.close(Duration.ZERO);
            throw e;
        }
    }

    @Override
    public void send(String topic, int partition, byte[] key, byte[] value, long timestamp, Iterable<Header> headers) {
        sent++;
        begin();
        Future<RecordMetadata> result = producer.send(new ProducerRecord<>(topic, partition == BY_KEY ? null : partition, timestamp, key, value, headers));
        WrittenRecords changelog = partition == BY_KEY ? null : changelogs.getOrDefault(topic, Map.of()).get(partition);
        if (changelog != null) {
            changelog.add(result, key, value);
        }
    }

    @Override
    public LongSupplier sendForOffset(String topic, int partition, byte[] key, byte[] value, long timestamp, Iterable<Header> headers) {
        sent++;
        begin();
        Future<RecordMetadata> result = producer.send(new ProducerRecord<>(topic, partition, timestamp, key, value, headers));
        return () -> result.resultNow().offset();
    }

    /** Tracks the records that are sent to a changelog partition from now on. @param offset the partition's current end */
    WrittenRecords track(TopicPartition changelog, long offset) {
        WrittenRecords written = new WrittenRecords(offset);
        changelogs.computeIfAbsent(changelog.topic(), _ -> new HashMap<>()).put(changelog.partition(), written);
        return written;
    }

    /** As {@link #send}, for what belongs to the transaction and is no result. */
    void append(ProducerRecord<byte[], byte[]> record) {
        begin();
        // If it cannot be written, neither can the transaction be committed.
        producer.send(record);
    }

    @Override
    public int partitionCount(String topic) {
        return producer.partitionsFor(topic).size();
    }

    /** Whether anything was written since the last commit. */
    boolean isOpen() {
        return open;
    }

    private void begin() {
        if (!open) {
            producer.beginTransaction();
            open = true;
        }
    }

    /** Blocks until the transaction is durable; a failure leaves it to be aborted by the next instance. @return how many records it has */
    long commit(Map<TopicPartition, OffsetAndMetadata> positions) {
        begin();
        producer.flush();
        try {
            producer.sendOffsetsToTransaction(positions, group);
            producer.commitTransaction();
        } catch (KafkaException failed) {
            if (failed.getCause() == null) {
                throw failed;
            }
            throw new IllegalStateException("cannot write the job's output: " + failed.getCause().getMessage(), failed.getCause());
        }
        open = false;
        long written = sent;
        sent = 0;
        return written;
    }

    /** Ends at once whatever the worker waits for, and leaves the rest to the next instance. Thread-safe. */
    void abandon() {
        producer.close(Duration.ZERO);
    }

    @Override
    public void close() {
        try {
            if (open) {
                // Else readers of committed records would wait for the transaction's timeout.
                producer.abortTransaction();
            }
        } catch (RuntimeException e) {
            // The next instance's initTransactions aborts it.
        } finally {
            producer.close(Duration.ofSeconds(2));
        }
    }
}
