package io.millrace.broker.log.clean;

import org.apache.kafka.common.record.internal.MemoryRecords.RecordFilter;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Which records and batches outlive a cleaning. Of each key the last record stays; a tombstone and a marker without data stay for
 * {@code delete.retention.ms} from the cleaning that met them first, which writes the time of their end into their batch (KIP-534). The
 * {@link RequiredBatches} stay, if need be empty. Decides only; no clock, no I/O.
 */
final class RecordRetention extends RecordFilter {

    private final OffsetMap latest;
    private final CleanedTransactions transactions;
    private final RequiredBatches required;
    private final long until;
    private final boolean retainsTombstones;
    private long bytesLeftInGroup;
    private boolean batchGoes;

    /**
     * @param until where this cleaning ends: the batch before it stays, so that the log's end is found
     * @param bytesLeftInGroup from the first batch to be checked to the end of the segments that become one. Their last batch stays, if need be empty:
     *     recovery takes a missing end for lost and restores it from the journal, and it finishes an interrupted swap up to that batch
     */
    RecordRetention(long now, long deleteRetentionMs, OffsetMap latest, CleanedTransactions transactions, RequiredBatches required, long until,
            boolean retainsTombstones, long bytesLeftInGroup) {
        super(now, deleteRetentionMs);
        this.latest = latest;
        this.transactions = transactions;
        this.required = required;
        this.until = until;
        this.retainsTombstones = retainsTombstones;
        this.bytesLeftInGroup = bytesLeftInGroup;
    }

    @Override
    protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
        batch.ensureValid();
        boolean needless = transactions.pass(batch);
        batchGoes = needless && (!batch.isControlBatch() || isOver(batch));
        BatchRetention retention;
        bytesLeftInGroup -= batch.sizeInBytes();
        if (required.pass(batch) || batch.nextOffset() == until || bytesLeftInGroup == 0) {
            retention = BatchRetention.RETAIN_EMPTY;
        } else {
            retention = batchGoes ? BatchRetention.DELETE : BatchRetention.DELETE_EMPTY;
        }
        return new BatchRetentionResult(retention, needless && batch.isControlBatch());
    }

    private boolean isOver(RecordBatch batch) {
        return !retainsTombstones && batch.deleteHorizonMs().isPresent() && batch.deleteHorizonMs().getAsLong() <= currentTime;
    }

    @Override
    protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
        if (batchGoes) {
            return false;
        }
        if (batch.isControlBatch() || record.offset() > latest.latestOffset()) {
            return true;
        }
        // What was written without a key before the topic was compacted has nobody to outlive.
        return record.hasKey() && record.offset() >= latest.get(record.key()) && (record.hasValue() || !isOver(batch));
    }
}
