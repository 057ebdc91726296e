package io.millrace.broker.log;

import io.millrace.broker.log.clean.CleanableLog;
import io.millrace.broker.log.file.ClosedLog;
import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.log.follow.LogState;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;

/**
 * A log's files where they change as a whole, not by what is appended: what is deleted goes, a cleaned segment takes the place of others, all of them
 * move to another folder. Readers go on meanwhile. Thread-safe.
 */
final class LogFiles {

    /** Makes a copy of this log's folder complete, which is durable and has the log's name on return. */
    interface Completion {
        PartitionFolder finish() throws IOException;
    }

    private final TopicPartition partition;
    private final LogPlace place;
    private final LogLocks locks;
    private final Segments segments;
    private final LogOffsets offsets;
    private final LeaderEpochs epochs;
    private final LogTail tail;
    private final LogReplay replay;
    private final LogFlush flush;
    private final LogCheckpoint checkpoint;
    private final Availability availability;
    private final OpenSegments openSegments;
    private final SegmentManifest manifest;
    /** The lowest offset at which the log was cut since the cleaner asked. */
    private final AtomicLong cutAt = new AtomicLong(Long.MAX_VALUE);

    LogFiles(TopicPartition partition, LogPlace place, LogLocks locks, Segments segments, LogOffsets offsets, LeaderEpochs epochs, LogTail tail,
            LogReplay replay, LogFlush flush, LogCheckpoint checkpoint, Availability availability, OpenSegments openSegments, SegmentManifest manifest) {
        this.partition = partition;
        this.place = place;
        this.locks = locks;
        this.segments = segments;
        this.offsets = offsets;
        this.epochs = epochs;
        this.tail = tail;
        this.replay = replay;
        this.flush = flush;
        this.checkpoint = checkpoint;
        this.availability = availability;
        this.openSegments = openSegments;
        this.manifest = manifest;
    }

    PartitionFolder folder() {
        return place.folder();
    }

    Segments segments() {
        return segments;
    }

    SegmentManifest manifest() {
        return manifest;
    }

    /** What the next start may rely on. */
    ClosedLog closed() {
        Segment active = segments.active();
        return new ClosedLog(offsets.end(), active.baseOffset(), active.bytes(), offsets.start());
    }

    /** To be held by whoever makes or removes files in the folder. */
    ReentrantLock renaming() {
        return locks.renaming();
    }

    /** @see PartitionLog#deleteBefore */
    long deleteBefore(long offset) {
        locks.appending().lock();
        try {
            availability.check();
            if (offset > offsets.highWatermark() || offset < 0) {
                throw new OffsetOutOfRangeException(partition + ": cannot delete before offset " + offset + ", the high watermark is " + offsets.highWatermark());
            }
            if (offset > offsets.start()) {
                place.folder().writeStartOffset(offset);
                offsets.startAt(offset);
            }
        } catch (IOException e) {
            throw new KafkaStorageException(partition + ": cannot store the new log start offset: " + e, e);
        } finally {
            locks.appending().unlock();
        }
        return offsets.start();
    }

    /**
     * @return segments that are no longer part of the log, to be closed when nobody can be reading them any more
     * @see PartitionLog#truncateTo
     */
    List<Segment> truncateTo(long offset, LogLimits limits) {
        requireSpace();
        if (offset < offsets.end()) {
            announceCut(offset);
        }
        return change(offset, offset, () -> {
            if (offset >= offsets.end()) {
                return forgetEpochs();
            }
            return offset < segments.first().baseOffset() ? beginAnew(offset) : cut(offset, limits.indexIntervalBytes());
        });
    }

    /** Likewise. @see PartitionLog#restartAt */
    List<Segment> restartAt(long offset) {
        requireSpace();
        announceCut(0);
        return change(0, offset, () -> beginAnew(offset));
    }

    /** Likewise. @see io.millrace.broker.log.follow.ReplicaStorage#restartWith */
    List<Segment> restartWith(LogState state) {
        long offset = state.offset();
        ProducerStates producers = new ProducerStates(partition);
        if (state.producers() != null && !producers.restore(state.producers().duplicate())) {
            throw new CorruptRecordException(partition + ": the producer snapshot for offset " + offset + " is damaged");
        }
        requireSpace();
        announceCut(0);
        return change(0, offset, () -> {
            checkpoint.lower(place, partition, 0);
            manifest.invalidateFrom(0);
            List<Segment> old = List.copyOf(segments.all());
            old.forEach(Segment::detach);
            unlink(old);
            // The old records must not return beside the new state, and the new segment must not exist without it.
            DurableFile.syncFolder(place.folder().path());
            checkpoint.beginAt(offset, producers.snapshot(), state.epochs());
            replaceEnd(old, tail.emptyAt(offset), offset);
            manifest.truncatedTo(0);
            offsets.startAt(offset);
            return old;
        });
    }

