package io.millrace.sql.platform;

import io.millrace.api.log.LogReader;
import io.millrace.streams.flow.CommittedRecords;
import java.time.Duration;
import java.util.Iterator;
import org.apache.kafka.common.record.internal.Record;

/** What became of a transaction whose commit failed without saying so, as it can on Kafka during a fencing. */
enum CommitOutcome {
    COMMITTED,
    ABORTED,
    UNKNOWN;

    private static final int SLICE_BYTES = 1 << 20;

    /** Waits for the transaction's marker, and looks for the record that it wrote at the offset. */
    static CommitOutcome read(LogReader log, long offset, Duration timeout) {
        if (!new PartitionReader(log, offset).await(timeout)) {
            return UNKNOWN;
        }
        var slice = log.read(offset, SLICE_BYTES, LogReader.Isolation.READ_COMMITTED);
        if (has(new CommittedRecords(slice), offset)) {
            return COMMITTED;
        }
        // Compaction may have removed a committed record, so its absence alone proves nothing.
        var all = new CommittedRecords(log.read(offset, SLICE_BYTES, LogReader.Isolation.READ_UNCOMMITTED));
        return slice.nextOffset() > offset && has(all, offset) ? ABORTED : UNKNOWN;
    }

    private static boolean has(Iterator<Record> records, long offset) {
        while (records.hasNext()) {
            if (records.next().offset() == offset) {
                return true;
            }
        }
        return false;
    }
}
