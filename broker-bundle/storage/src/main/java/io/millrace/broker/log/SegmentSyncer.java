package io.millrace.broker.log;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs the segments of a log directory's waiting logs concurrently, so that the kernel can serve them with one file
 * system transaction and one flush of the disk's cache.
 *
 * <p>Every request is followed by a sync that starts after it. A log occupies at most one thread: the requests that
 * arrive during its sync share the next one. Threads start on demand, and all but one end when they are idle. They are
 * never interrupted, because an interrupt during an fsync closes the file for everybody.
 *
 * <p>Thread-safe.
 */
final class SegmentSyncer<L> implements AutoCloseable {

    static final int MAX_THREADS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(SegmentSyncer.class);
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final LogThreads threads;
    private final Consumer<L> sync;

    /** Guards all that follows. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition hasWork = lock.newCondition();
    /** The logs whose next sync has not started. */
    private final Set<L> requested = new HashSet<>();

    private final Set<L> syncing = new HashSet<>();
    /** The requested logs that are not syncing, oldest first. */
    private final Queue<L> ready = new ArrayDeque<>();

    private int started;
    private int idle;
    private boolean closed;

    /** @param sync syncs a log and notifies those who wait for it, also of a failure */
    SegmentSyncer(LogThreads threads, Consumer<L> sync) {
        this.threads = threads;
        this.sync = sync;
    }

    void request(L log) {
        lock.lock();
        try {
            if (closed) {
                return;
            }
            if (requested.add(log) && !syncing.contains(log)) {
                ready.add(log);
                hasWork.signal();
            }
            if (ready.size() > idle && started < MAX_THREADS) {
                startThread();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns the time that a new request would take, as a multiple of one sync. */
    double slowdown() {
        lock.lock();
        try {
            return 1 + (double) ready.size() / MAX_THREADS;
        } finally {
            lock.unlock();
        }
    }

    private void startThread() {
        try {
            threads.start("segment-sync", this::work);
            started++;
            idle++;
        } catch (OutOfMemoryError noThread) {
            LOG.warn("cannot start a thread to sync segments; the next request retries: {}", noThread.getMessage());
        }
    }

    private void work() {
        lock.lock();
        try {
            while (awaitWork()) {
                idle--;
                syncNext();
                idle++;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            started--;
            idle--;
            lock.unlock();
        }
    }

    /** Returns false if the thread should end. */
    private boolean awaitWork() throws InterruptedException {
        long keepAlive = KEEP_ALIVE_NANOS;
        while (ready.isEmpty()) {
            if (closed || (keepAlive <= 0 && started > 1)) {
                return false;
            } else if (keepAlive > 0) {
                keepAlive = hasWork.awaitNanos(keepAlive);
            } else {
                hasWork.await();
            }
        }
        return true;
    }

    /** Releases the lock during the sync. */
    private void syncNext() {
        L log = ready.remove();
        requested.remove(log);
        syncing.add(log);
        lock.unlock();
        try {
            sync.accept(log);
        } catch (Throwable failure) {
            // Other logs need this thread.
            LOG.error("a log could not be synced", failure);
        } finally {
            lock.lock();
        }
        syncing.remove(log);
        if (requested.contains(log)) {
            ready.add(log);
        }
    }

    /** Does the pending syncs on the calling thread. */
    void runPending() {
        lock.lock();
        try {
            while (!ready.isEmpty()) {
                syncNext();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Earlier requests are still served. Later ones are ignored, because a log syncs itself when it closes. */
    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            hasWork.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
