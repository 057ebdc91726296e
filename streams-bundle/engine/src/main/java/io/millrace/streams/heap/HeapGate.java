package io.millrace.streams.heap;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The point at which the {@link HeapGuard} pauses and stops the threads of one job. A thread cannot be stopped from
 * outside, so the job's threads call {@link #pass} between records, and {@link LoopCheck} within one. Thread-safe.
 */
public final class HeapGate {

    /** What a thread may allocate within a loop during an examination. Most threads reach the next record before that. */
    private static final long LOOP_ALLOWANCE_BYTES = Runtime.getRuntime().maxMemory() / 100;

    /** Threads that a job starts belong to the job. */
    private static final ThreadLocal<Member> CURRENT = new InheritableThreadLocal<>() {
        @Override
        protected Member childValue(Member parent) {
            return parent == null ? null : new Member(parent.gate);
        }
    };

    /** One thread of a job. Confined to that thread. */
    private static final class Member {

        private final HeapGate gate;
        private boolean hasEntered;

        /** The number of the examination that the next two fields apply to. */
        private long examination = -1;

        private long allocationLimit;
        private boolean wasAborted;

        Member(HeapGate gate) {
            this.gate = gate;
        }
    }

    /** Null if the JVM does not count allocations. */
    private static final ThreadMXBean THREADS =
            ManagementFactory.getThreadMXBean() instanceof ThreadMXBean bean ? bean : null;

    private final HeapGuard guard;

    /** By thread id, the bytes that each thread had allocated at the last examination. A thread would retain its job. */
    private final Map<Long, Long> threads = new ConcurrentHashMap<>();

    private volatile boolean stopped;
    private volatile String failure;

    /** The attempts of the job that have begun and not ended. Guarded by this object's monitor. */
    private int attempts;

    /** The number of users. Guarded by the guard. */
    int references;

    volatile boolean builtIn;

    HeapGate(HeapGuard guard) {
        this.guard = guard;
    }

    /** Returns the gate of the job that the calling thread belongs to. */
    public static Optional<HeapGate> current() {
        return Optional.ofNullable(CURRENT.get()).map(member -> member.gate);
    }

    /** Says that the job runs only the platform's code, so that all its memory is released when it stops. */
    public void markBuiltIn() {
        builtIn = true;
    }

    /** Makes the calling thread, and the threads that it starts from now on, belong to the job. */
    public void adoptCurrentThread() {
        member();
    }

    private Member member() {
        Member member = CURRENT.get();
        if (member == null || member.gate != this) {
            member = new Member(this);
            CURRENT.set(member);
        }
        return member;
    }

    /** Adopts the calling platform thread, and makes the guard examine the job for as long as that thread lives. */
    public void enter() {
        Member member = member();
        if (!member.hasEntered) {
            member.hasEntered = true;
            threads.keySet().removeIf(id -> allocatedBytes(id) < 0);
            threads.put(Thread.currentThread().threadId(), 0L);
        }
    }

    /**
     * Blocks while the guard examines other jobs. Call it between records.
     *
     * @return false if the job must stop
     */
    public boolean pass() {
        boolean mayContinue = await();
        if (!mayContinue) {
            // The thread is not stuck in a loop, so it may finish its remaining records.
            member().examination = -1;
        }
        return mayContinue;
    }

    private boolean await() {
        guard.poll();
        if (guard.isExamining()) {
            guard.awaitTurn(this);
        }
        return !stopped;
    }

    /** As {@link #pass}, for the calling thread's job, and also within a record. Returns true on other threads. */
    public static boolean passCurrent() {
        Member member = CURRENT.get();
        return member == null || member.gate.await();
    }

    /**
     * Pauses or aborts the calling thread if it has used up its allowance for loops.
     *
     * @return whether the thread's job is stopped, so that its next iteration must be checked as well
     */
    static boolean passLoop() {
        Member member = CURRENT.get();
        return member != null && member.gate.passLoop(member);
    }

    private boolean passLoop(Member member) {
        if (!guard.isExamining() && !stopped) {
            return false;
        }
        // Unknown for a virtual thread, which therefore has no allowance.
        long allocated = allocatedBytes(Thread.currentThread().threadId());
        if (member.examination != guard.examinations()) {
            member.examination = guard.examinations();
            member.allocationLimit = allocated + LOOP_ALLOWANCE_BYTES;
            member.wasAborted = false;
            enter();
        }
        if ((allocated < 0 || allocated >= member.allocationLimit) && !await()) {
            if (!member.wasAborted) {
                // For closing stores and processors. Code that catches the error and carries on gets no more.
                member.wasAborted = true;
                member.allocationLimit = allocated + LOOP_ALLOWANCE_BYTES;
            }
            throw new HeapAbortError();
        }
        return stopped;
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
        return THREADS == null ? -1 : THREADS.getThreadAllocatedBytes(threadId);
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
