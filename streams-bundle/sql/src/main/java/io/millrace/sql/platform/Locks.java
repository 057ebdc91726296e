package io.millrace.sql.platform;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.type.SqlState;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/** Waits for a lock in a way that a statement can end. */
public final class Locks {

    private static final long STEP_MILLIS = 100;

    private Locks() {}

    /** @param timeoutMillis 0 for none */
    public static void acquire(Lock lock, Cancellation cancellation, long timeoutMillis) {
        long step = timeoutMillis == 0 ? STEP_MILLIS : Math.min(STEP_MILLIS, timeoutMillis);
        try {
            for (long waited = step; !lock.tryLock(step, TimeUnit.MILLISECONDS); waited += step) {
                cancellation.check();
                if (timeoutMillis > 0 && waited >= timeoutMillis) {
                    throw SqlState.LOCK_NOT_AVAILABLE.error("canceling statement due to lock timeout");
                }
            }
        } catch (InterruptedException e) {
            throw Node.interrupted(e);
        }
    }
}