    /** A cut writes a little, and one that does not come to its end would take the log offline. Whoever follows a leader tries again later. */
    private void requireSpace() {
        DiskSpace space = place.dir().space();
        space.look();
        space.check();
    }

    /** Before any lock is taken: the journal may have to wait for this log. A crash now leaves the log as it is, or without some of its end. */
    private void announceCut(long offset) {
        try {
            flush.beginTruncation(offset);
        } catch (IOException e) {
            throw new KafkaStorageException(partition + ": cannot truncate to offset " + offset + " now: " + e, e);
        }
    }

    private List<Segment> change(long known, long offset, Callable<List<Segment>> cut) {
        locks.renaming().lock();
        locks.flushing().lock();
        locks.appending().lock();
        try {
            // Before the cleaner checkpoint is lowered, so that the cleaner cannot raise it again.
            cutAt.accumulateAndGet(known, Math::min);
            flush.abortWaitsAbove(known);
            flush.sync();
            availability.check();
            try {
                return cut.call();
            } catch (Exception e) {
                throw availability.fail("could not be truncated to offset " + offset, e);
            }
        } finally {
            locks.appending().unlock();
            locks.flushing().unlock();
            locks.renaming().unlock();
            flush.notifyWaiters();
        }
    }

    /** @see CleanableLog#takeCut */
    long takeCut() {
        return cutAt.getAndSet(Long.MAX_VALUE);
    }

    /** As {@link #takeCut}, but leaves it to be taken. */
    long pendingCut() {
        return cutAt.get();
    }

    /** An epoch may be known that began at the end, and no records of it: whoever leads next knows nothing of it. */
    private List<Segment> forgetEpochs() throws IOException {
        epochs.truncateTo(offsets.end());
        return List.of();
    }

    private List<Segment> cut(long offset, int indexIntervalBytes) throws IOException {
        checkpoint.lower(place, partition, offset);
        List<Segment> old = List.copyOf(segments.from(offset));
        Segment holding = old.getFirst();
        manifest.invalidateFrom(holding.baseOffset());
        if (holding.baseOffset() >= offset) {
            return replaceEnd(old, removeAndBegin(old, offset), offset);
        }
        old.forEach(Segment::detach);
        unlink(old.subList(1, old.size()));
        // Otherwise a power failure could keep the truncation and restore the later segments, with a hole between them.
        DurableFile.syncFolder(place.folder().path());
        return replaceEnd(old, Segment.cut(holding, offset, openSegments, indexIntervalBytes), offset);
    }

    private List<Segment> beginAnew(long offset) throws IOException {
        checkpoint.lower(place, partition, 0);
        manifest.invalidateFrom(0);
        List<Segment> old = List.copyOf(segments.all());
        replaceEnd(old, removeAndBegin(old, offset), 0);
        offsets.startAt(offset);
        return old;
    }

    private Segment removeAndBegin(List<Segment> old, long offset) throws IOException {
        old.forEach(Segment::detach);
        unlink(old);
        return tail.emptyAt(offset);
    }

    /** The last one first, so that a crash leaves no hole. */
    private static void unlink(List<Segment> old) throws IOException {
        for (Segment segment : old.reversed()) {
            segment.unlink();
        }
    }

    /** @param known from there on nothing is true any more of what stands beside the segments */
    private List<Segment> replaceEnd(List<Segment> old, Segment active, long known) throws IOException {
        // What is beside a file that was cut must not come back either, once the recovery point has passed the cut.
        DurableFile.syncFolder(place.folder().path());
        long end = active.endOffset();
        // Lower than the cut if a batch reached beyond it.
        checkpoint.lower(place, partition, end);
        if (end < place.folder().startOffset()) {
            place.folder().writeStartOffset(end);
        }
        cutAt.accumulateAndGet(Math.min(known, end), Math::min);
        segments.replace(old, active);
        flush.dirty().removeAll(old);
        flush.dirty().add(active);
        checkpoint.forget(old);
        checkpoint.cutTo(Math.min(known, end), replay);
        offsets.cutTo(end);
        flush.endTruncation(active);
        manifest.truncatedTo(Math.min(known, end));
        return old;
    }

    /**
     * Takes out segments that retention no longer wants.
     *
     * @param before the segments that end by this offset go too
     * @param gone empty; receives the segments, which the caller deletes after the delay even if this fails
     */
    void retire(LogLimits limits, boolean mayBeTiered, long before, long now, List<Segment> gone) throws IOException {
        locks.renaming().lock();
        try {
            long until = unlistExpired(retention(limits, before, now));
            retireBefore(until, limits, mayBeTiered, before, now, gone);
        } finally {
            locks.renaming().unlock();
        }
    }

