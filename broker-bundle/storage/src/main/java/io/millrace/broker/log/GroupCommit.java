package io.millrace.broker.log;

import io.millrace.broker.log.journal.Journal;
import io.millrace.broker.log.journal.JournaledLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Routes the commit requests of a log directory's logs to its {@link JournalCommitter} or its {@link SegmentSyncer}.
 * Both serve many logs together. Thread-safe.
 */
final class GroupCommit implements AutoCloseable {

    private static final int DIRECT_SYNC_DIVISOR = 25;

    private final FlushTimes times;
    private final PendingSyncs pendingSyncs = new PendingSyncs();
    private final SegmentSyncer<LogFlush> syncer;
    /** Has no thread until a log with {@code flush.ms} needs it. */
    private final ScheduledExecutorService timer;
    /** Null if the journal is disabled, as is its committer. */
    private final Journal journal;

    private final JournalCommitter committer;

    /** @param onFailure receives the journal's I/O errors */
    GroupCommit(FlushTimes times, Journal journal, LogThreads threads, Consumer<Exception> onFailure) {
        this.times = times;
        this.syncer = new SegmentSyncer<>(threads, LogFlush::sync);
        this.timer = threads.scheduler("flush-timer");
        this.journal = journal;
        this.committer = journal == null ? null : new JournalCommitter(this, journal, threads, onFailure);
    }

    /** Requests a commit of everything that the log has when the commit starts. */
    void request(LogFlush log) {
        if (usesJournal(log)) {
            committer.request(log);
        } else {
            requestSync(log);
        }
    }

    /** Like {@link #request}, but may block for one write of the journal. */
    void commit(LogFlush log) {
        if (!usesJournal(log) || !committer.tryCommitNow(log)) {
            request(log);
        }
    }

    void requestSync(LogFlush log) {
        syncer.request(log);
    }

    /** Requests a commit after the delay, unless one is already scheduled. */
    void requestAfter(LogFlush log, long millis) {
        if (log.hasTimer.compareAndSet(false, true)) {
            Runnable expire = () -> {
                log.hasTimer.set(false);
                request(log);
            };
            timer.schedule(expire, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Adds batches to the journal's next frame, or returns false. This requests no commit. */
    boolean stage(LogFlush log, long baseOffset, long endOffset, ByteBuffer batches) {
        int bytes = batches.remaining();
        try {
            return fitsJournal(bytes)
                    && journal.add(
                            log,
                            baseOffset,
                            endOffset,
                            bytes,
                            buffer -> buffer.put(batches).flip());
        } catch (IOException impossibleFromMemory) {
            throw new UncheckedIOException(impossibleFromMemory);
        }
    }

    /** See {@link JournalCommitter#truncate}. */
    void truncate(JournaledLog log, long endOffset) throws IOException {
        if (hasJournal()) {
            committer.truncate(log, endOffset);
        }
    }

    /** See {@link JournalCommitter#checkActiveFile}. */
    void checkJournal() {
        if (hasJournal()) {
            committer.checkActiveFile();
        }
    }

    Optional<String> journalFailure() {
        return hasJournal() ? journal.failure() : Optional.empty();
    }

    boolean hasJournal() {
        return journal != null;
    }

    private boolean usesJournal(LogFlush log) {
        return hasJournal() && !log.isSyncedDirectly();
    }

    /** Larger writes are cheaper to sync in their segment than to write twice. */
    boolean fitsJournal(int bytes) {
        return hasJournal() && bytes <= journal.frameBytes() / 2;
    }

    /**
     * Returns the threshold of {@link CommitPath}: about 40 KB, where both paths were measured to be equally fast, or
     * less with a small journal. It grows with the wait for a syncing thread. Otherwise that wait would queue enough
     * batches to keep many logs on the slower path.
     */
    int directSyncBytes() {
        return hasJournal()
                ? (int) (syncer.slowdown() * journal.frameBytes() / DIRECT_SYNC_DIVISOR)
                : Integer.MAX_VALUE;
    }

    /** Returns why commits are slow or stuck, if the disk is the cause. */
    Optional<String> diskProblem() {
        String advice = "; each partition's segment is synced instead, which is slower. Check the disk, then restart";
        return pendingSyncs.stall(System.nanoTime()).or(() -> journalFailure().map(cause -> cause + advice));
    }

    PendingSyncs pendingSyncs() {
        return pendingSyncs;
    }

    FlushTimes times() {
        return times;
    }

    /** Serves the pending requests on the calling thread. */
    void runPending() {
        if (hasJournal()) {
            committer.runPending();
        }
        syncer.runPending();
    }

    /** May drop requests, because a log syncs itself when it closes. */
    @Override
    public void close() {
        timer.shutdownNow();
        syncer.close();
        if (hasJournal()) {
            committer.close();
        }
    }
}
