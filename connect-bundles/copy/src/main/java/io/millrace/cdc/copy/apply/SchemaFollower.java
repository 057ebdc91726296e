package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.database.SchemaCopy;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/** Keeps views, routines and the other objects of a {@link SchemaCopy} up to date, on its own thread. Thread-safe. */
final class SchemaFollower implements Runnable {

    private static final long POLL_MS = 50;
    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);
    /** Also the interval for a source that has no schema version, and for retries of objects that were left out. */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);
    /** The pause as a multiple of the last run's time, which limits the load on a source with frequent DDL. */
    private static final int PAUSE_PER_RUN = 5;
    /** Failures that are not reported yet, because a run fails when it races with a schema change. */
    private static final int QUIET_FAILURES = 2;

    interface Step<T> {
        T run(SchemaCopy schema, List<TablePlan> plans) throws SQLException;
    }

    /** Locked by callers of {@link #call} or {@link #follow}. */
    final ReentrantLock lock = new ReentrantLock();

    private final Applier applier;
    private volatile List<String> warnings;
    private volatile String error;
    private int failures;

    SchemaFollower(Applier applier) {
        this.applier = applier;
    }

    /** Runs until the cutover, or until the thread is interrupted. */
    @Override
    public void run() {
        Object followed = null;
        long ended = System.nanoTime();
        try {
            while (applier.phase() == StateStore.Phase.COPYING && !tryToSaveUpstreams()) {
                Thread.sleep(MIN_PAUSE);
            }
            while (applier.phase() == StateStore.Phase.COPYING) {
                Thread.sleep(POLL_MS);
                Object version = applier.status().schemaVersion();
                long start = System.nanoTime();
                if (applier.status().isSettled()
                        && (!version.equals(followed) || start - ended > MAX_PAUSE.toNanos())) {
                    followed = tryToFollow() ? version : null;
                    ended = System.nanoTime();
                    Thread.sleep(Duration.ofNanos(
                            Math.clamp(PAUSE_PER_RUN * (ended - start), MIN_PAUSE.toNanos(), MAX_PAUSE.toNanos())));
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean tryToSaveUpstreams() {
        try {
            Upstreams.save(applier.settings(), applier.connections());
            error = null;
            return true;
        } catch (SQLException | RuntimeException e) {
            error = ++failures > QUIET_FAILURES ? "cannot record the source in the target: " + Sql.reason(e) : null;
            return false;
        }
    }

    private boolean tryToFollow() {
        if (!lock.tryLock()) {
            return false;
        }
        try {
            if (applier.phase() == StateStore.Phase.COPYING) {
                follow(false);
            }
            return true;
        } catch (SQLException | RuntimeException | Error e) {
            error = ++failures > QUIET_FAILURES ? "cannot copy the schema: " + Sql.reason(e) : null;
            return false;
        } finally {
            lock.unlock();
        }
    }

    void follow(boolean repair) throws SQLException {
        warnings = call((schema, plans) -> schema.follow(plans, repair));
        failures = 0;
        error = droppedTable();
    }

    /** The applier notices that only with the table's next change. */
    private String droppedTable() throws SQLException {
        try (Target target = applier.settings().target().openTarget(applier.connections())) {
            for (TableName table : applier.status().streamingTargets()) {
                if (!target.exists(table) && applier.status().streamingTargets().contains(table)) {
                    return "the target has lost its table " + table + "; run verify --repair";
                }
            }
            return null;
        }
    }

    <T> T call(Step<T> step) throws SQLException {
        if (!lock.isHeldByCurrentThread()) {
            throw new IllegalStateException("the schema is not locked");
        }
        CopySettings settings = applier.settings();
        try (Source source = settings.source().openSource(settings.id(), applier.connections());
                Target target = settings.openTarget(applier.connections())) {
            StateStore store = new StateStore(target, settings.id());
            try {
                store.requireOwner(applier.owner());
            } catch (SQLException e) {
                throw new SQLException("cannot write to the target: " + Sql.reason(e), e.getSQLState(), e);
            }
            target.commit();
            List<TablePlan> plans =
                    store.tables().stream().map(StateStore.StoredTable::plan).toList();
            target.commit();
            T result = step.run(SchemaCopies.of(settings, source, target), plans);
            applier.targetWrites().discount(target);
            return result;
        }
    }

    /** Returns what the target lacks; empty until the schema has been copied once. */
    Optional<List<String>> warnings() {
        return Optional.ofNullable(warnings);
    }

    Optional<String> error() {
        return Optional.ofNullable(error).filter(_ -> applier.phase() == StateStore.Phase.COPYING);
    }
}
