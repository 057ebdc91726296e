package io.millrace.broker.handler;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The batches that were rejected with a retriable error, so that the batches in flight behind them cannot overtake them.
 *
 * <p>A log accepts any sequence number from a producer that it does not know (KIP-360). If it appended the second batch
 * first, every retry of the first would be out of order until the producer gives up on it (KAFKA-15591). The log cannot
 * keep this state itself, because it may not exist yet. Thread-safe, if each connection's calls are serial.
 */
final class PendingRetries {

    /** Longer than a request stays in flight. The retry may go to another node, so an entry must expire. */
    static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    static final int MAX_ENTRIES = 20_000;
    private static final int MAX_TOPIC_NAME = 249;

    /**
     * One producer's writes to one partition, whose topic has a name or an id as in the request.
     *
     * @param connection keeps a client from blocking another one's producer id
     */
    record Writer(Object connection, String topic, Uuid topicId, int partition, long producerId, short epoch) {}

    record Batch(Writer writer, int sequence) {

        /** Returns null unless the records, which need not be valid, start with a batch that has a sequence number. */
        static Batch of(Object connection, String topic, Uuid topicId, int partition, BaseRecords records) {
            RecordBatch first;
            try {
                first = records instanceof MemoryRecords batches ? batches.firstBatch() : null;
            } catch (KafkaException corrupt) {
                return null;
            }
            if (first == null
                    || first.sizeInBytes() < DefaultRecordBatch.RECORD_BATCH_OVERHEAD
                    || !first.hasProducerId()
                    || first.baseSequence() < 0) {
                return null;
            }
            return new Batch(
                    new Writer(connection, topic, topicId, partition, first.producerId(), first.producerEpoch()),
                    first.baseSequence());
        }
    }

    private record Rejection(int sequence, long atNanos) {}

    private final Map<Writer, Rejection> rejections = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;
    private volatile long sweptAtNanos;

    PendingRetries(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.sweptAtNanos = nanoTime.getAsLong();
    }

    /** Returns the sequence number that has to be appended first: that of an earlier batch, or this one's. */
    int firstSequence(Batch batch) {
        Rejection earlier = rejections.isEmpty() ? null : rejections.get(batch.writer);
        return earlier == null || nanoTime.getAsLong() - earlier.atNanos >= EXPIRY_NANOS
                ? batch.sequence
                : Math.min(earlier.sequence, batch.sequence);
    }

    /** @param error why the batch was not appended; null if it was */
    void onResult(Batch batch, Errors error) {
        if (error == null && rejections.isEmpty()) {
            return;
        }
        long now = nanoTime.getAsLong();
        if (now - sweptAtNanos >= EXPIRY_NANOS) {
            sweptAtNanos = now;
            rejections.values().removeIf(rejection -> now - rejection.atNanos >= EXPIRY_NANOS);
        }
        if (error != null && firstSequence(batch) < batch.sequence) {
            return;
        }
        rejections.remove(batch.writer);
        if (error != null
                && error.exception() instanceof RetriableException
                && rejections.size() < MAX_ENTRIES
                && batch.writer.topic.length() <= MAX_TOPIC_NAME) {
            rejections.put(batch.writer, new Rejection(batch.sequence, now));
        }
    }
}
