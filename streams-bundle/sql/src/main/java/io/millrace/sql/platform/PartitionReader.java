package io.millrace.sql.platform;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import io.millrace.api.log.OffsetOutOfRangeException;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.streams.flow.CommittedRecords;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.record.internal.Record;

/** Reads the committed records of one partition in order. For one thread. */
public final class PartitionReader {

    private static final int SLICE_BYTES = 500 << 10;
    private static final Duration WAIT = Duration.ofMillis(200);
    /** Reads of tiered records that may come back empty in a row. Each waits up to a second for the store. */
    private static final int MAX_EMPTY_READS = 20;

    private final LogReader log;
    private Iterator<Record> records = Collections.emptyIterator();
    private Record head;
    private long position;
    private long sliceEnd;
    private boolean failsOnLoss;
    private boolean waitsForStore;
    private int emptyReads;
    private LongConsumer memory = _ -> {};
    private int sliceBytes;

    public PartitionReader(LogReader log, long from) {
        this.log = log;
        this.position = from;
        this.sliceEnd = from;
    }

    /** Makes it an error if records are deleted before they are read. */
    public PartitionReader withoutGaps() {
        failsOnLoss = true;
        return this;
    }

    /** Waits for the remote store until the statement is cancelled, instead of failing after some seconds. */
    public PartitionReader waitingForStore() {
        waitsForStore = true;
        return this;
    }

    /** Reports each change in the heap that the reader holds. The receiver may throw to refuse more. */
    public PartitionReader accountedTo(LongConsumer memory) {
        this.memory = memory;
        return this;
    }

    /** Frees the records that were read ahead. A later call reads them again. */
    public void release() {
        records = Collections.emptyIterator();
        head = null;
        sliceEnd = position;
        memory.accept(-sliceBytes);
        sliceBytes = 0;
    }

    public LogReader log() {
        return log;
    }

    /** The offset after the last record, including those of open transactions. */
    public long highWatermark() {
        return log.endOffset(LogReader.Isolation.READ_UNCOMMITTED);
    }

    /** The offset up to which records can be read without waiting. */
    public long stableOffset() {
        return log.endOffset(LogReader.Isolation.READ_COMMITTED);
    }

    /** Whether the leader's log ends before the offset. A new leader's high watermark may lag, so that proves nothing. */
    public boolean endsBefore(long offset) {
        if (highWatermark() >= offset) {
            return false;
        }
        try {
            var _ = log.read(offset, 1, LogReader.Isolation.READ_UNCOMMITTED);
            return false;
        } catch (OffsetOutOfRangeException _) {
            return log.startOffset() <= offset;
        }
    }

    /** Returns the next record before an offset, or null. It waits for open transactions before that offset. */
    public Record next(long end, Cancellation cancellation) {
        while (position < end) {
            if (head == null && records.hasNext()) {
                head = records.next();
            }
            if (head == null) {
                position = Math.max(position, sliceEnd);
                release();
                cancellation.check();
                if (position < end && await(WAIT)) {
                    read();
                } else if (position < end && endsBefore(end)) {
                    throw new SqlException(SqlState.IO_ERROR, "the topic has lost records; see 'millrace status'");
                }
            } else if (head.offset() >= end) {
                return null;
            } else {
                Record record = head;
                head = null;
                if (record.offset() >= position) {
                    position = record.offset() + 1;
                    return record;
                }
            }
        }
        if (position >= sliceEnd) {
            release();
        }
        return null;
    }

    public void forEach(long end, Consumer<Record> action) {
        Cancellation never = new Cancellation();
        for (Record record = next(end, never); record != null; record = next(end, never)) {
            action.accept(record);
        }
    }

    /** Returns a stable offset after all that is written now. A commit returns before its marker is written. */
    public long settledOffset(Cancellation cancellation) {
        long written = highWatermark();
        while (written > 0 && !new PartitionReader(log, written - 1).await(WAIT)) {
            cancellation.check();
        }
        return stableOffset();
    }

    /** Returns whether there is something to read. */
    public boolean await(Duration timeout) {
        try {
            return log.awaitBeyond(position, LogReader.Isolation.READ_COMMITTED, timeout);
        } catch (InterruptedException e) {
            throw Node.interrupted(e);
        }
    }

    private void read() {
        try {
            LogSlice slice = log.read(position, SLICE_BYTES, LogReader.Isolation.READ_COMMITTED);
            int bytes = slice.batches().remaining();
            memory.accept(bytes);
            sliceBytes = bytes;
            records = new CommittedRecords(slice);
            sliceEnd = slice.nextOffset();
            emptyReads = sliceEnd == position && position < slice.endOffset() ? emptyReads + 1 : 0;
            if (emptyReads >= MAX_EMPTY_READS && !waitsForStore) {
                emptyReads = 0;
                throw new SqlException(
                        SqlState.IO_ERROR,
                        "the remote store does not deliver the topic's records; see 'millrace status', and try again");
            }
        } catch (OffsetOutOfRangeException e) {
            if (log.startOffset() <= position) {
                throw new SqlException(SqlState.IO_ERROR, "the topic was truncated or deleted while it was read", e);
            }
            if (failsOnLoss) {
                throw new SqlException(
                        SqlState.SERIALIZATION_FAILURE,
                        "changes were deleted before they were read; try again, or raise the history of the source",
                        e);
            }
            position = log.startOffset();
        }
    }
}
