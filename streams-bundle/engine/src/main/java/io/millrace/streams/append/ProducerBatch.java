package io.millrace.streams.append;

import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Producer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A record batch (magic 2) for one partition, encoded as records are added. The owner guards it until sealed. */
final class ProducerBatch {

    static final int HEADER_SIZE = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;

    /** The largest array that fits into G1's smallest region. One that is a little larger takes two. */
    private static final int REGION_BYTES = (1 << 20) - 64;

    private final TopicPartition partition;
    private final long createdNanos = System.nanoTime();
    private final List<RecordFuture> recordsWithCallback = new ArrayList<>();
    private final CompletableFuture<Appended> result = new CompletableFuture<>();
    private byte[] bytes;
    private int end = HEADER_SIZE;
    private int count;
    private long firstTimestamp;
    private long maxTimestamp;

    /** @param bytes the initial buffer, which is replaced by a larger one when needed */
    ProducerBatch(TopicPartition partition, byte[] bytes) {
        this.partition = partition;
        this.bytes = bytes;
    }

    TopicPartition partition() {
        return partition;
    }

    long createdNanos() {
        return createdNanos;
    }

    /** Returns the size in bytes, including the header. */
    int size() {
        return end;
    }

    /** Returns an upper bound of a record's encoded size in bytes. */
    static int maxRecordSize(byte[] key, byte[] value, Header[] headers) {
        long size = 5 + 1 + 10 + 5 + 5 + 5 + 5L + (key == null ? 0 : key.length) + (value == null ? 0 : value.length);
        for (Header header : headers) {
            // In UTF-8 a char takes at most three bytes, and a surrogate pair takes four.
            size += 10 + 3L * header.key().length() + (header.value() == null ? 0 : header.value().length);
        }
        return (int) Math.min(Integer.MAX_VALUE - HEADER_SIZE, size);
    }

    /**
     * @param maxSize the result of {@link #maxRecordSize}
     * @return the record's offset delta in the batch
     */
    int add(long timestamp, byte[] key, byte[] value, Header[] headers, int maxSize) {
        if (bytes.length - end < maxSize) {
            long grown = Math.min(4L * bytes.length, Math.max(REGION_BYTES, bytes.length + (long) bytes.length / 2));
            bytes = Arrays.copyOf(bytes, (int) Math.min(Integer.MAX_VALUE - 8, Math.max(grown, (long) end + maxSize)));
        }
        if (count == 0) {
            firstTimestamp = timestamp;
            maxTimestamp = timestamp;
        } else if (timestamp > maxTimestamp) {
            maxTimestamp = timestamp;
        }
        end = RecordEncoder.write(bytes, end, timestamp - firstTimestamp, count, key, value, headers);
        return count++;
    }

    /** Registers a record whose callback runs when the batch completes or fails. */
    void addCallback(RecordFuture record) {
        recordsWithCallback.add(record);
    }

    /** Closes the batch for appends and returns it in the log's format. */
    ByteBuffer seal(Producer producer, int sequence, Compression compression) {
        ByteBuffer batch = ByteBuffer.wrap(bytes, 0, end);
        writeHeader(batch, producer, sequence);
        return compression.type() == CompressionType.NONE ? batch : compress(batch, producer, sequence, compression);
    }

    private void writeHeader(ByteBuffer batch, Producer producer, int sequence) {
        DefaultRecordBatch.writeHeader(
                batch,
                0,
                count - 1,
                end,
                RecordBatch.MAGIC_VALUE_V2,
                CompressionType.NONE,
                TimestampType.CREATE_TIME,
                firstTimestamp,
                maxTimestamp,
                producer.id(),
                producer.epoch(),
                sequence,
                true,
                false,
                false,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                count);
        batch.position(0);
    }

    private static ByteBuffer compress(ByteBuffer batch, Producer producer, int sequence, Compression compression) {
        try (MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(Math.max(HEADER_SIZE, batch.remaining() / 2)),
                RecordBatch.MAGIC_VALUE_V2,
                compression,
                TimestampType.CREATE_TIME,
                0,
                RecordBatch.NO_TIMESTAMP,
                producer.id(),
                producer.epoch(),
                sequence,
                true,
                RecordBatch.NO_PARTITION_LEADER_EPOCH)) {
            for (Record record : MemoryRecords.readableRecords(batch).records()) {
                builder.append(record);
            }
            return builder.build().buffer();
        }
    }

    int count() {
        return count;
    }

    /** Returns a future that completes after the records' callbacks have run. */
    CompletableFuture<Appended> result() {
        return result;
    }

    /** Runs the callbacks, completes the future, and returns the buffer for reuse. */
    byte[] complete(Appended appended) {
        recordsWithCallback.forEach(record -> record.runCallback(record.metadata(appended), null));
        result.complete(appended);
        return release();
    }

    byte[] fail(RuntimeException failure) {
        recordsWithCallback.forEach(record -> record.runCallback(RecordFuture.failedMetadata(partition), failure));
        result.completeExceptionally(failure);
        return release();
    }

    private byte[] release() {
        byte[] used = bytes;
        bytes = null;
        recordsWithCallback.clear();
        return used;
    }
}
