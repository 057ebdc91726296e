package io.millrace.broker.log;

import io.millrace.broker.log.follow.CommitTracker;
import io.millrace.broker.log.follow.LogState;
import io.millrace.broker.log.follow.ReplicaRole;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;

/** A local log as tiered storage sees it. Thread-safe. Reads shared channels, so callers must never be interrupted. */
public final class LocalTier {

    /**
     * The batches of an offset range.
     *
     * @param newestTime from which retention counts; may read an index
     */
    public record Extent(long baseOffset, long endOffset, long bytes, LongSupplier newestTime) {}

    /** @param lastOffset of the abort marker */
    public record Aborted(long producerId, long firstOffset, long lastOffset) {}

    /**
     * What is needed to copy an extent.
     *
     * @param file a handle of its own, which the caller closes
     * @param aborted the transactions that overlap it, by first offset
     * @param epochs the start offsets of the leader epochs before its end
     * @param producers the snapshot at its end
     */
    public record Source(
            Extent extent,
            FileChannel file,
            long position,
            List<Aborted> aborted,
            SortedMap<Integer, Long> epochs,
            ByteBuffer producers) {}

    private final SegmentedLog log;
    private final LogLocks locks;
    private final Segments segments;
    private final LogOffsets offsets;
    private final LogTail tail;
    private final LeaderEpochs epochs;
    private final ReplicaRole role;

    LocalTier(
            SegmentedLog log,
            LogLocks locks,
            Segments segments,
            LogOffsets offsets,
            LogTail tail,
            LeaderEpochs epochs,
            ReplicaRole role) {
        this.log = log;
        this.locks = locks;
        this.segments = segments;
        this.offsets = offsets;
        this.tail = tail;
        this.epochs = epochs;
        this.role = role;
    }

    /** @throws KafkaStorageException if the log is offline */
    public static LocalTier of(PartitionLog log) {
        if (log instanceof SegmentedLog online && log.isOnline()) {
            return online.localTier();
        }
        throw new KafkaStorageException("partition " + log.topicPartition() + " is offline");
    }

    /** Returns the base offset of the active segment. */
    public long closedEnd() {
        return segments.active().baseOffset();
    }

    /** Returns the offset before which all records are committed, on this disk, and in no open transaction. */
    public long stableEnd() {
        return Math.min(offsets.settled(), log.flush().durableOffset());
    }

    /** Returns the batches from the offset on, by segment and without holes between them. None is empty. */
    public List<Extent> from(long offset) {
        List<Extent> extents = new ArrayList<>();
        long base = offset;
        for (Segment segment : segments.from(offset)) {
            long end = segment.endOffset();
            int bytes = end > base ? segment.bytes() - position(segment, base) : 0;
            if (bytes > 0) {
                extents.add(new Extent(base, end, bytes, segment::newestTime));
                base = end;
            }
        }
        return extents;
    }

    private static int position(Segment segment, long offset) {
        if (offset <= segment.baseOffset()) {
            return 0;
        }
        for (FileChannelRecordBatch batch : segment.batchesFrom(segment.positionBefore(offset))) {
            if (batch.lastOffset() >= offset) {
                return batch.position();
            }
        }
        return segment.bytes();
    }

    /** @param extent closed and stable */
    public Source open(Extent extent) throws IOException {
        long base = extent.baseOffset;
        long end = extent.endOffset;
        List<Aborted> aborted = segments.aborted(base, end).stream()
                .map(entry -> new Aborted(entry.producerId(), entry.firstOffset(), entry.lastOffset()))
                .sorted(Comparator.comparingLong(Aborted::firstOffset))
                .toList();
        locks.renaming().lock();
        try {
            Segment segment = segments.holding(end - 1);
            if (segment == null
                    || !log.isOnline()
                    || segment.endOffset() != end
                    || segment.bytes() - position(segment, base) != extent.bytes) {
                throw new IOException("the local segment that ends at offset " + end + " has changed");
            }
            ByteBuffer producers = log.producersAt(segments.after(segment).baseOffset());
            long position = segment.bytes() - extent.bytes;
            return new Source(
                    extent, FileChannel.open(segment.logFile()), position, aborted, epochs.before(end), producers);
        } finally {
            locks.renaming().unlock();
        }
    }

    /** Restarts the empty log of a leader with the state at the tiered end. Nothing may be appended meanwhile. */
    public void restartWith(LogState state, int leaderEpoch) {
        log.replica().restartWith(state);
        log.lead(leaderEpoch);
        CommitTracker commitment = role.commitTracker();
        if (commitment != null) {
            commitment.appended(true);
        }
    }

    /**
     * Closes the active segment if it has records and has reached the age. Record timestamps do not count: a backfill
     * would make a segment of every batch.
     *
     * @return when it will be that old; {@link Long#MAX_VALUE} if it is empty
     */
    public long rollAfter(long ageMs, long now) throws IOException {
        locks.appending().lock();
        try {
            Segment active = segments.active();
            if (active.bytes() == 0 || !log.takesRecords()) {
                return Long.MAX_VALUE;
            }
            long remaining = ageMs - Math.max(0, active.age(-1, now));
            if (remaining > 0) {
                return now + Math.min(remaining, Long.MAX_VALUE - now);
            }
            tail.roll();
            return Long.MAX_VALUE;
        } finally {
            locks.appending().unlock();
        }
    }
}
