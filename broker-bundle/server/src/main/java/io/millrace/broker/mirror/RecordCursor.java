package io.millrace.broker.mirror;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Reads the records of a log in order, including markers and aborted ones. Not thread-safe. */
final class RecordCursor {

    /** Port: the source's or the target's log. Each method may block, and throws if it cannot tell. */
    interface Log {

        long startOffset();

        long endOffset();

        /** Returns batches from the one that holds the offset; none at the end of the log. */
        Chunk read(long offset);
    }

    /** @param stable false if more of the records may be aborted than the list says */
    record Chunk(MemoryRecords records, List<AbortedTransaction> aborted, boolean stable) {}

    record Entry(RecordBatch batch, Record record, boolean aborted, boolean stable) {

        long offset() {
            return record.offset();
        }

        boolean isVisible() {
            return !aborted && !batch.isControlBatch();
        }

        /** Unlike a record that is only visible, this one cannot be aborted any more. */
        boolean isCommitted() {
            return isVisible() && (stable || !batch.isTransactional());
        }

        boolean matches(Entry other) {
            return offset() == other.offset()
                    && batch.baseOffset() == other.batch.baseOffset()
                    && batch.lastOffset() == other.batch.lastOffset()
                    && batch.producerId() == other.batch.producerId()
                    && record.timestamp() == other.record.timestamp()
                    && Objects.equals(record.key(), other.record.key())
                    && Objects.equals(record.value(), other.record.value())
                    && Arrays.equals(record.headers(), other.record.headers());
        }
    }

    private final Log log;
    private final long from;
    private final Deque<AbortedTransaction> laterAborts = new ArrayDeque<>();
    private final Set<Long> abortedProducers = new HashSet<>();
    private Iterator<? extends RecordBatch> batches = Collections.emptyIterator();
    private Iterator<Record> records = Collections.emptyIterator();
    private RecordBatch batch;
    private boolean stable;
    private long position;
    private boolean atEnd;
    private Entry current;

    RecordCursor(Log log, long from) {
        this.log = log;
        this.from = from;
        this.position = from;
        this.atEnd = from >= log.endOffset();
    }

    /** Returns the next record if it is before the offset, and otherwise null. */
    Entry peek(long before) {
        while (current == null && !atEnd) {
            if (records.hasNext()) {
                Record record = records.next();
                boolean aborted = batch.isTransactional() && abortedProducers.contains(batch.producerId());
                current = record.offset() < from ? null : new Entry(batch, record, aborted, stable);
            } else if (batches.hasNext()) {
                enter(batches.next());
            } else if (position >= before) {
                return null;
            } else {
                load(log.read(position));
            }
        }
        return current != null && current.offset() < before ? current : null;
    }

    void advance() {
        current = null;
    }

    private void load(Chunk chunk) {
        batches = chunk.records.batches().iterator();
        stable = chunk.stable;
        atEnd = !batches.hasNext();
        abortedProducers.clear();
        laterAborts.clear();
        chunk.aborted.stream()
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .forEach(laterAborts::add);
    }

    private void enter(RecordBatch next) {
        next.ensureValid();
        batch = next;
        position = next.nextOffset();
        records = next.iterator();
        while (!laterAborts.isEmpty() && laterAborts.peek().firstOffset() <= next.lastOffset()) {
            abortedProducers.add(laterAborts.remove().producerId());
        }
        if (next.isControlBatch()) {
            abortedProducers.remove(next.producerId());
        }
    }
}
