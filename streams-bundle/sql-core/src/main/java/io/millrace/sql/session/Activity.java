package io.millrace.sql.session;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.Values;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** What a session is doing. Its own thread starts and stops statements; any thread may watch, cancel or end it. */
public final class Activity {

    /** The connection or request of a session. Its methods are called by other threads, and must not block. */
    public interface Client {

        /** Returns false once the user is deleted or has another password. */
        boolean hasValidLogin();

        /** Called a few times in each second while a statement runs for long. */
        default void watch() {}

        /**
         * Wakes the session's thread, so that it notices its {@link #termination}.
         *
         * @param overdue whether that has not helped, as when the client does not read
         */
        default void wake(boolean overdue) {}
    }

    /**
     * Times are those of {@link System#nanoTime}.
     *
     * @param running     null while the session is idle
     * @param idleTimeout in milliseconds; 0 for none
     * @param blockStart  as a timestamptz; null outside a transaction block
     */
    record State(
            String application,
            String text,
            long started,
            long changed,
            Cancellation running,
            Session.Status status,
            Long blockStart,
            long idleTimeout) {}

    private static final int MAX_TEXT_LENGTH = 1024;
    private static final int LARGE_VALUE = 16 << 10;
    private static final int COPIES_OF_VALUE = 3;
    private static final long GRACE = TimeUnit.SECONDS.toNanos(2);

    final long opened = System.nanoTime();
    final long openedTime = StatementRun.now();
    volatile State state = new State("", "", opened, opened, null, Session.Status.IDLE, null, 0);

    private final Session session;
    private final MemoryPool.Account transientValues;
    private volatile Client client;
    private volatile SqlException termination;
    private volatile long terminated;
    private Pacer pacer;
    private CompletableFuture<Boolean> timer;

    Activity(Session session) {
        this.session = session;
        transientValues = session.account();
    }

    /** Must be called on the session's own platform thread, whose CPU time is limited from now on. */
    public void attach(Client attached) {
        pacer = new Pacer(session.node, () -> state.running != null && state.running.isCancelled());
        client = attached;
        stop();
    }

    public Cancellation newCancellation() {
        return pacer == null ? new Cancellation() : new Cancellation(pacer::checkpoint);
    }

    /**
     * Starts work on a statement, and its timeout. A portal starts again for each batch of rows.
     *
     * @param statement null while the text is parsed
     */
    public void start(String text, Statement statement, Cancellation cancellation) {
        stopTimer();
        session.endStatement();
        long now = System.nanoTime();
        publish(text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) : text, now, now, cancellation, 0);
        if (termination != null) {
            throw termination;
        }
        long timeout = shorter(
                session.settings.millis("statement_timeout"),
                waitsForEvents(statement) ? 0 : session.node.limits.timeouts().statement());
        if (timeout > 0) {
            String reason = "canceling statement due to statement timeout"
                    + (timeout == session.settings.millis("statement_timeout") ? "" : " (sql.statement.timeout.ms)");
            timer = new CompletableFuture<>();
            timer.completeOnTimeout(false, timeout, TimeUnit.MILLISECONDS).thenAccept(inTime -> {
                if (!inTime) {
                    cancellation.cancel(reason);
                }
            });
        }
        if (pacer != null) {
            pacer.startStatement(now);
        }
    }

    /** Accounts for the copies of a row that are made to send it. A client that does not read keeps them alive. */
    public void holdForClient(Object[] row) {
        holdTransient(Values.size(row));
    }

    /** Keeps the account at what the statement's largest value needs. */
    private void holdTransient(long length) {
        long more = length < LARGE_VALUE ? 0 : COPIES_OF_VALUE * length - transientValues.held();
        if (more > 0) {
            transientValues.reserve(more);
        }
    }

    private boolean waitsForEvents(Statement statement) {
        return statement instanceof Statement.Subscribe
                || (statement instanceof Statement.CopyOut copy && copy.query() instanceof Statement.Subscribe)
                || (statement instanceof Statement.Fetch fetch && session.cursors.isLive(fetch.cursor()));
    }

    /** The session waits for its client from now on. */
    public void stop() {
        stopTimer();
        session.endStatement();
        transientValues.reserve(-transientValues.held());
        SqlLimits.Timeouts timeouts = session.node.limits.timeouts();
        publish(
                state.text,
                state.started,
                System.nanoTime(),
                null,
                session.block == null
                        ? shorter(session.settings.millis("idle_session_timeout"), timeouts.idle())
                        : shorter(
                                session.settings.millis("idle_in_transaction_session_timeout"),
                                timeouts.idleInTransaction()));
    }

    private void publish(String text, long started, long changed, Cancellation running, long idleTimeout) {
        state = new State(
                session.settings.get("application_name"),
                text,
                started,
                changed,
                running,
                session.status(),
                session.block == null ? null : session.block.startTime,
                idleTimeout);
    }

    private static long shorter(long first, long second) {
        return first == 0 || second == 0 ? first + second : Math.min(first, second);
    }

    private void stopTimer() {
        if (timer != null) {
            timer.complete(true);
            timer = null;
        }
    }

    public void cancel() {
        Cancellation running = state.running;
        if (running != null) {
            running.cancel();
        }
    }

    /** Returns the error that the session must end with; null if it may go on. */
    public SqlException termination() {
        return termination;
    }

    public synchronized void terminate(SqlState code, String reason) {
        if (termination == null) {
            terminated = System.nanoTime();
            termination = code.error(reason);
            cancel();
            if (client != null) {
                client.wake(false);
            }
        }
    }

    /** Ends the session if its login is no longer valid. */
    public void checkLogin() {
        if (!client.hasValidLogin()) {
            terminate(SqlState.INVALID_AUTHORIZATION, "the user was deleted or has a new password; connect again");
        }
    }

    /** @param period the time between two calls */
    void supervise(long now, long period) {
        State current = state;
        if (client == null) {
            return;
        }
        if (termination != null) {
            client.wake(now - terminated > GRACE);
        } else if (current.running != null && now - current.started > period) {
            client.watch();
        } else if (current.idleTimeout > 0
                && TimeUnit.NANOSECONDS.toMillis(now - current.changed) >= current.idleTimeout) {
            boolean inBlock = current.blockStart != null;
            terminate(
                    inBlock ? SqlState.IDLE_IN_TRANSACTION_SESSION_TIMEOUT : SqlState.IDLE_SESSION_TIMEOUT,
                    "terminating connection due to " + (inBlock ? "idle-in-transaction" : "idle-session") + " timeout");
        }
        checkLogin();
    }
}
