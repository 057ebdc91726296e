package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.database.Connections;

/** Lets another thread end a verification, or a cutover that has not stopped the copy yet. Thread-safe. */
public final class Cancellation {
    private final Connections connections;
    private boolean canceled;
    private boolean disabled;

    public Cancellation(Applier applier) {
        connections = new Connections(applier.connections());
        disabled = applier.phase() != StateStore.Phase.COPYING;
    }

    /** Returns the connections that {@link #cancel} aborts. */
    Connections connections() {
        return connections;
    }

    /** @return false if it is too late */
    public synchronized boolean cancel(Thread operation) {
        if (!disabled) {
            canceled = true;
            operation.interrupt();
            connections.close();
        }
        return canceled;
    }

    public synchronized boolean isCanceled() {
        return canceled;
    }

    /** Call before the first step that cannot be undone. */
    synchronized void disable() throws InterruptedException {
        if (canceled) {
            throw new InterruptedException();
        }
        disabled = true;
    }
}
