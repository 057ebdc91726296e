package io.millrace.sql.session;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Keeps the thread of one session within the node's CPU budgets. Long statements take turns at a smaller budget, so
 * that short ones find some left.
 */
final class Pacer {

    static final long SLICE = TimeUnit.MILLISECONDS.toNanos(5);

    private static final int SLICES_OF_SHORT_STATEMENT = 4;
    private static final int CALLS_PER_CLOCK_READING = 16;
    private static final long LONGEST_SLEEP = TimeUnit.MILLISECONDS.toNanos(50);

    private final Sessions node;
    private final BooleanSupplier cancelled;
    private final Thread thread = Thread.currentThread();
    private int calls;
    private int slices;
    private long nextReading = System.nanoTime() + SLICE;
    private long charged;

    Pacer(Sessions node, BooleanSupplier cancelled) {
        this.node = node;
        this.cancelled = cancelled;
    }

    void startStatement(long now) {
        slices = 0;
        pace(now);
    }

    void checkpoint() {
        if (Thread.currentThread().equals(thread) && ++calls % CALLS_PER_CLOCK_READING == 0) {
            pace(System.nanoTime());
        }
    }

    private void pace(long now) {
        if (now - nextReading < 0) {
            return;
        }
        long used = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - charged;
        if (used < SLICE) {
            nextReading = now + Math.max(SLICE - used, SLICE / 5);
            return;
        }
        charged += used;
        // A step that takes long between two checkpoints must not make short statements wait as long.
        long pause = node.cpu.charge(Math.min(used, 4 * SLICE), now);
        if (++slices > SLICES_OF_SHORT_STATEMENT) {
            pause = Math.max(pause, node.cpuOfLongStatements.charge(used, now));
        }
        for (long left = pause; left > 0 && !cancelled.getAsBoolean(); left = now + pause - System.nanoTime()) {
            LockSupport.parkNanos(Math.min(left, LONGEST_SLEEP));
        }
        nextReading = System.nanoTime() + SLICE;
    }
}
