package io.millrace.streams.checkpoint;

import io.millrace.api.log.LogSlice;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Checks that the changelog records after a local checkpoint have consecutive offsets. A gap is left by compaction or
 * retention. It may have been a tombstone, and then the checkpoint would bring a deleted key back. Not thread-safe.
 */
public final class ChangelogTail {

    private final long end;
    private long next;

    /**
     * @param offset the checkpoint's offset
     * @param end    the offset up to which the store is restored
     */
    public ChangelogTail(long offset, long end) {
        this.next = offset;
        this.end = end;
    }

    /** Checks the next slice, and returns why the checkpoint cannot be used, or empty if no record is missing so far. */
    public Optional<String> problem(LogSlice slice) {
        for (RecordBatch batch :
                MemoryRecords.readableRecords(slice.batches().duplicate()).batches()) {
            if (next < end && batch.nextOffset() > next) {
                if (batch.baseOffset() > next || !isComplete(batch)) {
                    return gap();
                }
                next = batch.nextOffset();
            }
        }
        return next < Math.min(end, slice.nextOffset()) ? gap() : Optional.empty();
    }

    /** Compaction keeps the first and last offset of a batch when it removes records. */
    static boolean isComplete(RecordBatch batch) {
        Integer count = batch.countOrNull();
        return count != null && count == batch.nextOffset() - batch.baseOffset();
    }

    private Optional<String> gap() {
        return Optional.of("records from offset " + next + " on were compacted or deleted after it was taken");
    }
}
