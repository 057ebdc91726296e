package io.millrace.streams.checkpoint;

import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogSlice;
import io.millrace.api.log.OffsetOutOfRangeException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongFunction;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads a job's input partition in order, and fails if the partition has lost records that were read, even after it has
 * grown past them again. As in KIP-320, the position is validated at the start and whenever the leader epoch changes.
 * The last batch is compared instead of its leader epoch, because a node that lost its log may use an epoch again.
 *
 * <p>One thread reads, and another may call {@link #lastBatchBefore}.
 */
public final class TruncationDetector implements LogReader {

    /** A wait does not reveal that the log ends before the position, so every so often a read follows it. */
    static final int WAITS_PER_READ = 10;

    private final LogReader reader;
    private final LongFunction<RuntimeException> truncated;
    private final Queue<BatchIdentity> readAhead = new ConcurrentLinkedQueue<>();
    private Optional<BatchIdentity> lastProcessed;
    private Optional<BatchIdentity> lastRead;
    private int leaderEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
    private boolean validated;
    private volatile boolean suspect;
    private long emptyWaits;

    /**
     * @param lastBatch of an earlier run, if this one continues where that ended
     * @param truncated returns the failure, given the last offset of the lost batch
     */
    public TruncationDetector(
            LogReader reader, Optional<BatchIdentity> lastBatch, LongFunction<RuntimeException> truncated) {
        this.reader = reader;
        this.lastProcessed = lastBatch;
        this.lastRead = lastBatch;
        this.suspect = lastBatch.filter(BatchIdentity::suspect).isPresent();
        this.truncated = truncated;
    }

    /** Returns the last batch with a record before the position, and forgets the earlier ones. */
    public Optional<BatchIdentity> lastBatchBefore(long position) {
        while (!readAhead.isEmpty() && readAhead.element().baseOffset() < position) {
            lastProcessed = Optional.of(readAhead.remove());
        }
        return lastProcessed.map(batch -> batch.withSuspect(suspect));
    }

    @Override
    public long startOffset() {
        return reader.startOffset();
    }

    @Override
    public long endOffset(Isolation isolation) {
        return reader.endOffset(isolation);
    }

    @Override
    public LogSlice read(long offset, int maxBytes, Isolation isolation) {
        LogSlice slice = reader.read(offset, maxBytes, isolation);
        boolean isFirst = true;
        for (RecordBatch batch : batches(slice)) {
            if (isFirst) {
                validated &= batch.partitionLeaderEpoch() == leaderEpoch;
                if (!validate()) {
                    return new LogSlice(ByteBuffer.allocate(0), offset, slice.endOffset(), List.of());
                }
                isFirst = false;
            }
            leaderEpoch = batch.partitionLeaderEpoch();
            // A coordinator writes a lost marker again, and compaction changes the offsets of a batch in an old format.
            if (!batch.isControlBatch() && batch.magic() >= RecordBatch.MAGIC_VALUE_V2) {
                lastRead = Optional.of(BatchIdentity.of(batch));
                readAhead.add(lastRead.get());
            }
        }
        return slice;
    }

    /** @throws OffsetOutOfRangeException if the log has stayed shorter than the offset for some waits */
    @Override
    public boolean awaitBeyond(long offset, Isolation isolation, Duration timeout) throws InterruptedException {
        validate();
        boolean hasRecords = reader.awaitBeyond(offset, isolation, timeout);
        if (!hasRecords && ++emptyWaits % WAITS_PER_READ == 0) {
            reader.read(offset, 1, isolation);
        }
        return hasRecords;
    }

    /** Returns false if the batch cannot be read yet, as from a remote store. */
    private boolean validate() {
        validated = validated || lastRead.map(this::validate).orElse(true);
        return validated;
    }

    private boolean validate(BatchIdentity expected) {
        // The log may start or end within the batch.
        Optional<LogSlice> slice = readAt(expected.baseOffset()).or(() -> readAt(expected.lastOffset()));
        // Without it, retention has deleted the batch. If the log ends before it instead, the next read fails.
        boolean isLost = expected.suspect();
        if (slice.isPresent()) {
            Iterator<? extends RecordBatch> found = batches(slice.get()).iterator();
            if (!found.hasNext()) {
                return false;
            }
            isLost = expected.isReplacedBy(found.next());
        }
        suspect = isLost;
        if (isLost) {
            throw truncated.apply(expected.lastOffset());
        }
        lastRead = Optional.of(expected.withSuspect(false));
        return true;
    }

    private Optional<LogSlice> readAt(long offset) {
        try {
            return Optional.of(reader.read(offset, 1, Isolation.READ_UNCOMMITTED));
        } catch (OffsetOutOfRangeException _) {
            return Optional.empty();
        }
    }

    private static Iterable<? extends RecordBatch> batches(LogSlice slice) {
        return MemoryRecords.readableRecords(slice.batches().duplicate()).batches();
    }
}
