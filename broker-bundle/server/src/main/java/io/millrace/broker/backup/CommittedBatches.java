package io.millrace.broker.backup;

import io.millrace.api.broker.BackupReader.Batches;
import io.millrace.api.broker.BackupReader.Sink;
import io.millrace.broker.tier.RemoteIndex.Aborted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Filters the batches of a log, in order. It drops markers and aborted transactions, and removes the producer from the
 * rest, so that another cluster can store them. Offsets stay. Not thread-safe.
 */
final class CommittedBatches {

    /** Positions in a batch of message format 2. The producer's id, epoch and sequence are adjacent. */
    private static final int CRC = 17;

    private static final int ATTRIBUTES = 21;
    private static final int PRODUCER = 43;
    private static final int TRANSACTIONAL_FLAG = 0x10;

    private final Sink sink;
    /** The last offset of each aborted transaction, by producer and first offset. Null until it is known. */
    private Map<Long, NavigableMap<Long, Long>> aborted;

    private long nextOffset;

    /** @param offset batches that end by it are left out */
    CommittedBatches(long offset, Sink sink) {
        this.nextOffset = offset;
        this.sink = sink;
    }

    /** Takes a part of the log whose aborted transactions are known. */
    void read(Batches batches, List<Aborted> transactions) throws IOException {
        aborted = byProducer(transactions);
        batches.read(nextOffset, this::accept);
    }

    /**
     * Takes the end of the log. If it has transactions, it is read twice, because only later batches tell how they end.
     *
     * @param offset where this part begins
     * @param committing the producers whose open transactions are committed
     */
    void readTail(Batches batches, long offset, long endOffset, Set<Long> committing) throws IOException {
        aborted = null;
        batches.read(Math.max(offset, nextOffset), bytes -> {
            RecordBatch batch = parse(bytes);
            if (aborted == null && batch.isTransactional()) {
                aborted = byProducer(findAborted(batches, batch.baseOffset(), committing));
            }
            accept(bytes);
        });
        if (nextOffset < endOffset) {
            sink.accept(emptyBatch(endOffset - 1));
        }
    }

    private static List<Aborted> findAborted(Batches batches, long offset, Set<Long> committing) throws IOException {
        List<Aborted> found = new ArrayList<>();
        Map<Long, Long> open = new HashMap<>();
        batches.read(offset, bytes -> {
            RecordBatch batch = parse(bytes);
            if (batch.isControlBatch()) {
                // Compaction empties a marker only when none of its records is left.
                for (Record marker : batch) {
                    Long first = open.remove(batch.producerId());
                    if (first != null && ControlRecordType.parse(marker.key()) == ControlRecordType.ABORT) {
                        found.add(new Aborted(batch.producerId(), first, batch.baseOffset()));
                    }
                }
            } else if (batch.isTransactional() && batch.countOrNull() > 0) {
                open.putIfAbsent(batch.producerId(), batch.baseOffset());
            }
        });
        open.keySet().removeAll(committing);
        open.forEach((producer, first) -> found.add(new Aborted(producer, first, Long.MAX_VALUE)));
        return found;
    }

    private static Map<Long, NavigableMap<Long, Long>> byProducer(List<Aborted> transactions) {
        Map<Long, NavigableMap<Long, Long>> ranges = new HashMap<>();
        for (Aborted transaction : transactions) {
            ranges.computeIfAbsent(transaction.producerId(), _ -> new TreeMap<>())
                    .put(transaction.firstOffset(), transaction.lastOffset());
        }
        return ranges;
    }

    private void accept(ByteBuffer bytes) throws IOException {
        RecordBatch batch = parse(bytes);
        if (batch.isControlBatch() || batch.countOrNull() == 0 || isAborted(batch)) {
            return;
        }
        nextOffset = batch.nextOffset();
        sink.accept(batch.hasProducerId() ? withoutProducer(bytes) : bytes);
    }

    private boolean isAborted(RecordBatch batch) {
        NavigableMap<Long, Long> ranges = batch.isTransactional() ? aborted.get(batch.producerId()) : null;
        Map.Entry<Long, Long> range = ranges == null ? null : ranges.floorEntry(batch.lastOffset());
        return range != null && batch.baseOffset() < range.getValue();
    }

    static RecordBatch parse(ByteBuffer bytes) {
        return MemoryRecords.readableRecords(bytes).firstBatch();
    }

    private static ByteBuffer withoutProducer(ByteBuffer bytes) {
        bytes.putShort(ATTRIBUTES, (short) (bytes.getShort(ATTRIBUTES) & ~TRANSACTIONAL_FLAG));
        bytes.duplicate()
                .position(PRODUCER)
                .putLong(RecordBatch.NO_PRODUCER_ID)
                .putShort(RecordBatch.NO_PRODUCER_EPOCH)
                .putInt(RecordBatch.NO_SEQUENCE);
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().position(ATTRIBUTES));
        return bytes.putInt(CRC, (int) crc.getValue());
    }

    /** Takes up the offset, so that the log ends where the original did and consumers can reach that end. */
    private static ByteBuffer emptyBatch(long offset) {
        ByteBuffer header = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                header,
                RecordBatch.MAGIC_VALUE_V2,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                offset,
                offset,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return header.flip();
    }
}
