package io.millrace.streams.heap;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * What {@link LoopInstrumenter} calls from the loops of a job's code, so that the {@link HeapGuard} can pause and abort a
 * thread that never returns from that code. A call reads one flag, which a timer raises every few milliseconds.
 */
public final class LoopCheck {

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static volatile boolean due = true;

    /** Whether the timer waits for a thread to lower the flag. It then causes no wake-ups on an idle node. */
    private static volatile boolean idle;

    private static final Thread TIMER = HeapGuard.newThread("heap-guard-timer", LoopCheck::tick);

    static {
        TIMER.start();
    }

    private LoopCheck() {}

    /** Blocks while the guard examines other jobs, and throws an error if the calling thread's job must stop. */
    public static void poll() {
        if (due) {
            check();
        }
    }

    private static void check() {
        HeapGuard guard = HeapGuard.get();
        guard.poll();
        if (!HeapGate.passLoop() && !guard.isExamining()) {
            due = false;
            if (idle) {
                LockSupport.unpark(TIMER);
            }
        }
    }

    private static void tick() {
        while (true) {
            LockSupport.parkNanos(INTERVAL_NANOS);
            if (due) {
                // check() writes and reads the two flags in the opposite order, so no wake-up is lost.
                idle = true;
                while (due) {
                    LockSupport.park();
                }
                idle = false;
            } else {
                due = true;
            }
        }
    }
}
