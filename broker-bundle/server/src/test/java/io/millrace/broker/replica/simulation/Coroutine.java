package io.millrace.broker.replica.simulation;

import java.util.concurrent.Semaphore;

/** Blocking code as a series of events. It has a thread, which runs only while the simulation's thread waits for it. */
final class Coroutine {

    private static final ThreadLocal<Coroutine> CURRENT = new ThreadLocal<>();

    /** Unwinds the code of a dead process. The product catches no errors of this kind. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    private final Semaphore mayRun = new Semaphore(0);
    private final Semaphore hasStopped = new Semaphore(0);
    private boolean isKilled;
    private boolean isDone;
    private Throwable failure;

    /** The body starts with the first {@link #resume}. */
    Coroutine(Runnable body) {
        Thread.startVirtualThread(() -> {
            CURRENT.set(this);
            try {
                awaitTurn();
                body.run();
            } catch (RuntimeException | Error e) {
                failure = e;
            }
            isDone = true;
            hasStopped.release();
        });
    }

    static Coroutine current() {
        return CURRENT.get();
    }

    /** Called by the body, once it has arranged to be resumed. */
    void suspend() {
        hasStopped.release();
        awaitTurn();
    }

    private void awaitTurn() {
        mayRun.acquireUninterruptibly();
        if (isKilled) {
            throw new Killed();
        }
    }

    /** Runs the body until it suspends or ends. */
    void resume() {
        if (!isDone) {
            mayRun.release();
            hasStopped.acquireUninterruptibly();
            if (failure != null && !isKilled) {
                throw new IllegalStateException(failure);
            }
        }
    }

    void kill() {
        isKilled = true;
        while (!isDone) {
            resume();
        }
    }

    boolean isDone() {
        return isDone;
    }
}
