package io.millrace.streams.heap;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The point at which the {@link HeapGuard} pauses and stops the threads of one job. A thread cannot be stopped from
 * outside, so the job's threads call {@link #pass} between records. Thread-safe.
 */
public final class HeapGate {

    private static final ThreadLocal<HeapGate> CURRENT = new ThreadLocal<>();

    private final HeapGuard guard;

    /** By thread id, the bytes that each thread had allocated at the last examination. A thread would retain its job. */
    private final Map<Long, Long> threads = new ConcurrentHashMap<>();

    private volatile boolean stopped;
    private volatile String failure;

    /** The attempts of the job that have begun and not ended. Guarded by this object's monitor. */
    private int attempts;

    /** The number of users. Guarded by the guard. */
    int references;

    HeapGate(HeapGuard guard) {
        this.guard = guard;
    }

    /** Makes the calling platform thread one of the job's threads for the rest of its life. */
    public void enter() {
        if (CURRENT.get() != this) {
            CURRENT.set(this);
            threads.keySet().removeIf(id -> allocatedBytes(id) < 0);
            threads.put(Thread.currentThread().threadId(), 0L);
        }
    }

    /**
     * Blocks while the guard examines other jobs.
     *
     * @return false if the job must stop
     */
    public boolean pass() {
        guard.poll();
        if (guard.isExamining()) {
            guard.awaitTurn(this);
        }
        return !stopped;
    }

    /** As {@link #pass}, for the job that the calling thread has entered. Returns true on other threads. */
    public static boolean passCurrent() {
        HeapGate gate = CURRENT.get();
        return gate == null || gate.pass();
    }

    /** Returns whether the job must stop, and may not start again yet. */
    public boolean isStopped() {
        return stopped;
    }

    /** Returns why the guard has failed the job. The guard may revoke that. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Notes that the job starts to hold memory. */
    public synchronized void beginAttempt() {
        attempts++;
    }

    /** Notes that the attempt's threads have ended and its tasks are unreachable. */
    public synchronized void endAttempt() {
        attempts--;
        notifyAll();
    }

    synchronized void awaitAttemptsEnded(long timeoutNanos) throws InterruptedException {
        long deadline = System.nanoTime() + timeoutNanos;
        for (long left = timeoutNanos; attempts > 0 && left > 0; left = deadline - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    boolean isRunning() {
        return !stopped && threads.keySet().stream().anyMatch(id -> allocatedBytes(id) >= 0);
    }

    /** Returns the bytes that the job's threads have allocated since the last call. */
    long takeAllocatedBytes() {
        long sum = 0;
        for (Map.Entry<Long, Long> thread : threads.entrySet()) {
            long total = allocatedBytes(thread.getKey());
            sum += Math.max(0, total - thread.setValue(total));
        }
        return sum;
    }

    /** Returns the bytes that a thread has allocated in its life, or -1 if it has ended. */
    public static long allocatedBytes(long threadId) {
        return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean bean
                ? bean.getThreadAllocatedBytes(threadId)
                : -1;
    }

    void stop() {
        stopped = true;
    }

    void fail(String reason) {
        failure = reason;
    }

    void release() {
        failure = null;
        stopped = false;
    }
}
