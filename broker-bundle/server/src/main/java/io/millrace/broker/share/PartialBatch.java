package io.millrace.broker.share;

import io.millrace.broker.log.NativeLz4;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;

/** Copies some records of a batch into a batch with the same offsets, producer and compression, as compaction does. */
final class PartialBatch {

    private static final int INITIAL_BYTES = 1024;

    private PartialBatch() {}

    /**
     * @param deltas the offsets to keep, relative to the batch's first one
     * @return null if the batch has none of these records, or is damaged, which its consumer has to detect
     */
    static ByteBuffer of(ByteBuffer whole, BitSet deltas) {
        RecordBatch batch = MemoryRecords.readableRecords(whole).firstBatch();
        if (!batch.isValid()) {
            return null;
        }
        NativeLz4.loadFor(batch.compressionType());
        try (CloseableIterator<Record> records = batch.streamingIterator(BufferSupplier.NO_CACHING);
                MemoryRecordsBuilder part = MemoryRecords.builder(
                        ByteBuffer.allocate(INITIAL_BYTES),
                        batch.magic(),
                        Compression.of(batch.compressionType()).build(),
                        batch.timestampType(),
                        batch.baseOffset(),
                        batch.maxTimestamp(),
                        batch.producerId(),
                        batch.producerEpoch(),
                        batch.baseSequence(),
                        batch.isTransactional(),
                        batch.partitionLeaderEpoch())) {
            for (int delta = -1; delta < deltas.length() - 1 && records.hasNext(); ) {
                Record record = records.next();
                delta = (int) (record.offset() - batch.baseOffset());
                if (deltas.get(delta)) {
                    part.append(record);
                }
            }
            part.overrideLastOffset(batch.lastOffset());
            return part.numRecords() == 0 ? null : part.build().buffer();
        } catch (KafkaException | IllegalArgumentException _) {
            return null;
        }
    }
}
