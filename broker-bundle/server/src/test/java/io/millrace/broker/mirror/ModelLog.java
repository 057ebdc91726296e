package io.millrace.broker.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.PartitionProducers.ActiveProducer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A log in memory with Kafka's rules for transactions and compaction. It reads and writes real batches. */
final class ModelLog implements RecordCursor.Log {

    /** @param value null for a tombstone */
    record Row(long offset, long time, String key, String value) {

        static Row of(Record record) {
            return new Row(record.offset(), record.timestamp(), text(record.key()), text(record.value()));
        }

        private static String text(ByteBuffer bytes) {
            return bytes == null ? null : UTF_8.decode(bytes).toString();
        }
    }

    /** @param marker null for data, and UNKNOWN for a control batch that compaction has emptied */
    private record Batch(long base, long last, long producer, long time, ControlRecordType marker, List<Row> rows) {

        MemoryRecords encode() {
            boolean transactional = producer >= 0;
            short epoch = (short) (transactional ? 0 : -1);
            ByteBuffer buffer = ByteBuffer.allocate(256);
            if (marker != null && marker != ControlRecordType.UNKNOWN) {
                return MemoryRecords.withEndTransactionMarker(
                        base, time, 0, producer, epoch, new EndTransactionMarker(marker, 0));
            }
            if (rows.isEmpty()) {
                DefaultRecordBatch.writeEmptyHeader(
                        buffer,
                        RecordBatch.MAGIC_VALUE_V2,
                        producer,
                        epoch,
                        epoch,
                        base,
                        last,
                        0,
                        TimestampType.CREATE_TIME,
                        time,
                        transactional,
                        marker != null);
                return MemoryRecords.readableRecords(buffer.flip());
            }
            MemoryRecordsBuilder builder = MemoryRecords.builder(
                    buffer,
                    RecordBatch.MAGIC_VALUE_V2,
                    Compression.NONE,
                    TimestampType.CREATE_TIME,
                    base,
                    -1,
                    producer,
                    epoch,
                    epoch,
                    transactional,
                    0);
            for (Row row : rows) {
                builder.appendWithOffset(
                        row.offset,
                        time,
                        row.key.getBytes(UTF_8),
                        row.value == null ? null : row.value.getBytes(UTF_8));
            }
            builder.overrideLastOffset(last);
            return builder.build();
        }
    }

    private record Transaction(long producer, List<Batch> batches, Batch marker) {}

    private final List<Batch> batches = new ArrayList<>();
    /** When compaction first saw that a tombstone or a marker may go. */
    private final Map<Long, Long> obsoleteSince = new HashMap<>();

    /** The first offset of each transaction that compaction has passed, by the offset of its marker. */
    private final TreeMap<Long, Long> cleanedTransactions = new TreeMap<>();

    private long start;
    private long end;

    @Override
    public long startOffset() {
        return start;
    }

    @Override
    public long endOffset() {
        return end;
    }

