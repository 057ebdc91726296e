package io.millrace.broker.log;

import io.millrace.broker.log.format.PlaceholderBatch;
import java.util.Iterator;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/** Reads a leader's compacted log for a follower. */
public final class ReplicaReads {

    private ReplicaReads() {}

    /**
     * Reads like {@link PartitionLog#read}, but never begins with a {@link PlaceholderBatch} that the log has. The
     * follower would reject one that overlaps its log, and would seem to diverge after one that spans leader epochs.
     * It gets a gap instead, or a placeholder that fits if no batch follows.
     */
    public static Records skippingPlaceholders(PartitionLog log, long offset, int maxBytes, long end) {
        Records fitting = null;
        long from = offset;
        while (true) {
            Records records = log.read(from, maxBytes, end, true);
            Iterator<? extends RecordBatch> batches = records.batchIterator();
            RecordBatch first = batches.hasNext() ? batches.next() : null;
            if (first == null || !PlaceholderBatch.is(first)) {
                return first == null && fitting != null ? fitting : records;
            }
            long last = first.lastOffset();
            fitting = PlaceholderBatch.of(Math.max(offset, first.baseOffset()), last, log.epochAt(last));
            from = last + 1;
        }
    }
}
