package io.millrace.broker.log;

import java.util.List;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Finds the greatest timestamp among the records themselves. Indexes and batch headers only bound it, because they
 * outlive the records that DeleteRecords and compaction remove.
 */
final class GreatestTimestamp {

    private final long startOffset;
    private final long endOffset;
    private long greatest = RecordBatch.NO_TIMESTAMP;

    private GreatestTimestamp(long startOffset, long endOffset) {
        this.startOffset = startOffset;
        this.endOffset = endOffset;
    }

    /** Returns -1 if no record in the range has a timestamp. Reads only segments whose bound exceeds what it has found. */
    static long of(List<Segment> newestFirst, long startOffset, long endOffset) {
        GreatestTimestamp search = new GreatestTimestamp(startOffset, endOffset);
        for (Segment segment : newestFirst) {
            if (segment.maxTimestamp() > search.greatest) {
                segment.batchesFrom(segment.positionBefore(startOffset)).forEach(search::add);
            }
        }
        return search.greatest;
    }

    private void add(FileChannelRecordBatch batch) {
        if (batch.maxTimestamp() <= greatest || batch.lastOffset() < startOffset || batch.baseOffset() >= endOffset) {
            return;
        }
        batch.ensureValid();
        NativeLz4.loadFor(batch.compressionType());
        for (Record record : batch) {
            if (record.offset() >= startOffset && record.offset() < endOffset) {
                greatest = Math.max(greatest, record.timestamp());
            }
        }
    }
}