    void write(long producer, long time, List<String> keys, List<String> values) {
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            rows.add(new Row(end + i, time, keys.get(i), values.get(i)));
        }
        add(new Batch(end, end + rows.size() - 1, producer, time, null, rows));
    }

    void endTransaction(long producer, long time, ControlRecordType marker) {
        add(new Batch(end, end, producer, time, marker, List.of()));
    }

    void append(MemoryRecords records) {
        for (RecordBatch batch : records.batches()) {
            batch.ensureValid();
            List<Row> rows = new ArrayList<>();
            ControlRecordType marker = batch.isControlBatch() ? ControlRecordType.UNKNOWN : null;
            for (Record record : batch) {
                if (batch.isControlBatch()) {
                    marker = ControlRecordType.parse(record.key());
                } else {
                    rows.add(Row.of(record));
                }
            }
            add(new Batch(
                    batch.baseOffset(), batch.lastOffset(), batch.producerId(), batch.maxTimestamp(), marker, rows));
        }
    }

    private void add(Batch batch) {
        assertThat(batch.base).isGreaterThanOrEqualTo(end);
        batches.add(batch);
        end = batch.last + 1;
    }

    void deleteBefore(long offset) {
        start = Math.max(start, offset);
    }

    void truncateTo(long offset) {
        batches.removeIf(batch -> batch.last >= offset);
        end = batches.isEmpty() ? 0 : batches.getLast().last + 1;
        obsoleteSince.keySet().removeIf(at -> at >= end);
        start = Math.min(start, end);
        cleanedTransactions.tailMap(end).clear();
    }

    /** Returns whether a truncation would split a compacted transaction whose marker is at or after the second offset. */
    boolean cutsOffCleanedMarker(long truncateTo, long markersFrom) {
        return cleanedTransactions.tailMap(Math.max(truncateTo, markersFrom)).values().stream()
                .anyMatch(first -> first < truncateTo);
    }

    private List<Transaction> transactions() {
        Map<Long, List<Batch>> open = new LinkedHashMap<>();
        List<Transaction> all = new ArrayList<>();
        for (Batch batch : batches) {
            if (batch.marker != null) {
                all.add(new Transaction(batch.producer, open.getOrDefault(batch.producer, List.of()), batch));
                open.remove(batch.producer);
            } else if (batch.producer >= 0) {
                open.computeIfAbsent(batch.producer, _ -> new ArrayList<>()).add(batch);
            }
        }
        open.forEach((producer, written) -> all.add(new Transaction(producer, written, null)));
        return all;
    }

    private List<Transaction> aborted() {
        return transactions().stream()
                .filter(it -> it.marker != null && it.marker.marker == ControlRecordType.ABORT && !it.batches.isEmpty())
                .toList();
    }

    List<ActiveProducer> open() {
        return transactions().stream()
                .filter(it -> it.marker == null)
                .map(it -> new ActiveProducer(it.producer, (short) 0, 0, 0, 0, it.batches.getFirst().base))
                .toList();
    }

    long lastStableOffset() {
        return Math.max(start, open().isEmpty() ? end : open().getFirst().currentTransactionStart());
    }

    /** Returns the records from the start offset that are not aborted. */
    List<Row> rows(long before) {
        Set<Long> hidden = new HashSet<>();
        aborted().forEach(transaction -> transaction.batches.forEach(batch -> hidden.add(batch.base)));
        return batches.stream()
                .filter(batch -> !hidden.contains(batch.base))
                .flatMap(batch -> batch.rows.stream())
                .filter(row -> row.offset >= start && row.offset < before)
                .toList();
    }

    /** Returns whether the log has the record, aborted or not. */
    boolean holds(Row row) {
        return batches.stream().anyMatch(batch -> batch.rows.contains(row));
    }

    /** Includes the records before the start offset. */
    List<Row> committed() {
        List<Row> rows = new ArrayList<>();
        batches.stream().filter(batch -> batch.producer < 0).forEach(batch -> rows.addAll(batch.rows));
        transactions().stream()
                .filter(it -> it.marker != null && it.marker.marker == ControlRecordType.COMMIT)
                .forEach(it -> it.batches.forEach(batch -> rows.addAll(batch.rows)));
        return rows;
    }

    /** Returns the latest committed record of each key that is not deleted. */
    Map<String, Row> table() {
        Map<String, Row> table = new TreeMap<>();
        rows(lastStableOffset()).forEach(row -> table.compute(row.key, (_, _) -> row.value == null ? null : row));
        return table;
    }

    /** Cleans below the last stable offset, but never the last batch. Returns the tombstones that it removed. */
    List<Row> compact(long now, long deleteRetentionMs) {
        long limit = batches.isEmpty() ? 0 : Math.min(lastStableOffset(), batches.getLast().base);
        Map<String, Row> latest = new HashMap<>();
        rows(limit).forEach(row -> latest.put(row.key, row));
        List<Row> expired = latest.values().stream()
                .filter(row -> row.value == null && hasExpired(row.offset, now, deleteRetentionMs))
                .toList();
        Set<Row> kept = new HashSet<>(latest.values());
        expired.forEach(kept::remove);
        Map<Long, Batch> lastOfProducer = new HashMap<>();
        batches.forEach(batch -> lastOfProducer.put(batch.producer, batch));
        for (Transaction done : transactions()) {
            Batch marker = done.marker;
            if (marker != null && !done.batches.isEmpty() && done.batches.getFirst().base < limit) {
                cleanedTransactions.putIfAbsent(marker.base, done.batches.getFirst().base);
            }
            if (done.batches.isEmpty() && marker.base < limit && hasExpired(marker.base, now, deleteRetentionMs)) {
                int index = batches.indexOf(marker);
                batches.remove(index);
                if (marker.equals(lastOfProducer.get(marker.producer))) {
                    batches.add(
                            index,
                            new Batch(
                                    marker.base,
                                    marker.last,
                                    marker.producer,
                                    marker.time,
                                    ControlRecordType.UNKNOWN,
                                    List.of()));
                }
            }
        }
        batches.replaceAll(batch -> batch.last >= limit
                ? batch
                : new Batch(
                        batch.base,
                        batch.last,
                        batch.producer,
                        batch.time,
                        batch.marker,
                        batch.rows.stream().filter(kept::contains).toList()));
        batches.removeIf(batch -> batch.last < limit && batch.marker == null && batch.rows.isEmpty());
        return expired;
    }

    private boolean hasExpired(long offset, long now, long deleteRetentionMs) {
        return now - obsoleteSince.computeIfAbsent(offset, _ -> now) >= deleteRetentionMs;
    }

    /** Returns whole batches and then the start of another, as a broker does. */
    MemoryRecords fetch(long offset, int count) {
        assertThat(offset).isBetween(start, end);
        ByteBuffer buffer = ByteBuffer.allocate(256 * (count + 1));
        batches.stream()
                .filter(batch -> batch.last >= offset)
                .limit(count)
                .forEach(batch -> buffer.put(batch.encode().buffer()));
        if (buffer.position() > 0) {
            buffer.put(buffer.array(), 0, 30);
        }
        return MemoryRecords.readableRecords(buffer.flip());
    }

    @Override
    public RecordCursor.Chunk read(long offset) {
        return new RecordCursor.Chunk(SourceBatches.translate(fetch(offset, 5), 0), abortedFrom(offset, 0), true);
    }

    /** Returns a view like {@link SourceLog}, which learns of aborts only below the last stable offset. */
    RecordCursor.Log asSource(long mask) {
        return new RecordCursor.Log() {
            @Override
            public long startOffset() {
                return start;
            }

            @Override
            public long endOffset() {
                return end;
            }

            @Override
            public RecordCursor.Chunk read(long offset) {
                return readAsSource(offset, mask);
            }
        };
    }

    private RecordCursor.Chunk readAsSource(long offset, long mask) {
        long stableOffset = lastStableOffset();
        int stable = (int) batches.stream()
                .filter(batch -> batch.last >= offset && batch.last < stableOffset)
                .limit(5)
                .count();
        MemoryRecords records = SourceBatches.translate(fetch(offset, stable > 0 ? stable : 5), mask);
        return new RecordCursor.Chunk(records, stable > 0 ? abortedFrom(offset, mask) : List.of(), stable > 0);
    }

    private List<AbortedTransaction> abortedFrom(long offset, long mask) {
        return aborted().stream()
                .filter(it -> it.marker.base >= offset)
                .map(it -> new AbortedTransaction()
                        .setProducerId(it.producer ^ mask)
                        .setFirstOffset(it.batches.getFirst().base))
                .toList();
    }
}
