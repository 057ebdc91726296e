package io.millrace.connect.herder;

import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a connector's operations one at a time. Skips a background one if the connector started or stopped since. */
final class Operations {

    private static final Logger LOG = LoggerFactory.getLogger(Operations.class);

    interface Operation {
        void run() throws InterruptedException;
    }

    /** An operation that has a result. */
    interface Call<T> {
        T call() throws InterruptedException;
    }

    private final String connector;
    private final ReentrantLock lock = new ReentrantLock(true);
    /** Counts starts and stops. Guarded by the lock. */
    private long generation;

    Operations(String connector) {
        this.connector = connector;
    }

    /** Runs the operation under the lock. Operations may be nested. */
    void runExclusively(Operation what) throws InterruptedException {
        call(() -> {
            what.run();
            return null;
        });
    }

    <T> T call(Call<T> what) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            return what.call();
        } finally {
            lock.unlock();
        }
    }

    /** Invalidates pending background operations. Call only from an operation. */
    void nextGeneration() {
        generation++;
    }

    /** Call only from an operation. */
    long generation() {
        return generation;
    }

    /**
     * Returns immediately.
     *
     * @param expectedGeneration the step is skipped if the generation has changed by then
     * @param before             runs first, without the lock; used for waiting
     */
    void inBackground(String what, long expectedGeneration, Operation step, Operation before) {
        Thread.ofVirtual().name("connect-" + what + "-" + connector).start(() -> {
            try {
                before.run();
                runExclusively(() -> {
                    if (generation == expectedGeneration) {
                        step.run();
                    }
                });
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException | LinkageError e) {
                LOG.error("connector {}: background operation '{}' failed", connector, what, e);
            }
        });
    }
}
