package io.millrace.streams.checkpoint;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import io.millrace.api.log.OffsetOutOfRangeException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A changelog partition in memory that can be compacted and truncated as Kafka does it. A slice has one batch. */
final class MemoryLog implements LogReader {

    /** @param value null for a tombstone */
    record Entry(long offset, long timestamp, String key, String value) {}

    private record Batch(long baseOffset, long nextOffset, int leaderEpoch, List<Entry> entries) {}

    private final List<Batch> batches = new ArrayList<>();

    /** All records that were appended and not truncated, including the compacted ones. */
    private final List<Entry> history = new ArrayList<>();

    private long start;
    private long end;
    private long clock;
    private int leaderEpoch;

    /** Appends one batch of alternating keys and values. */
    void append(String... keysAndValues) {
        List<Entry> entries = new ArrayList<>();
        long base = end;
        for (int i = 0; i < keysAndValues.length; i += 2) {
            entries.add(new Entry(end++, clock++, keysAndValues[i], keysAndValues[i + 1]));
        }
        history.addAll(entries);
        batches.add(new Batch(base, end, leaderEpoch, entries));
    }

    /** Removes superseded records and tombstones before the offset. Like Kafka, it keeps the last batch's header. */
    void compact(long before) {
        Map<String, Long> latest = new HashMap<>();
        entries(0).stream()
                .filter(entry -> entry.offset() < before)
                .forEach(entry -> latest.put(entry.key(), entry.offset()));
        batches.forEach(batch -> batch.entries()
                .removeIf(entry -> entry.offset() < before
                        && (entry.value() == null || latest.get(entry.key()) > entry.offset())));
        batches.removeIf(batch -> batch.entries().isEmpty() && batch.nextOffset() < end);
    }

    /** Removes the batches that end after the offset, as an unclean election or a restore from a backup does. */
    void truncate(long offset) {
        batches.removeIf(batch -> batch.nextOffset() > offset);
        end = batches.isEmpty() ? 0 : batches.getLast().nextOffset();
        history.removeIf(entry -> entry.offset() >= end);
        leaderEpoch++;
    }

    void deleteRecords(long before) {
        start = before;
    }

    List<Entry> history() {
        return history;
    }

    /** Returns the remaining records from the offset on. */
    List<Entry> entries(long from) {
        return batches.stream()
                .flatMap(batch -> batch.entries().stream())
                .filter(entry -> entry.offset() >= from)
                .toList();
    }

    @Override
    public long startOffset() {
        return start;
    }

    @Override
    public long endOffset(Isolation isolation) {
        return end;
    }

    @Override
    public LogSlice read(long offset, int maxBytes, Isolation isolation) {
        if (offset < start || offset > end) {
            throw new OffsetOutOfRangeException("offset " + offset + " is out of range");
        }
        if (offset == end) {
            return new LogSlice(ByteBuffer.allocate(0), offset, end, List.of());
        }
        Batch batch = batches.stream()
                .filter(candidate -> candidate.nextOffset() > offset)
                .findFirst()
                .orElseThrow();
        return new LogSlice(encode(batch), batch.nextOffset(), end, List.of());
    }

    private static ByteBuffer encode(Batch batch) {
        ByteBuffer buffer = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        if (batch.entries().isEmpty()) {
            DefaultRecordBatch.writeEmptyHeader(
                    buffer,
                    RecordBatch.MAGIC_VALUE_V2,
                    RecordBatch.NO_PRODUCER_ID,
                    RecordBatch.NO_PRODUCER_EPOCH,
                    RecordBatch.NO_SEQUENCE,
                    batch.baseOffset(),
                    batch.nextOffset() - 1,
                    batch.leaderEpoch(),
                    TimestampType.CREATE_TIME,
                    0,
                    false,
                    false);
            return buffer.flip();
        }
        try (MemoryRecordsBuilder builder = MemoryRecords.builder(
                buffer,
                RecordBatch.MAGIC_VALUE_V2,
                Compression.NONE,
                TimestampType.CREATE_TIME,
                batch.baseOffset(),
                RecordBatch.NO_TIMESTAMP,
                batch.leaderEpoch())) {
            batch.entries()
                    .forEach(entry -> builder.appendWithOffset(
                            entry.offset(), entry.timestamp(), bytes(entry.key()), bytes(entry.value())));
            builder.overrideLastOffset(batch.nextOffset() - 1);
            return builder.build().buffer();
        }
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean awaitBeyond(long offset, Isolation isolation, Duration timeout) {
        return end > offset;
    }
}
