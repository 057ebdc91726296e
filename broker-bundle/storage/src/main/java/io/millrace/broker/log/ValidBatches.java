package io.millrace.broker.log;

import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The check for code that uses the records it reads. A log checks each batch only once, and leaves later corruption to
 * its readers, as Kafka leaves it to the consumer. The CRC does not cover a batch's base offset, so that is compared
 * with the neighboring batches and the log's end.
 *
 * @param bytes the size of the batches before the first corrupt or partial one
 * @param nextOffset the offset after them
 */
public record ValidBatches(int bytes, long nextOffset) {

    /** Usually enough for the following batch, which may be needed to tell that a base offset is wrong. */
    static final int VERIFY_BYTES = 1024 * 1024;

    /**
     * Checks the batches that a read at the offset returned. The buffer's position is unchanged.
     *
     * @param endOffset no batch of the read may end after it
     */
    public static ValidBatches of(ByteBuffer batches, long offset, long endOffset) {
        int bytes = 0;
        long next = offset;
        // Set while the last batch follows a gap, which is either compaction or a wrong base offset.
        ValidBatches beforeGap = null;
        try {
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(batches.slice()).batches()) {
                batch.ensureValid();
                boolean overlaps = bytes == 0 ? batch.nextOffset() <= offset : batch.baseOffset() < next;
                if (overlaps && beforeGap != null) {
                    return beforeGap;
                }
                if (overlaps || batch.nextOffset() > endOffset) {
                    break;
                }
                beforeGap = batch.baseOffset() > next ? new ValidBatches(bytes, next) : null;
                bytes += batch.sizeInBytes();
                next = batch.nextOffset();
            }
        } catch (CorruptRecordException _) {
            // The read that begins at this batch reports it.
        }
        return new ValidBatches(bytes, next);
    }

    /**
     * Returns the error for a corrupt batch at the offset. The log is marked as damaged if its own file has the
     * corruption, which starts the repair from another replica.
     */
    public static CorruptRecordException reportCorrupt(PartitionLog log, long offset) {
        log.replica().verify(offset, VERIFY_BYTES);
        return new CorruptRecordException("the batch at offset " + offset + " is corrupt; see 'millrace status'");
    }
}
