package io.millrace.broker.log;

import io.millrace.broker.log.journal.Journal;
import io.millrace.broker.log.journal.JournaledLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits the waiting logs of a directory with one write of its {@link Journal}. Requests that arrive during a write
 * share the next. No request is dropped: a log that the journal cannot serve has its segments synced.
 *
 * <p>Thread-safe.
 */
final class JournalCommitter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JournalCommitter.class);
    /** Producers that keep the disk busy leave shorter pauses between its writes. */
    private static final long IDLE_NANOS = TimeUnit.MICROSECONDS.toNanos(150);

    private static final long TRUNCATION_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long TRUNCATION_RETRY_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    private final GroupCommit owner;
    private final Journal journal;
    private final LogThreads threads;
    private final Consumer<Exception> onFailure;
    private final SegmentWriteback writeback;
    private final Deque<LogFlush> queue = new ConcurrentLinkedDeque<>();
    /** Held by the thread that writes the journal. It is taken before a log's locks. */
    private final ReentrantLock writeLock = new ReentrantLock();

    private final Thread thread;
    private volatile long lastWriteNanos = System.nanoTime();
    private volatile boolean isClosed;

    JournalCommitter(GroupCommit owner, Journal journal, LogThreads threads, Consumer<Exception> onFailure) {
        this.owner = owner;
        this.journal = journal;
        this.threads = threads;
        this.onFailure = onFailure;
        this.writeback = new SegmentWriteback(threads);
        this.thread = threads.start("group-commit", this::run);
    }

    void request(LogFlush log) {
        if (log.isQueued.compareAndSet(false, true)) {
            queue.add(log);
            LockSupport.unpark(thread);
        }
    }

    /** Commits on the calling thread if the journal is idle, which saves two thread switches. Returns false otherwise. */
    boolean tryCommitNow(LogFlush log) {
        if (System.nanoTime() - lastWriteNanos < IDLE_NANOS || !queue.isEmpty() || !writeLock.tryLock()) {
            return false;
        }
        try {
            if (log.isQueued.compareAndSet(false, true)) {
                commit(List.of(log));
            }
            return true;
        } finally {
            writeLock.unlock();
        }
    }

    private void run() {
        while (!isClosed) {
            if (queue.isEmpty()) {
                LockSupport.park(this);
            } else {
                runPending();
            }
        }
    }

    /** Commits until the queue is empty. */
    void runPending() {
        while (!queue.isEmpty()) {
            writeLock.lock();
            try {
                List<LogFlush> logs = new ArrayList<>();
                for (LogFlush log = queue.poll(); log != null; log = queue.poll()) {
                    logs.add(log);
                }
                commit(logs);
            } finally {
                writeLock.unlock();
            }
        }
    }

    private void commit(List<LogFlush> logs) {
        try {
            if (journal.isReady(logs.size())) {
                commitOneFrame(logs);
            } else {
                syncInstead(logs);
            }
        } catch (IOException e) {
            LOG.error("{}; syncing each partition's segment instead from now on", e.getMessage(), e);
            syncInstead(logs);
            onFailure.accept(e);
        } catch (RuntimeException | Error e) {
            LOG.error("group commit failed; syncing each partition's segment instead", e);
            syncInstead(logs);
        }
    }

    private void syncInstead(List<LogFlush> logs) {
        for (LogFlush log : logs) {
            log.isQueued.set(false);
            owner.requestSync(log);
        }
    }

    private void commitOneFrame(List<LogFlush> logs) throws IOException {
        List<JournalCommit> commits = new ArrayList<>(logs.size());
        int served = 0;
        while (served < logs.size() && collect(logs.get(served), commits)) {
            served++;
        }
        boolean isFrameFull = served < logs.size();
        if (isFrameFull) {
            logs.subList(served, logs.size()).reversed().forEach(this::requeueFirst);
        }
        if (isFrameFull || !commits.isEmpty()) {
            write(commits);
        }
    }

    /** Adds the log's commit if it has one for the journal. Returns false if the frame is too full for it. */
    private boolean collect(LogFlush log, List<JournalCommit> commits) {
        // Cleared first, so that an append that this commit misses queues the log again.
        log.isQueued.set(false);
        Optional<JournalCommit> commit = log.beginCommit(owner);
        if (commit.isEmpty()) {
            return true;
        }
        try {
            if (!commit.get().addTo(journal)) {
                return false;
            }
            commits.add(commit.get());
        } catch (IOException | RuntimeException unreadable) {
            // The segment was moved or closed meanwhile, or its disk failed. The sync finds out which.
            owner.requestSync(log);
        }
        return true;
    }

    private void requeueFirst(LogFlush log) {
        log.isQueued.set(true);
        queue.addFirst(log);
        LockSupport.unpark(thread);
    }

    private void write(List<JournalCommit> commits) throws IOException {
        long start = System.nanoTime();
        owner.pendingSyncs().started(journal, start);
        try {
            journal.write();
            long nanos = System.nanoTime() - start;
            for (JournalCommit commit : commits) {
                commit.log().endCommit(commit.end().offset(), nanos);
            }
            writeback.committed(commits);
        } finally {
            owner.pendingSyncs().ended(journal);
            lastWriteNanos = System.nanoTime();
        }
    }

    /** Stops using a journal whose active file was removed. Takes no lock otherwise. */
    void checkActiveFile() {
        if (!journal.isActiveFileRemoved()) {
            return;
        }
        writeLock.lock();
        try {
            if (journal.stopIfRemoved()) {
                LOG.error(
                        "{}; syncing each partition's segment instead from now on",
                        journal.failure().orElseThrow());
            }
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Durably cancels the log's entries from the offset on. The caller must hold none of the log's locks, because this
     * may wait for its sync. Nothing may be journaled for the log meanwhile.
     *
     * @throws IOException if the entries could still be restored after a crash
     */
    void truncate(JournaledLog log, long endOffset) throws IOException {
        long start = System.nanoTime();
        while (!tryTruncate(log, endOffset)) {
            if (System.nanoTime() - start > TRUNCATION_TIMEOUT_NANOS) {
                throw new IOException(
                        "timed out writing the truncation to the journal; the disk is full, slow or broken");
            }
            threads.pause(TRUNCATION_RETRY_NANOS);
        }
    }

    private boolean tryTruncate(JournaledLog log, long endOffset) throws IOException {
        writeLock.lock();
        try {
            // The logs are closed first, so they reject the truncation themselves.
            return isClosed || journal.truncate(log, endOffset);
        } catch (IOException e) {
            onFailure.accept(e);
            throw e;
        } finally {
            writeLock.unlock();
        }
    }

    /** Waits for the write in progress, and closes the journal. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        writeLock.lock();
        try {
            writeback.close();
            journal.close();
        } finally {
            writeLock.unlock();
        }
    }
}
