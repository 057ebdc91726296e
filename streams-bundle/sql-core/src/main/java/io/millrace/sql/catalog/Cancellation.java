package io.millrace.sql.catalog;

import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;

/** The signal that a statement must stop. Thread-safe. */
public final class Cancellation {

    private final List<Runnable> listeners = new ArrayList<>();
    private volatile String reason;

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
        if (reason != null) {
            throw SqlState.QUERY_CANCELED.error(reason);
        }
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
