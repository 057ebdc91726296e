package io.millrace.broker.log;

import io.millrace.broker.log.LogFlush.Reached;
import io.millrace.broker.log.journal.Journal;
import io.millrace.broker.log.journal.Journaled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes records durable that somebody waits for, of all logs of a folder together. While one write to the {@link Journal} is on its way, requests
 * gather; the next one covers all that was appended to those logs by then. What is not for the journal is synced in its log's own file.
 */
final class GroupCommit implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);
    private static final long CLOSING_MS = 10_000;
    /** After so long without a write it is worth it to spare a request the way to the committing thread. Who keeps the disk busy is never so slow. */
    private static final long QUIET_NANOS = TimeUnit.MICROSECONDS.toNanos(150);
    /** A file of the journal that is full is free again when its logs' own files are synced. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LOOK_AGAIN_NANOS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final int DIRECT_SYNC_DIVISOR = 25;
    /** In the queue it ends the committing thread. */
    private static final LogFlush END = LogFlush.end();

    private final LinkedBlockingQueue<LogFlush> requested = new LinkedBlockingQueue<>();
    private final LogThreads threads;
    private final SegmentSyncer<LogFlush> flushers;
    private final SegmentWriteback writeback;
    private final FlushTimes times;
    private final PendingSyncs pendingSyncs = new PendingSyncs();
    /** Null if there is none: then each log's own file is synced. */
    private final Journal journal;
    private final Consumer<Exception> onFailure;
    private final Thread committing;
    /** Held by whoever commits: the committing thread, or one that asked for it. */
    private final ReentrantLock turn = new ReentrantLock();
    /** When the last write was done. */
    private volatile long quietSince = System.nanoTime();
    /** Guarded by {@code turn}. */
    private boolean closed;
    /** Its thread begins with the first log that has flush.ms. */
    private final ScheduledExecutorService later;

    /** @param onFailure told of what the journal's disk did, by whoever commits */
    GroupCommit(FlushTimes times, Journal journal, LogThreads threads, Consumer<Exception> onFailure) {
        this.threads = threads;
        this.flushers = new SegmentSyncer<>(threads, LogFlush::run);
        this.writeback = new SegmentWriteback(threads);
        this.later = threads.scheduler("flush-timer");
        this.times = times;
        this.journal = journal;
        this.onFailure = onFailure;
        this.committing = journal == null ? null : threads.start("group-commit", this::run);
    }

    boolean hasJournal() {
        return journal != null;
    }

    /** Returns why commits are slow or stuck, if the disk is the cause. */
    Optional<String> diskProblem() {
        Optional<String> failure = journal == null ? Optional.empty() : journal.failure();
        return pendingSyncs.stall(System.nanoTime())
                .or(() -> failure.map(cause -> cause + "; each partition's segment is synced instead, which is slower. Check the disk, then restart"));
    }

    PendingSyncs pendingSyncs() {
        return pendingSyncs;
    }

    FlushTimes times() {
        return times;
    }

    /**
     * Returns the threshold of {@link CommitPath}: about 40 KB, where both paths were measured to be equally fast, or less with a small journal. It grows
     * with the wait for a syncing thread. Otherwise that wait would queue enough batches to keep many logs on the slower path.
     */
    int directSyncBytes() {
        return journal == null ? Integer.MAX_VALUE : (int) (journal.roundBytes() / DIRECT_SYNC_DIVISOR * flushers.slowdown());
    }

    /**
     * Has what was just appended in the journal's next round, without reading it back from the log. It goes to disk when somebody asks for that.
     *
     * @return false if the round does not take it
     */
    boolean stage(LogFlush log, long baseOffset, long endOffset, ByteBuffer batches) {
        int bytes = batches.remaining();
        try {
            return journal != null && journal.wants(bytes)
                    && journal.add(log, baseOffset, endOffset, bytes, space -> space.put(batches).flip()) == Journal.Room.TAKEN;
        } catch (IOException memoryDoesNotFail) {
            throw new UncheckedIOException(memoryDoesNotFail);
        }
    }

    void request(LogFlush log) {
        if (journal == null || log.isSyncedDirectly()) {
            flushers.request(log);
        } else if (log.markQueued()) {
            requested.add(log);
        }
    }

    /**
     * As {@link #request}. A request that comes alone is committed by the calling thread, which blocks for one write: that spares two threads waking
     * each other.
     */
    void commit(LogFlush log) {
        if (journal == null || log.isSyncedDirectly() || System.nanoTime() - quietSince < QUIET_NANOS || !requested.isEmpty() || !turn.tryLock()) {
            request(log);
            return;
        }
        try {
            if (!closed && log.markQueued()) {
                List<LogFlush> alone = new ArrayList<>(List.of(log));
                commitOrSync(alone, new ArrayList<>());
                requested.addAll(alone);
            }
        } finally {
            turn.unlock();
        }
    }

    /** The log is flushed when that time has passed, with all that it has got by then. */
    void requestIn(LogFlush log, long millis) {
        if (log.markTimed()) {
            later.schedule(() -> {
                log.unmarkTimed();
                request(log);
            }, millis, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Has the journal forget what it has of a log from that offset on, durably on return. Blocks, maybe until this log was synced, too: to be called with
     * none of its locks held, while nothing is journaled for it.
     *
     * @throws IOException if that cannot be: what is cut off would come back after a crash
     */
    void cut(Journaled log, long endOffset) throws IOException {
        long began = System.nanoTime();
        while (journal != null && !isCut(log, endOffset)) {
            if (System.nanoTime() - began > PATIENCE_NANOS) {
                throw new IOException("timed out writing the truncation to the journal; the disk is full, slow or broken");
            }
            threads.pause(LOOK_AGAIN_NANOS);
        }
    }

    private boolean isCut(Journaled log, long endOffset) throws IOException {
        turn.lock();
        try {
            return closed || journal.cut(log, endOffset);
        } catch (IOException e) {
            onFailure.accept(e);
            throw e;
        } finally {
            turn.unlock();
        }
    }

    private void run() {
        List<LogFlush> logs = new ArrayList<>();
        List<Reached> inRound = new ArrayList<>();
        try {
            while (true) {
                if (logs.isEmpty()) {
                    logs.add(requested.take());
                }
                requested.drainTo(logs);
                if (logs.contains(END)) {
                    return;
                }
                turn.lock();
                try {
                    commitOrSync(logs, inRound);
                } finally {
                    turn.unlock();
                }
            }
        } catch (InterruptedException nobodyDoesThat) {
            Thread.currentThread().interrupt();
        }
    }

    /** Does the pending work of the committing thread and the flushers on the calling thread. Only before {@link #close}. */
    void runPending() {
        List<LogFlush> logs = new ArrayList<>();
        requested.drainTo(logs);
        turn.lock();
        try {
            while (!logs.isEmpty()) {
                commitOrSync(logs, new ArrayList<>());
            }
        } finally {
            turn.unlock();
        }
        flushers.runPending();
    }

    /** Without the committing thread nobody would be told any more, and a log that stays marked would not be asked for again. */
    private void commitOrSync(List<LogFlush> logs, List<Reached> inRound) {
        try {
            commit(logs, inRound);
        } catch (RuntimeException | Error failed) {
            LOG.error("group commit failed; syncing each partition's segment instead", failed);
            logs.forEach(this::sync);
            logs.clear();
            inRound.forEach(reached -> flushers.request(reached.log()));
        } finally {
            inRound.clear();
        }
    }

    private void sync(LogFlush log) {
        log.unmarkQueued();
        flushers.request(log);
    }

    /** Takes out of {@code logs} what is done, or handed on. */
    private void commit(List<LogFlush> logs, List<Reached> inRound) {
        int taken = 0;
        boolean ready = journal.isReady(logs.size());
        boolean full = false;
        while (taken < logs.size() && !full) {
            LogFlush log = logs.get(taken);
            if (!ready) {
                sync(log);
                taken++;
            } else if (log.commit(this, journal, inRound, flushers)) {
                taken++;
            } else {
                full = true;
            }
        }
        logs.subList(0, taken).clear();
        if (inRound.isEmpty() && !full) {
            return;
        }
        long began = System.nanoTime();
        pendingSyncs.started(journal, began);
        try {
            journal.write();
            long nanos = System.nanoTime() - began;
            inRound.forEach(reached -> reached.committed(nanos));
            writeback.committed(inRound);
        } catch (IOException e) {
            LOG.error("{}; syncing each partition's segment instead from now on", e.getMessage(), e);
            inRound.forEach(reached -> flushers.request(reached.log()));
            onFailure.accept(e);
        } finally {
            pendingSyncs.ended(journal);
            quietSince = System.nanoTime();
        }
    }

    /** The logs themselves are flushed by their own close. */
    @Override
    public void close() {
        later.shutdownNow();
        requested.add(END);
        flushers.close();
        if (journal != null) {
            try {
                committing.join(CLOSING_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            turn.lock();
            try {
                closed = true;
                writeback.close();
                journal.close();
            } finally {
                turn.unlock();
            }
        }
    }
}
