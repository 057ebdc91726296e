package io.millrace.itest.support;

import java.util.concurrent.locks.LockSupport;

/** How long tests wait for what is outside their process. */
public final class Pause {

    private static final long NANOS = 50_000_000;
    private static final long CALM = Long.getLong("millrace.crash.calm", 1);
    private static volatile long burstEnd = System.nanoTime();

    private Pause() {}

    /** Between two looks at a condition. */
    public static void aMoment() {
        LockSupport.parkNanos(NANOS);
    }

    /** Between two looks at a condition that costs the nodes more than a trivial request. */
    public static void betweenStatusRequests() {
        LockSupport.parkNanos(10 * NANOS);
    }

    /** Between two writes of a load, which {@code -Dmillrace.crash.calm=N} makes N times as light: for runs of hours, whose records are all remembered. */
    public static void ofWriter(long nanos) {
        LockSupport.parkNanos(nanos * (System.nanoTime() - burstEnd < 0 ? Math.max(1, CALM / 10) : CALM));
    }

    /** Lets a calmed load run ten times as fast for a second, so that the next fault hits writes in flight. */
    public static void burst() {
        burstEnd = System.nanoTime() + 1_000_000_000;
    }
}
