package io.millrace.broker.log;

import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The CRC check for code that uses the records it reads. A log checks each batch only once, and leaves later corruption
 * to its readers, as Kafka leaves it to the consumer.
 *
 * @param bytes the size of the batches before the first corrupt or partial one
 * @param nextOffset the offset after them
 */
public record ValidBatches(int bytes, long nextOffset) {

    /** Checks the batches that a read at the offset returned. The buffer's position is unchanged. */
    public static ValidBatches of(ByteBuffer batches, long offset) {
        int bytes = 0;
        long next = offset;
        try {
            for (RecordBatch batch :
                    MemoryRecords.readableRecords(batches.slice()).batches()) {
                batch.ensureValid();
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
        log.replica().verify(offset, 1);
        return new CorruptRecordException("the batch at offset " + offset + " is corrupt; see 'millrace status'");
    }
}
