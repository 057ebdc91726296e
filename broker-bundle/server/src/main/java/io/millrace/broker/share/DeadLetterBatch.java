package io.millrace.broker.share;

import io.millrace.broker.log.NativeLz4;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.RemoteReadException;
import io.millrace.broker.share.queue.SharePartition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.AbstractRecords;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds one batch of dead letters, with Kafka's {@code __dlq.errors.*} headers. */
final class DeadLetterBatch {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterBatch.class);
    private static final int READ_BYTES = 64 * 1024;
    private static final int MAX_BATCH_BYTES = 1 << 20;

    private final String group;
    private final PartitionLog log;
    private final boolean copies;
    private final boolean compacted;
    private final int maxBytes;
    private final long now;
    private final List<SimpleRecord> letters = new ArrayList<>();
    private int bytes;

    /**
     * @param copies whether a letter has the record's key, value and headers
     * @param compacted whether the dead-letter topic is compacted
     * @param maxBytes the largest batch that the dead-letter topic accepts
     */
    DeadLetterBatch(String group, PartitionLog log, boolean copies, boolean compacted, int maxBytes, long now) {
        this.group = group;
        this.log = log;
        this.copies = copies;
        this.compacted = compacted;
        this.maxBytes = maxBytes;
        this.now = now;
    }

    /** Adds letters until the batch is full, at least one. Returns those that were added. */
    List<SharePartition.DeadLetters> addAll(List<SharePartition.DeadLetters> ranges) {
        List<SharePartition.DeadLetters> added = new ArrayList<>();
        for (SharePartition.DeadLetters range : ranges) {
            long next = range.first();
            boolean fits = true;
            while (fits && next <= range.last()) {
                NavigableMap<Long, Record> originals;
                try {
                    originals = copies ? read(next, range.last()) : Collections.emptyNavigableMap();
                } catch (RemoteReadException e) {
                    if (letters.isEmpty()) {
                        throw e;
                    }
                    fits = false;
                    break;
                }
                long last = originals.isEmpty() ? range.last() : originals.lastKey();
                while (fits && next <= last) {
                    fits = add(range, next, originals.get(next));
                    next += fits ? 1 : 0;
                }
            }
            if (next > range.first()) {
                added.add(new SharePartition.DeadLetters(
                        range.first(), next - 1, range.deliveryCount(), range.rejected()));
            }
            if (!fits) {
                break;
            }
        }
        return added;
    }

    /** Returns the first records of the range that the log still has; none if they are damaged. */
    private NavigableMap<Long, Record> read(long first, long last) {
        NavigableMap<Long, Record> records = new TreeMap<>();
        long size = 0;
        Records slice = MemoryRecords.EMPTY;
        try {
            slice = log.read(Math.max(first, log.knownStartOffset()), READ_BYTES, log.highWatermark(), true);
            for (RecordBatch batch : slice.batches()) {
                NativeLz4.loadFor(batch.compressionType());
                batch.ensureValid();
                try (CloseableIterator<Record> iterator = batch.streamingIterator(BufferSupplier.NO_CACHING)) {
                    while (iterator.hasNext() && size < MAX_BATCH_BYTES) {
                        Record record = iterator.next();
                        if (record.offset() >= first && record.offset() <= last) {
                            records.put(record.offset(), record);
                            size += record.sizeInBytes();
                        }
                    }
                }
            }
        } catch (CorruptRecordException | InvalidRecordException e) {
            LOG.warn(
                    "share group {}: cannot copy damaged records of {} at offset {} to the dead-letter topic: {}",
                    group,
                    log.topicPartition(),
                    first,
                    e.getMessage());
        } finally {
            log.release(slice);
        }
        return records;
    }

    private boolean add(SharePartition.DeadLetters range, long offset, Record original) {
        SimpleRecord letter = letter(range, offset, original);
        if (original != null && size(letter) > maxBytes) {
            LOG.warn(
                    "share group {}: the record of {} at offset {} exceeds the dead-letter topic's max.message.bytes;"
                            + " only its position is written",
                    group,
                    log.topicPartition(),
                    offset);
            letter = letter(range, offset, null);
        }
        if (!letters.isEmpty() && bytes + size(letter) > Math.min(maxBytes, MAX_BATCH_BYTES)) {
            return false;
        }
        letters.add(letter);
        bytes += size(letter);
        return true;
    }

    private static int size(SimpleRecord letter) {
        return AbstractRecords.estimateSizeInBytesUpperBound(
                RecordBatch.CURRENT_MAGIC_VALUE, CompressionType.NONE, letter.key(), letter.value(), letter.headers());
    }

    private SimpleRecord letter(SharePartition.DeadLetters range, long offset, Record original) {
        List<Header> headers = new ArrayList<>(original == null ? List.of() : List.of(original.headers()));
        headers.add(header("topic", log.topicPartition().topic()));
        headers.add(header("partition", log.topicPartition().partition()));
        headers.add(header("offset", offset));
        headers.add(header("group", group));
        headers.add(header("delivery.count", range.deliveryCount()));
        headers.add(header(
                "message",
                range.rejected() ? "Offset rejected by client." : "Offset delivery count exceeded the threshold."));
        ByteBuffer key = original == null ? null : original.key();
        ByteBuffer value = original == null ? null : original.value();
        if (compacted && key == null) {
            // Such a topic refuses a record without a key, and deletes one without a value.
            key = StandardCharsets.UTF_8.encode(group + "/" + log.topicPartition() + "@" + offset);
            value = value == null ? ByteBuffer.allocate(0) : value;
        }
        return new SimpleRecord(now, key, value, headers.toArray(Header[]::new));
    }

    private static Header header(String name, Object value) {
        return new RecordHeader("__dlq.errors." + name, value.toString().getBytes(StandardCharsets.UTF_8));
    }

    MemoryRecords build() {
        return MemoryRecords.withRecords(Compression.NONE, letters.toArray(SimpleRecord[]::new));
    }
}
