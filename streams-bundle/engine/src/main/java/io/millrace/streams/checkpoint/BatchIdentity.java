package io.millrace.streams.checkpoint;

import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Distinguishes a record batch from one that has taken its offsets after the log was truncated.
 *
 * @param suspect set once a loss was seen. The batch then counts as lost unless it is found unchanged, so that retention
 *     and compaction cannot remove the evidence.
 */
public record BatchIdentity(long baseOffset, long lastOffset, long producerId, long crc, boolean suspect) {

    static BatchIdentity of(RecordBatch batch) {
        return new BatchIdentity(batch.baseOffset(), batch.lastOffset(), batch.producerId(), batch.checksum(), false);
    }

    public BatchIdentity withSuspect(boolean value) {
        return new BatchIdentity(baseOffset, lastOffset, producerId, crc, value);
    }

    /**
     * Compaction may remove a batch. It changes the CRC if it removes records or sets a delete horizon, but never the
     * offsets or the producer.
     *
     * @param found the first batch of a read at one of this batch's offsets
     */
    boolean isReplacedBy(RecordBatch found) {
        if (found.baseOffset() > lastOffset) {
            return suspect;
        }
        if (found.baseOffset() != baseOffset || found.lastOffset() != lastOffset || found.producerId() != producerId) {
            return true;
        }
        boolean isCompacted =
                !ChangelogTail.isComplete(found) || found.deleteHorizonMs().isPresent();
        return found.checksum() != crc && (suspect || !isCompacted);
    }
}
