package io.millrace.broker.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/**
 * Verifies a run of batches with one read. Reading them one by one takes two system calls each, which dominates the
 * loading of logs with small batches, such as the coordinators'. It diagnoses nothing: it stops before anything unusual.
 */
final class IntactBatches {

    /** Below half of G1's smallest region, so that the buffer is an ordinary young object. */
    private static final int CHUNK_BYTES = 256 * 1024;

    /** Larger batches are read as cheaply one by one. */
    private static final int SMALL_BATCH_BYTES = 16 * 1024;

    private IntactBatches() {}

    /**
     * Skips batches that have valid checksums and consecutive offsets within the given range of offsets.
     *
     * @return the position of the last such batch that ends at or before {@code to}, or {@code from} if there is none.
     *     The caller continues there, and compares that batch's offsets with those of the next one.
     */
    static int skip(FileRecords file, int from, int to, long baseOffset, long endOffset) {
        int last = from;
        try {
            if (!startsWithSmallBatch(file, from)) {
                return from;
            }
            ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, to - from));
            while (true) {
                int start = last;
                int position = start;
                long nextOffset = -1;
                file.readInto(chunk.clear().limit(Math.min(chunk.capacity(), to - start)), start);
                for (RecordBatch batch : MemoryRecords.readableRecords(chunk).batches()) {
                    if (!isIntact(batch, baseOffset, endOffset)
                            || nextOffset >= 0 && batch.baseOffset() != nextOffset) {
                        return last;
                    }
                    last = position;
                    position += batch.sizeInBytes();
                    nextOffset = batch.nextOffset();
                }
                if (last == start || to - start <= chunk.capacity()) {
                    return last;
                }
            }
        } catch (IOException | KafkaException | IllegalArgumentException _) {
            return last;
        }
    }

    private static boolean startsWithSmallBatch(FileRecords file, int from) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(Records.LOG_OVERHEAD);
        file.readInto(header, from);
        return header.remaining() == Records.LOG_OVERHEAD && header.getInt(Records.SIZE_OFFSET) < SMALL_BATCH_BYTES;
    }

    private static boolean isIntact(RecordBatch batch, long baseOffset, long endOffset) {
        return batch.magic() == RecordBatch.MAGIC_VALUE_V2
                && batch.isValid()
                && batch.baseOffset() >= baseOffset
                && batch.lastOffset() >= batch.baseOffset()
                && batch.lastOffset() < endOffset;
    }
}
