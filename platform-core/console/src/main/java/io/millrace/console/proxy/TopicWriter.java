package io.millrace.console.proxy;

import io.millrace.console.client.KafkaClients;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.header.Header;

/**
 * Sends the records of one request to a topic, in order. Each record succeeds or fails by itself, and one that cannot
 * be written neither waits for a timeout nor holds up others. Not thread-safe.
 */
final class TopicWriter {

    /** More than a batch's header and a record's own fields take. */
    private static final int RECORD_OVERHEAD = 128;
    private static final int HEADER_OVERHEAD = 10;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long RECOUNT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final KafkaClients clients;
    private final BatchLimits limits;
    private final String topic;
    private final Semaphore completed = new Semaphore(0);
    private int outstanding;
    /** 0 until the topic has been found. */
    private int partitions;
    private long countedAt = System.nanoTime() - RECOUNT_NANOS;
    private KafkaException lookupFailure;
    private long failedAt;

    TopicWriter(KafkaClients clients, BatchLimits limits, String topic) {
        this.clients = clients;
        this.limits = limits;
        this.topic = topic;
    }

    /**
     * Creates the topic if the cluster does that for producers.
     *
     * @param partition null for any
     * @throws KafkaException if the topic cannot be found
     * @throws ProxyError     if it has no such partition
     */
    void require(Integer partition) throws InterruptedException {
        if (partitions == 0) {
            lookUp();
        }
        if (partition == null || partition < partitions) {
            return;
        }
        // The producer's metadata may be minutes old.
        if (System.nanoTime() - countedAt >= RECOUNT_NANOS) {
            partitions = describePartitionCount();
            countedAt = System.nanoTime();
        }
        if (partition >= partitions) {
            throw new ProxyError(ProxyError.NO_PARTITION, "topic " + topic + " has no partition " + partition
                    + "; it has " + partitions);
        }
    }

    private void lookUp() throws InterruptedException {
        // A failed look-up takes seconds, which not every record is to spend.
        if (lookupFailure != null && System.nanoTime() - failedAt < RETRY_NANOS) {
            throw lookupFailure;
        }
        try {
            partitions = cachedPartitionCount();
        } catch (KafkaException e) {
            lookupFailure = e;
            failedAt = System.nanoTime();
            throw e;
        }
    }

    private int cachedPartitionCount() throws InterruptedException {
        try {
            return clients.producer().partitionsFor(topic).size();
        } catch (TimeoutException _) {
            // The producer says the same of a missing topic and of a busy cluster that is still creating it.
            return describePartitionCount();
        }
    }

    private int describePartitionCount() throws InterruptedException {
        return KafkaClients.await(clients.admin().describeTopics(List.of(topic)).topicNameValues().get(topic))
                .partitions().size();
    }

    CompletableFuture<RecordMetadata> send(ProducerRecord<byte[], byte[]> record) throws InterruptedException {
        try {
            require(record.partition());
            long size = size(record);
            int limit = limits.of(topic);
            return size + RECORD_OVERHEAD > limit ? sendUnbatched(record, size, limit) : sendBatched(record);
        } catch (KafkaException | ProxyError e) {
            return CompletableFuture.failedFuture(translate(e));
        }
    }

    /** A user who may write nowhere is refused a producer id, which the producer reports in other words, or wrapped. */
    private Exception translate(Exception failure) {
        boolean isDenied = failure instanceof ClusterAuthorizationException
                || failure.getCause() instanceof AuthorizationException;
        return isDenied ? new TopicAuthorizationException("Not authorized to write to topic " + topic) : failure;
    }

    private CompletableFuture<RecordMetadata> sendBatched(ProducerRecord<byte[], byte[]> record) {
        CompletableFuture<RecordMetadata> result = new CompletableFuture<>();
        clients.producer().send(record, (written, failure) -> {
            if (failure == null) {
                result.complete(written);
            } else {
                result.completeExceptionally(translate(failure));
            }
            completed.release();
        });
        outstanding += 1 - completed.drainPermits();
        return result;
    }

    /**
     * Kafka's producer splits a refused batch until it expires if a small record shares it with one that is too large.
     * A batch of one record is refused at once.
     */
    private CompletableFuture<RecordMetadata> sendUnbatched(ProducerRecord<byte[], byte[]> record, long size, int limit)
            throws InterruptedException {
        completed.acquire(outstanding);
        outstanding = 0;
        try {
            return CompletableFuture.completedFuture(clients.sendUnbatched(record));
        } catch (RecordTooLargeException e) {
            throw new RecordTooLargeException("the record of " + size + " bytes is too large for topic " + topic
                    + ", whose max.message.bytes is " + limit + " including the batch header; raise that setting", e);
        }
    }

    private static long size(ProducerRecord<byte[], byte[]> record) {
        long size = length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            size += HEADER_OVERHEAD + length(header.key().getBytes(StandardCharsets.UTF_8)) + length(header.value());
        }
        return size;
    }

    private static long length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
