package io.millrace.streams.checkpoint;

import org.apache.kafka.common.record.internal.RecordBatch;

/** Distinguishes a record batch from one that has taken its offsets after the log was truncated. */
public record BatchIdentity(long baseOffset, long lastOffset, long producerId, long maxTimestamp) {

    static BatchIdentity of(RecordBatch batch) {
        return new BatchIdentity(batch.baseOffset(), batch.lastOffset(), batch.producerId(), batch.maxTimestamp());
    }

    /**
     * Compaction may remove a batch, or some of its records and with them its greatest timestamp. It changes neither
     * the offsets nor the producer of a batch.
     *
     * @param found the first batch of a read at the base offset
     */
    boolean isReplacedBy(RecordBatch found) {
        if (found.baseOffset() > lastOffset) {
            return false;
        }
        return found.baseOffset() != baseOffset
                || found.lastOffset() != lastOffset
                || found.producerId() != producerId
                || (ChangelogTail.isComplete(found) && found.maxTimestamp() != maxTimestamp);
    }
}
