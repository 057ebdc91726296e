package io.millrace.broker.mirror;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A thread that is stopped by a flag, because an interrupt would close the log file that it is using. */
final class Worker {

    private final Semaphore signal = new Semaphore(0);
    private volatile boolean stopped;
    private Thread thread;

    /** Returns milliseconds of a monotonic clock. */
    static long now() {
        return System.nanoTime() / 1_000_000;
    }

    static String describe(Throwable failure) {
        return failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }

    void start(String name, Runnable work) {
        thread = Thread.ofPlatform().daemon().name(name).unstarted(work);
        // Kafka's clients look classes up by name.
        thread.setContextClassLoader(Worker.class.getClassLoader());
        thread.start();
    }

    /** Waits for {@link #wake} or the timeout. Only the worker's thread may call it. */
    void pause(long millis) {
        try {
            if (!stopped && signal.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
                signal.drainPermits();
            }
        } catch (InterruptedException _) {
            stopped = true;
        }
    }

    void wake() {
        signal.release();
    }

    boolean isStopped() {
        return stopped;
    }

    void stop() {
        stopped = true;
        wake();
    }

    void stopAndJoin() {
        stop();
        try {
            thread.join(5_000);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
