package io.millrace.broker.share;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.RemoteReadException;
import io.millrace.broker.log.ValidBatches;
import io.millrace.broker.share.queue.Batches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;

/**
 * Reads the batches of a log for one acquisition. They pass through a reused buffer to be examined; those that are
 * delivered whole go to the socket as a slice of the segment file, if they are adjacent. Of any other batch, only the
 * acquired records are sent. Not thread-safe.
 */
final class LogBatches implements Batches, AutoCloseable {

    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int SLICE_BYTES = 2 << 20;
    /** Up to this size, one write of copied bytes is cheaper than splicing a file. */
    private static final int COPY_BYTES = 32 * 1024;

    private static final int ATTRIBUTES_OFFSET = 21;
    private static final int PRODUCER_ID_OFFSET = 43;
    private static final int TRANSACTIONAL = 0x10;
    private static final int CONTROL = 0x20;
    private static final Queue<ByteBuffer> BUFFERS = new ArrayBlockingQueue<>(8);

    /** @param copy the bytes of a {@link PartialBatch}; null for whole batches in the slice */
    private record Part(FileRecords slice, int position, int bytes, ByteBuffer copy) {}

    private final PartitionLog log;
    private final boolean committed;
    private final long limit;
    private final Consumer<Long> malformed;
    private final List<Part> delivered = new ArrayList<>();
    /** Slices of remote records, which stay readable only until {@link #close}. */
    private final List<Records> remote = new ArrayList<>();

    private FileRecords slice;
    /** Of the next batch in the slice. */
    private int position;
    /** Holds the slice's bytes from {@link #buffered} on. */
    private ByteBuffer buffer;

    private int buffered;
    private List<AbortedTransaction> aborted = List.of();
    private long wanted;
    private Entry current;
    /** The offsets of the current batch that are to be delivered, relative to its first. */
    private final BitSet acquired = new BitSet();

    /** @param malformed receives the offsets of records with a malformed delivery time, in ascending order */
    LogBatches(PartitionLog log, GroupSettings settings, Consumer<Long> malformed) {
        this.log = log;
        this.committed = settings.readsCommitted();
        this.limit = settings.limit(log);
        this.malformed = malformed;
    }

    @Override
    public long limit() {
        return limit;
    }

    @Override
    public Batch at(long offset) {
        addCurrent();
        try {
            return find(offset);
        } catch (RemoteReadException e) {
            throw new NotLoadedException(e);
        } catch (KafkaStorageException | CorruptRecordException e) {
            if (delivered.isEmpty()) {
                throw e;
            }
            // The records that are already acquired must be delivered, or each attempt would use up one of theirs.
            throw new NotLoadedException(e);
        }
    }

    private Batch find(long offset) {
        wanted = offset;
        while (true) {
            boolean follows = current != null && offset == current.last + 1;
            // Far ahead, the offset index is faster than walking.
            boolean walks = slice != null
                    && position < slice.sizeInBytes()
                    && (follows || isBuffered(position, DefaultRecordBatch.RECORD_BATCH_OVERHEAD));
            if (!walks && !open(offset)) {
                return null;
            }
            current = new Entry(bytes(position, DefaultRecordBatch.RECORD_BATCH_OVERHEAD));
            position += current.bytes;
            if (current.last >= offset || !walks || follows) {
                requireValid(offset);
                return current;
            }
        }
    }

    /** A consumer would reject the records of a corrupt batch, although another replica may have them intact. */
    private void requireValid(long offset) {
        // The offsets of a gap are never delivered, so the next batch must confirm it.
        boolean overlapsNext = current.first > offset
                && position < slice.sizeInBytes()
                && bytes(position, Long.BYTES).getLong(0) <= current.last;
        ValidBatches valid = ValidBatches.of(bytes(current.position, current.bytes), offset, limit);
        if (overlapsNext || valid.bytes() == 0) {
            throw damaged();
        }
    }

    private boolean open(long offset) {
        Records records;
        if (committed) {
            PartitionLog.Committed read = log.readCommitted(offset, SLICE_BYTES, limit, true);
            records = read.records();
            aborted = read.aborted();
        } else {
            records = log.read(offset, SLICE_BYTES, limit, true);
        }
        if (offset < log.local().startOffset()) {
            remote.add(records);
        }
        slice = records.sizeInBytes() == 0 ? null : (FileRecords) records;
        position = 0;
        buffered = Integer.MAX_VALUE;
        return slice != null;
    }

    private boolean isBuffered(int from, int length) {
        return from >= buffered && from + length <= buffered + buffer.limit();
    }

    private ByteBuffer bytes(int from, int length) {
        if (!isBuffered(from, length)) {
            if (buffer == null) {
                buffer = BUFFERS.poll();
            }
            if (buffer == null || buffer.capacity() < length) {
                returnBuffer();
                buffer = ByteBuffer.allocate(Math.max(length, BUFFER_BYTES));
            }
            read(slice, from, buffer.clear().limit(Math.min(buffer.capacity(), slice.sizeInBytes() - from)));
            buffered = from;
            if (buffer.limit() < length) {
                throw damaged();
            }
        }
        return buffer.slice(from - buffered, length);
    }

