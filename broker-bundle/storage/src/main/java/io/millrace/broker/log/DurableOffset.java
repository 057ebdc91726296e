package io.millrace.broker.log;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The offset below which a log is on stable storage, and the threads and callbacks that wait for it. Each waiter has a
 * check, which throws if its offset can no longer become durable. Thread-safe.
 */
final class DurableOffset {

    private static final Logger LOG = LoggerFactory.getLogger(DurableOffset.class);

    /** A blocked thread has no callback. */
    private static final class Waiter {
        final long offset;
        final Runnable check;
        final Runnable callback;
        boolean isTruncated;

        Waiter(long offset, Runnable check, Runnable callback) {
            this.offset = offset;
            this.check = check;
            this.callback = callback;
        }
    }

    /** Guards the waiters. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final List<Waiter> waiters = new ArrayList<>();
    private volatile long value;

    long get() {
        return value;
    }

    /** {@link #signal} must follow. */
    void set(long offset) {
        value = offset;
    }

    /** Fails the waits for more than the offset, even if other records reach theirs later. {@link #signal} must follow. */
    void abortWaitsAbove(long offset) {
        lock.lock();
        try {
            waiters.forEach(waiter -> waiter.isTruncated |= waiter.offset > offset);
        } finally {
            lock.unlock();
        }
    }

    /** Wakes the threads, and runs the callbacks whose wait is over. */
    void signal() {
        List<Runnable> due = new ArrayList<>();
        lock.lock();
        try {
            changed.signalAll();
            for (Iterator<Waiter> all = waiters.iterator(); all.hasNext(); ) {
                Waiter waiter = all.next();
                if (waiter.callback != null && isOver(waiter)) {
                    due.add(waiter.callback);
                    all.remove();
                }
            }
        } finally {
            lock.unlock();
        }
        for (Runnable callback : due) {
            try {
                callback.run();
            } catch (Throwable failure) {
                // Other waiters need this thread.
                LOG.error("cannot complete a response that waited for an fsync", failure);
            }
        }
    }

    private boolean isOver(Waiter waiter) {
        try {
            waiter.check.run();
            return waiter.isTruncated || value >= waiter.offset;
        } catch (RuntimeException neverDurable) {
            return true;
        }
    }

    /**
     * Registers a callback for the end of the wait, whatever its outcome. The callback must not block.
     *
     * @return false if there is nothing to wait for; the callback is then not run
     */
    boolean whenReached(long offset, Runnable check, Runnable callback) {
        Waiter waiter = new Waiter(offset, check, callback);
        lock.lock();
        try {
            return !isOver(waiter) && waiters.add(waiter);
        } finally {
            lock.unlock();
        }
    }

    /** Blocks until the offset is durable. Returns false if the log was truncated below it meanwhile. */
    boolean await(long offset, Runnable check) throws InterruptedException {
        Waiter waiter = new Waiter(offset, check, null);
        lock.lock();
        try {
            waiters.add(waiter);
            while (value < offset && !waiter.isTruncated) {
                check.run();
                changed.await();
            }
            return !waiter.isTruncated;
        } finally {
            waiters.remove(waiter);
            lock.unlock();
        }
    }
}
