package io.millrace.broker.log;

import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Validates batches that {@linkplain PartitionLog.Origin#IMPORT keep their offsets}. Unlike a producer's, they may be
 * empty, lack offsets, be of any age and have a log append time.
 */
record ImportedBatches(TopicPartition partition, LogLimits limits) {

    /** Leaves room for the records that follow. */
    private static final long MAX_OFFSET = Long.MAX_VALUE / 2;

    /**
     * Validates the batches, and gives them the leader epoch.
     *
     * @throws OffsetOutOfRangeException if they begin before the log's end offset
     */
    void prepare(MemoryRecords records, long endOffset, int leaderEpoch) {
        if (records.sizeInBytes() < DefaultRecordBatch.RECORD_BATCH_OVERHEAD
                || records.validBytes() != records.sizeInBytes()) {
            throw new CorruptRecordException(
                    partition + ": " + records.sizeInBytes() + " bytes are not a sequence of complete record batches");
        }
        long next = 0;
        for (MutableRecordBatch batch : records.batches()) {
            BatchValidator.checkFormat(partition, batch, limits);
            checkHeader(batch, next);
            long maxTimestamp = checkRecords(batch);
            // Retention and searches by time rely on it.
            if (batch.timestampType() == TimestampType.CREATE_TIME) {
                batch.setMaxTimestamp(TimestampType.CREATE_TIME, maxTimestamp);
            }
            batch.setPartitionLeaderEpoch(leaderEpoch);
            next = batch.nextOffset();
        }
        long first = records.firstBatch().baseOffset();
        if (first < endOffset) {
            throw new OffsetOutOfRangeException(
                    partition + ": the batches begin at offset " + first + ", but the log ends at " + endOffset);
        }
    }

    private void checkHeader(RecordBatch batch, long minOffset) {
        if (batch.producerId() != RecordBatch.NO_PRODUCER_ID || batch.isTransactional() || batch.isControlBatch()) {
            throw invalid(batch, "belongs to a producer or a transaction; import committed records without them");
        }
        long lastOffsetDelta = batch.lastOffset() - batch.baseOffset();
        if (batch.baseOffset() < minOffset
                || batch.baseOffset() > MAX_OFFSET
                || lastOffsetDelta < 0
                || lastOffsetDelta == Integer.MAX_VALUE) {
            throw invalid(
                    batch,
                    "ends at offset " + batch.lastOffset() + "; offsets must rise from " + minOffset + " to at most "
                            + MAX_OFFSET);
        }
        if (batch.countOrNull() < 0) {
            throw invalid(batch, "declares " + batch.countOrNull() + " records");
        }
    }

    /** @return the greatest timestamp */
    private long checkRecords(RecordBatch batch) {
        long maxTimestamp = RecordBatch.NO_TIMESTAMP;
        long previous = -1;
        try (UnpackedRecords records = BatchValidator.unpack(partition, batch, limits)) {
            for (int left = batch.countOrNull(); left > 0; left--) {
                records.next();
                if (records.offsetDelta() <= previous
                        || batch.baseOffset() + records.offsetDelta() > batch.lastOffset()) {
                    throw invalid(batch, "has a record with offset delta " + records.offsetDelta());
                }
                if (limits.compacted() && !records.hasKey()) {
                    throw invalid(batch, "has a record without a key, which cleanup.policy=compact does not allow");
                }
                previous = records.offsetDelta();
                maxTimestamp = Math.max(maxTimestamp, records.timestamp());
            }
            if (!records.isAtEnd()) {
                throw invalid(batch, "declares " + batch.countOrNull() + " records but has more");
            }
        }
        return maxTimestamp;
    }

    private InvalidRecordException invalid(RecordBatch batch, String problem) {
        return new InvalidRecordException(partition + ": the batch at offset " + batch.baseOffset() + " " + problem);
    }
}