    private void read(FileRecords from, int at, ByteBuffer into) {
        try {
            from.readInto(into, at);
        } catch (IOException e) {
            throw new KafkaStorageException(log.topicPartition() + " cannot be read: " + e, e);
        }
    }

    private KafkaStorageException damaged() {
        return new KafkaStorageException(log.topicPartition() + ": "
                + ValidBatches.reportCorrupt(log, wanted).getMessage());
    }

    @Override
    public void deliver(long first, long last) {
        acquired.set((int) (first - current.first), (int) (last - current.first) + 1);
    }

    private void addCurrent() {
        if (acquired.isEmpty()) {
            return;
        }
        ByteBuffer partial = acquired.cardinality() > current.last - current.first
                ? null
                : PartialBatch.of(bytes(current.position, current.bytes), acquired);
        acquired.clear();
        Part previous = delivered.isEmpty() ? null : delivered.getLast();
        if (partial != null) {
            delivered.add(new Part(slice, current.position, partial.remaining(), partial));
        } else if (previous != null
                && previous.copy == null
                && previous.slice.equals(slice)
                && previous.position + previous.bytes == current.position) {
            delivered.set(
                    delivered.size() - 1, new Part(slice, previous.position, previous.bytes + current.bytes, null));
        } else {
            delivered.add(new Part(slice, current.position, current.bytes, null));
        }
    }

    /** Returns the delivered batches. */
    Records records() {
        addCurrent();
        int total = delivered.stream().mapToInt(Part::bytes).sum();
        if (delivered.size() == 1 && delivered.getFirst().copy == null && total > COPY_BYTES && remote.isEmpty()) {
            return delivered.getFirst().slice.slice(delivered.getFirst().position, total);
        }
        ByteBuffer copy = ByteBuffer.allocate(total);
        for (Part part : delivered) {
            if (part.copy != null) {
                copy.put(part.copy);
            } else if (part.slice.equals(slice) && isBuffered(part.position, part.bytes)) {
                copy.put(buffer.slice(part.position - buffered, part.bytes));
            } else {
                read(part.slice, part.position, copy.slice(copy.position(), part.bytes));
                copy.position(copy.position() + part.bytes);
            }
        }
        return MemoryRecords.readableRecords(copy.flip());
    }

    @Override
    public void close() {
        remote.forEach(log::release);
        returnBuffer();
    }

    private void returnBuffer() {
        if (buffer != null && buffer.capacity() == BUFFER_BYTES) {
            BUFFERS.offer(buffer);
        }
    }

    private final class Entry implements Batch {

        private final int position = LogBatches.this.position;
        private final long first;
        private final long last;
        private final int bytes;
        private final boolean deliverable;
        private DeliveryTimes times;

        Entry(ByteBuffer header) {
            first = header.getLong(0);
            last = first + header.getInt(DefaultRecordBatch.LAST_OFFSET_DELTA_OFFSET);
            bytes = Records.LOG_OVERHEAD + header.getInt(Records.SIZE_OFFSET);
            if (last < first
                    || bytes < DefaultRecordBatch.RECORD_BATCH_OVERHEAD
                    || bytes > slice.sizeInBytes() - position) {
                throw damaged();
            }
            short attributes = header.getShort(ATTRIBUTES_OFFSET);
            deliverable = (attributes & CONTROL) == 0
                    && header.getInt(DefaultRecordBatch.RECORDS_COUNT_OFFSET) > 0
                    && !((attributes & TRANSACTIONAL) != 0 && isAborted(header.getLong(PRODUCER_ID_OFFSET)));
        }

        /** The slice's list lacks the ends of the transactions, so the log is asked about a batch that may be in one. */
        private boolean isAborted(long producerId) {
            Predicate<AbortedTransaction> contains =
                    one -> one.producerId() == producerId && one.firstOffset() <= first;
            if (aborted.stream().noneMatch(contains)) {
                return false;
            }
            PartitionLog.Committed now = log.readCommitted(last, 1, last + 1, true);
            log.release(now.records());
            return now.records().sizeInBytes() == 0 || now.aborted().stream().anyMatch(contains);
        }

        @Override
        public long first() {
            return first;
        }

        @Override
        public long last() {
            return last;
        }

        @Override
        public int bytes() {
            return bytes;
        }

        @Override
        public boolean isDeliverable() {
            return deliverable;
        }

        @Override
        public boolean hasDelays() {
            if (times == null) {
                times = new DeliveryTimes(LogBatches.this.bytes(position, bytes));
                times.malformed().forEach(delta -> malformed.accept(first + delta));
            }
            return !times.isEmpty();
        }

        @Override
        public long deliverAt(long offset) {
            return hasDelays() ? times.at((int) (offset - first)) : 0;
        }
    }
}
