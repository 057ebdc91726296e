package io.millrace.broker.log;

import io.millrace.api.log.OrderedBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/**
 * The check for code that uses the records it reads. A log checks each batch only once, and leaves later corruption to
 * its readers, as Kafka leaves it to the consumer.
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
        return check(MemoryRecords.readableRecords(batches.slice()), offset, endOffset, _ -> {});
    }

    /** As {@link #of}, but returns the valid batches. */
    public static List<RecordBatch> list(Records read, long offset, long endOffset) {
        List<RecordBatch> batches = new ArrayList<>();
        long nextOffset = check(read, offset, endOffset, batches::add).nextOffset();
        batches.removeIf(batch -> batch.nextOffset() > nextOffset);
        return batches;
    }

    /** @param accepted may receive one batch more than is valid, if only the next shows that it is misplaced */
    private static ValidBatches check(Records read, long offset, long endOffset, Consumer<RecordBatch> accepted) {
        OrderedBatches ordered = new OrderedBatches(offset, endOffset);
        try {
            for (RecordBatch batch : read.batches()) {
                batch.ensureValid();
                if (!ordered.add(batch.baseOffset(), batch.nextOffset(), batch.sizeInBytes())) {
                    break;
                }
                accepted.accept(batch);
            }
        } catch (CorruptRecordException _) {
            // The read that begins at this batch reports it.
        }
        return new ValidBatches(ordered.bytes(), ordered.nextOffset());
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
