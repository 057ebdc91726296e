package io.millrace.sql.catalog;

import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The signal that a statement must stop. Thread-safe. */
public final class Cancellation {

    private static final long CONDITION_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final List<Runnable> listeners = new ArrayList<>();
    private final Runnable checkpoint;
    private volatile String reason;
    /** Null until there is one, so that other statements never read the clock. */
    private volatile Map<Object, Runnable> conditions;

    private volatile long checkedAt;

    public Cancellation() {
        this(() -> {});
    }

    /** @param checkpoint runs in each {@link #check}, and may pause a statement that has used its share of the CPU */
    public Cancellation(Runnable checkpoint) {
        this.checkpoint = checkpoint;
    }

    /** Cancels another statement when this one is cancelled, for the same reason. */
    public void forwardTo(Cancellation other) {
        onCancel(() -> other.cancel(reason));
    }

    public void cancel() {
        cancel("canceling statement due to user request");
    }

    /** @param message the error that the statement ends with */
    public void cancel(String message) {
        List<Runnable> waiting;
        synchronized (this) {
            if (reason != null) {
                return;
            }
            reason = message;
            waiting = List.copyOf(listeners);
        }
        waiting.forEach(Runnable::run);
    }

    public boolean isCancelled() {
        return reason != null;
    }

    /** @throws SqlException if the statement is cancelled */
    public void check() {
        checkpoint.run();
        if (reason != null) {
            throw SqlState.QUERY_CANCELED.error(reason);
        }
        if (conditions != null && System.nanoTime() - checkedAt > CONDITION_NANOS) {
            conditions.values().forEach(Runnable::run);
            checkedAt = System.nanoTime();
        }
    }

    /**
     * Makes {@link #check} repeat a test about once a second, which ends the statement by throwing.
     *
     * @param key of several conditions with equal keys, only the first is kept
     */
    public synchronized void require(Object key, Runnable condition) {
        if (conditions == null) {
            checkedAt = System.nanoTime();
            conditions = new ConcurrentHashMap<>();
        }
        conditions.putIfAbsent(key, condition);
    }

    /** Runs the listener on the cancelling thread, or at once if that has happened. It must not block. */
    public void onCancel(Runnable listener) {
        synchronized (this) {
            if (reason == null) {
                listeners.add(listener);
                return;
            }
        }
        listener.run();
    }
}
