package io.millrace.proxy;

import io.millrace.caller.KafkaClients;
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
 * Sends the records of one request to a topic, in order. Each record succeeds or fails individually. A record that
 * cannot be written fails fast and does not delay the others. Not thread-safe.
 */
final class TopicWriter {

    /** An upper bound for the batch header plus the record's own fields. */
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
     * Checks that the topic and the partition exist. Creates the topic if the cluster auto-creates topics.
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
            throw new ProxyError(
                    ProxyError.NO_PARTITION,
                    "topic " + topic + " has no partition " + partition + "; it has " + partitions);
        }
    }

    private void lookUp() throws InterruptedException {
        // A failed lookup takes seconds, so its result is reused for the following records.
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
            // The producer times out both for a missing topic and while a busy cluster is still creating it.
            return describePartitionCount();
        }
    }

    private int describePartitionCount() throws InterruptedException {
        return KafkaClients.await(clients.admin()
                        .describeTopics(List.of(topic))
                        .topicNameValues()
                        .get(topic))
                .partitions()
                .size();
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

    /** A user without any Write ACL is denied a producer id, which the producer reports as a different error. */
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
     * If a small record shares a batch with an oversized one, Kafka's producer splits and retries the batch until it
     * expires. A batch of one record is rejected immediately.
     */
    private CompletableFuture<RecordMetadata> sendUnbatched(ProducerRecord<byte[], byte[]> record, long size, int limit)
            throws InterruptedException {
        completed.acquire(outstanding);
        outstanding = 0;
        try {
            return CompletableFuture.completedFuture(clients.sendUnbatched(record));
        } catch (RecordTooLargeException e) {
            throw new RecordTooLargeException(
                    "the record of " + size + " bytes is too large for topic " + topic + ", whose max.message.bytes is "
                            + limit + " including the batch header; raise that setting",
                    e);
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