    private Retention retention(LogLimits limits, long before, long now) {
        return new Retention(limits, segments.bytes(), Math.max(before, offsets.start()), offsets.settled(), now);
    }

    /**
     * Removes expired segments from the manifest. That syncs, so it is done before appends are blocked.
     *
     * @return the base offset of the first sealed segment to retain, or {@code Long.MAX_VALUE}
     */
    private long unlistExpired(Retention retention) throws IOException {
        Segment first = segments.first();
        Segment active = segments.active();
        Segment retained = first;
        while (retained != active && isExpired(retained, retention)) {
            retained = segments.after(retained);
        }
        if (retained != first) {
            manifest.invalidate(0, retained.baseOffset());
        }
        // The manifest cannot list the active segment or a later one while the renaming lock is held.
        return retained == active ? Long.MAX_VALUE : retained.baseOffset();
    }

    private void retireBefore(long until, LogLimits limits, boolean mayBeTiered, long before, long now, List<Segment> gone) throws IOException {
        locks.appending().lock();
        try {
            Retention retention = retention(limits, before, now);
            for (Segment segment = segments.first(); segment.baseOffset() < until && isExpired(segment, retention); segment = segments.first()) {
                if (segments.count() == 1) {
                    tail.roll();
                }
                if (mayBeTiered) {
                    keepStateAfter(segment);
                }
                // First what may fail: a segment that is taken out and is not behind the start leaves a hole, and who reads there reads nothing for ever.
                segment.retire();
                segments.remove(segment);
                flush.dirty().removeAll(List.of(segment));
                checkpoint.forget(List.of(segment));
                gone.add(segment);
                offsets.startAt(Math.max(offsets.start(), segments.first().baseOffset()));
            }
            if (!gone.isEmpty()) {
                manifest.startedAt(offsets.start());
                if (!mayBeTiered) {
                    epochs.startAt(offsets.start());
                }
            }
        } finally {
            locks.appending().unlock();
        }
    }

    private boolean isExpired(Segment first, Retention retention) {
        Segment next = segments.after(first);
        boolean lacksRecords = next != null && manifest.lostFrom(first.baseOffset()).orElse(Long.MAX_VALUE) < next.baseOffset();
        return lacksRecords ? retention.takesIncomplete(first, next) : retention.takes(first, next == null);
    }

    /** The segment's records live on in the remote tier, so its producers and leader epochs still count. */
    private void keepStateAfter(Segment first) throws IOException {
        try {
            checkpoint.storeStateAt(segments.all().stream().skip(1).findFirst().orElseThrow().baseOffset(), replay, partition);
        } catch (IOException e) {
            // On a full disk, only the deletion makes room.
            if (!Shortage.SPACE.isWhy(e)) {
                throw e;
            }
        }
    }

    /** Removes what was taken out, after the delay. A log that was cut since may have begun another segment of that name. */
    void delete(Segment gone) throws IOException {
        locks.renaming().lock();
        try {
            gone.delete(segments.begins(gone.baseOffset()));
        } finally {
            locks.renaming().unlock();
        }
    }

    /**
     * Lets readers see a segment, which is whole on disk, in the place of others, whose files the caller closes when nobody can be reading them any
     * more. With {@code renaming} held.
     */
    void replace(List<Segment> old, long baseOffset, long endOffset) {
        Segment with = Segment.sealed(place.folder(), baseOffset, endOffset, openSegments);
        locks.flushing().lock();
        locks.appending().lock();
        try {
            flush.dirty().removeAll(old);
            checkpoint.forget(old);
            segments.replace(old, with);
        } finally {
            locks.appending().unlock();
            locks.flushing().unlock();
        }
    }

    /**
     * Goes on in a copy in another folder. Appends wait meanwhile, and nothing changes in this one; on failure the log stays here.
     *
     * @return the folder where the log was
     */
    PartitionFolder relocate(LogDir to, Completion completion) throws IOException {
        PartitionFolder before;
        locks.renaming().lock();
        locks.flushing().lock();
        locks.appending().lock();
        try {
            flush.sync();
            availability.check();
            checkpoint.store(true);
            before = place.folder();
            PartitionFolder after = completion.finish();
            segments.all().forEach(segment -> segment.moveTo(after));
            checkpoint.moveTo(after);
            place.moveTo(after, to);
        } finally {
            locks.appending().unlock();
            locks.flushing().unlock();
            locks.renaming().unlock();
        }
        return before;
    }
}
