package io.millrace.broker.log;

import io.millrace.broker.log.journal.JournaledLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Advances a log's durable offset, by a {@link #sync} of its segments or through the journal.
 *
 * <pre>
 * synced offset &lt;= durable offset &lt;= end offset
 * </pre>
 *
 * <p>The records between the first two are durable only in the journal. They get there in three steps: {@link #stage}
 * at the append, and {@link #beginCommit} and {@link #endCommit} around the journal's write.
 *
 * <p>Thread-safe, except where a method needs one of the {@link LogLocks}.
 */
final class LogFlush implements JournaledLog {

    /** Whether a {@link GroupCommit} has the log in its queue. */
    final AtomicBoolean isQueued = new AtomicBoolean();
    /** Whether a {@link GroupCommit} has a timer for the log. */
    final AtomicBoolean hasTimer = new AtomicBoolean();

    private final int partition;
    private final Uuid topicId;
    private final LogPlace place;
    private final Segments segments;
    private final LogOffsets offsets;
    private final DurableOffset durable;
    private final Availability availability;
    private final ReentrantLock syncLock;
    /** Guards all changes of what follows. */
    private final ReentrantLock appendLock;

    private final DirtySegments dirty = new DirtySegments();
    private final JournalCursor cursor = new JournalCursor();
    private final CommitPath path = new CommitPath();
    private volatile long syncedOffset;

    LogFlush(
            TopicPartition partition,
            Uuid topicId,
            LogPlace place,
            Segments segments,
            LogOffsets offsets,
            DurableOffset durable,
            Availability availability,
            LogLocks locks) {
        this.partition = partition.partition();
        this.topicId = topicId;
        this.place = place;
        this.segments = segments;
        this.offsets = offsets;
        this.durable = durable;
        this.availability = availability;
        this.syncLock = locks.flushing();
        this.appendLock = locks.appending();
    }

    /** While the log opens: its first segment is empty and durable, so even the first append can be journaled. */
    void created(Segment first) {
        cursor.advance(new LogPosition(first, 0, first.baseOffset()));
    }

    /** While the log opens: its segments are known to be synced up to the offset. */
    void recovered(long offset) {
        syncedOffset = offset;
        durable.set(offset);
    }

    @Override
    public Uuid topicId() {
        return topicId;
    }

    @Override
    public int partition() {
        return partition;
    }

    @Override
    public boolean isSynced(long offset) {
        return syncedOffset >= offset || offset > offsets.end() || availability.isDeleted();
    }

    long syncedOffset() {
        return syncedOffset;
    }

    long durableOffset() {
        return durable.get();
    }

    /** Returns whether its commits bypass the journal at present. */
    boolean isSyncedDirectly() {
        return path.isDirect();
    }

    DirtySegments dirty() {
        return dirty;
    }

    /** Changes when the log moves to another directory. */
    GroupCommit groupCommit() {
        return place.dir().groupCommit();
    }

    /** Returns the bytes that a commit would journal: 0 if none is needed, {@link Integer#MAX_VALUE} if it needs a sync. */
    int backlog() {
        if (!needsCommit()) {
            return 0;
        }
        appendLock.lock();
        try {
            if (!needsCommit()) {
                return 0;
            }
            Segment active = segments.active();
            boolean canJournal = cursor.isIn(active) && groupCommit().hasJournal();
            return canJournal ? Math.max(1, active.bytes() - cursor.get().position()) : Integer.MAX_VALUE;
        } finally {
            appendLock.unlock();
        }
    }

    /** Journals the batches of the last append from memory, which spares their commit a read. Needs the append lock. */
    void stage(long baseOffset, ByteBuffer batches) {
        int bytes = batches.remaining();
        path.appended(bytes);
        LogPosition end = end();
        if (!path.isDirect()
                && cursor.canStage(end.segment(), end.position() - bytes)
                && groupCommit().stage(this, baseOffset, end.offset(), batches)) {
            cursor.advance(end);
        }
    }

    /**
     * Starts a commit of all appends so far. The caller must {@linkplain JournalCommit#addTo add} it to the journal.
     *
     * @return empty if no commit is needed, or if it was passed on because this journal cannot take it
     */
    Optional<JournalCommit> beginCommit(GroupCommit caller) {
        appendLock.lock();
        try {
            if (!needsCommit()) {
                return Optional.empty();
            }
            if (caller != groupCommit()) {
                // The log has moved, and its recovery would not read the former directory's journal.
                groupCommit().request(this);
                return Optional.empty();
            }
            JournalCommit commit = new JournalCommit(this, cursor.get(), end());
            if (!cursor.isIn(segments.active()) || !caller.fitsJournal(commit.unstagedBytes())) {
                caller.requestSync(this);
                return Optional.empty();
            }
            path.commitStarted(caller.directSyncBytes());
            cursor.setCopying(commit.unstagedBytes() > 0);
            return Optional.of(commit);
        } finally {
            appendLock.unlock();
        }
    }

    /** Ends the copy of a commit's unstaged batches. */
    void endCopy(LogPosition end, boolean succeeded) {
        appendLock.lock();
        try {
            cursor.setCopying(false);
            if (succeeded) {
                cursor.advance(end);
            }
        } finally {
            appendLock.unlock();
        }
    }

    /** The journal has made the log durable up to the offset. A sync may have been faster. */
    void endCommit(long offset, long writeNanos) {
        appendLock.lock();
        try {
            if (availability.isOnline() && offset > durable.get()) {
                groupCommit().times().flushed(writeNanos, offset - durable.get());
                advanceDurable(offset);
            }
        } finally {
            appendLock.unlock();
        }
        notifyWaiters();
    }

    /** Syncs all appends so far. A failure takes the log offline, because what is on the disk is then unknown. */
    @Override
    public void sync() {
        syncLock.lock();
        try {
            Optional<DirtySegments.Sync> sync = beginSync();
            if (sync.isEmpty()) {
                return;
            }
            runTimed(sync.get());
            endSync(sync.get());
        } catch (IOException | RuntimeException e) {
            availability.fail("cannot be synced to disk", e);
        } catch (Error e) {
            availability.fail("cannot be synced to disk", new IOException(e));
            throw e;
        } finally {
            syncLock.unlock();
        }
        notifyWaiters();
    }

    private Optional<DirtySegments.Sync> beginSync() {
        appendLock.lock();
        try {
            if (!availability.isOnline() || syncedOffset == offsets.end()) {
                return Optional.empty();
            }
            path.commitStarted(groupCommit().directSyncBytes());
            Segment active = segments.active();
            return Optional.of(dirty.beginSync(end(), !cursor.isIn(active) && syncedOffset <= active.baseOffset()));
        } finally {
            appendLock.unlock();
        }
    }

    private void runTimed(DirtySegments.Sync sync) throws IOException {
        GroupCommit commits = groupCommit();
        long records = Math.max(0, sync.end().offset() - durable.get());
        long start = System.nanoTime();
        commits.pendingSyncs().started(this, start);
        try {
            sync.run(place.folder());
        } finally {
            commits.pendingSyncs().ended(this);
        }
        commits.times().flushed(System.nanoTime() - start, records);
    }

    private void endSync(DirtySegments.Sync sync) {
        appendLock.lock();
        try {
            dirty.endSync(sync);
            syncedOffset = sync.end().offset();
            cursor.advance(sync.end());
            if (syncedOffset >= durable.get()) {
                advanceDurable(syncedOffset);
            }
        } finally {
            appendLock.unlock();
        }
    }

    /**
     * Durably cancels the journal's entries from the offset on, and journals nothing until {@link #endTruncation}. The
     * caller must hold none of the log's locks, because the journal may have to sync this log first.
     */
    void beginTruncation(long offset) throws IOException {
        withAppendLock(cursor::suspend);
        try {
            groupCommit().truncate(this, offset);
        } catch (IOException | RuntimeException e) {
            withAppendLock(cursor::resume);
            throw e;
        }
    }

    /** Fails the waits for records that are about to be truncated. {@link #notifyWaiters} must follow. */
    void abortWaitsAbove(long offset) {
        durable.abortWaitsAbove(offset);
    }

    /** The log now ends with this segment, which is synced. Needs all locks, and {@link #notifyWaiters} must follow. */
    void endTruncation(Segment active) {
        syncedOffset = active.endOffset();
        cursor.resume();
        cursor.advance(new LogPosition(active, active.bytes(), active.endOffset()));
        durable.set(active.endOffset());
    }

    /** Readers come first, because a producer may fetch its record as soon as it is acknowledged. */
    void notifyWaiters() {
        offsets.tell();
        durable.signal();
    }

    /** In this order, so that a record that is seen as durable is also readable. */
    private void advanceDurable(long offset) {
        offsets.durable(offset);
        durable.set(offset);
    }

    private boolean needsCommit() {
        return availability.isOnline() && durable.get() < offsets.end();
    }

    private LogPosition end() {
        Segment active = segments.active();
        return new LogPosition(active, active.bytes(), offsets.end());
    }

    private void withAppendLock(Runnable action) {
        appendLock.lock();
        try {
            action.run();
        } finally {
            appendLock.unlock();
        }
    }
}
