package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.database.ColumnStatements;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.log.Change;
import io.millrace.cdc.copy.plan.ColumnHistory;
import io.millrace.cdc.copy.plan.Planner;
import io.millrace.cdc.copy.plan.RowMapper;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.cdc.copy.plan.UnsupportedTableException;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One table of a running copy. The applier's thread owns it; a running job reports through {@link #activity} and
 * {@link #copiedRows}.
 */
final class TableCopy {

    static final String UNSUPPORTED = "it could not be copied for a time";
    static final String REJECTED_ROWS = "it was altered while it had rejected rows";

    private static final Logger LOG = LoggerFactory.getLogger(TableCopy.class);
    private static final long MIN_RETRY_MS = 2_000;
    private static final long MAX_RETRY_MS = 300_000;
    private static final int MAX_POSTPONED = 10;

    final String id;
    final AtomicLong copiedRows = new AtomicLong();
    /** The activity of the table's running job; null if there is none. Changes are skipped while a job runs. */
    volatile TableStatus.State activity;

    /** The plan for which the running job has committed an empty table; null if it has not. */
    volatile TablePlan emptiedFor;

    /** The plan that the target's table follows; null if the target does not have the table. */
    TablePlan plan;
    /** The table's current state in the source; null if it was dropped or is no longer selected. */
    Planner.Choice choice;
    /** Catalog reads before this position are older than the plan. */
    long plannedAt;
    /** The position from which {@link #choice} is known to be valid. */
    long chosenAt;

    long generation;
    /** Where to re-read the topic for this table, which skips changes until then; null if it is up to date. */
    Cursor resume;

    /** Null unless rows that are older than the plan's columns may follow. */
    OlderRows olderRows;

    /** Null unless the target's table may not have the plan's columns yet. It then has a {@link #resume}. */
    ColumnStatements unfinished;

    /** Whether the target may have ranges of an unfinished snapshot. */
    volatile boolean partlyLoaded;

    /** Whether these ranges may be why its snapshot failed. */
    volatile boolean distrustsRanges;

    String error;
    boolean progressChanged;
    boolean planChanged;
    /** The most tables that may share its next snapshot. */
    int groupLimit = Integer.MAX_VALUE;
    /** Incremented whenever the target's table is emptied or altered, which even an older snapshot sees. */
    final AtomicLong resets = new AtomicLong();

    private long position;
    private int index;
    private long rows;
    private long changes;
    private Rejections rejections = new Rejections(0, null);
    private List<String> warnings = List.of();
    private volatile Map<String, Long> snapshots = Map.of();
    private RowMapper mapper;
    private TableBatch batch;
    /** The progress without the changes that are not written yet, resuming before them; null if there are none. */
    private TableProgress written;

    private volatile long progressNanos;
    private int postponed;
    private int catalogRaces;
    private long retryMs;
    private long retryAtNanos;

    TableCopy(String id) {
        this.id = id;
    }

    void adopt(TablePlan adopted, TableProgress progress, Rules rules) {
        plan = adopted;
        postponed = 0;
        groupLimit = Integer.MAX_VALUE;
        restore(progress);
        unfinished = progress.unfinished();
        use(progress.history(), progress.warnings(), rules);
    }

    /** Continues with the same rows under another plan. */
    void alter(TablePlan altered, ColumnHistory history, List<String> newWarnings, Rules rules) {
        if (!altered.layout().equals(plan.layout())) {
            LOG.info("the columns of table {} are changed in place", name());
        }
        plan = altered;
        planChanged = true;
        chosenAt = 0;
        use(history, newWarnings, rules);
    }

    private void use(ColumnHistory history, List<String> newWarnings, Rules rules) {
        olderRows = history == null ? null : new OlderRows(history);
        warnings = newWarnings;
        try {
            mapper = new RowMapper(plan, rules);
        } catch (UnsupportedTableException _) {
            requestSnapshot("its column rules changed");
        }
    }

    private void restore(TableProgress progress) {
        generation = progress.generation();
        position = progress.position();
        index = progress.index();
        resume = progress.resume();
        rows = progress.rows();
        changes = progress.changes();
        rejections = new Rejections(progress.rejected(), progress.rejection());

        snapshots = progress.snapshots();
    }

    TableProgress progress() {
        return progress(resume);
    }

    private TableProgress progress(Cursor from) {
        return new TableProgress(
                generation,
                position,
                index,
                from,
                rows,
                changes,
                rejections.count(),
                rejections.last(),
                warnings,
                snapshots,
                olderRows == null ? null : olderRows.history,
                unfinished);
    }

    boolean hasSnapshot(long currentGeneration) {
        return generation == currentGeneration && generation > 0;
    }

    /** Whether the target's table does not have the change yet. */
    boolean lacks(Change change) {
        return change.position() > position || (change.position() == position && change.index() >= index);
    }

    /** Records that the target's table has the change. */
    void pass(Change change) {
        position = change.position();
        index = change.index() + 1;
        changes++;
        progressChanged = true;
    }

    /** Whether its columns may be newer than those that the source had at the position. */
    boolean isAheadOf(long logPosition) {
        return olderRows != null && logPosition < olderRows.history.until();
    }

    boolean takesChanges(long currentGeneration) {
        return activity == null && resume == null && hasSnapshot(currentGeneration);
    }

    /**
     * @param committed a position in the topic before the change
     * @return the size of the values that it holds until the next flush, in addition to the change's own
     */
    long apply(Change change, Target target, Cursor committed) throws SQLException {
        if (!lacks(change)) {
            return 0;
        }
        written = written == null ? progress(committed) : written;
        pass(change);
        try {
            if (change.operation() == Change.Operation.TRUNCATE) {
                batch = null;
                rows = 0;
                rejections = new Rejections(0, null);
                resets.incrementAndGet();
                target.sql().atomically(() -> target.rows(plan.target()).truncate());
                written = null;
                clearError();
            } else if (change.operation() == Change.Operation.SNAPSHOT) {
                requestSnapshot(change.reason());
            } else if (!change.layout().equals(plan.layout())) {
                requestSnapshot("its columns changed");
            } else {
                batch = batch == null ? new TableBatch(target, plan.target(), mapper, rejections) : batch;
                return batch.add(change);
            }
        } catch (SQLException | RuntimeException e) {
            recover(e);
        }
        return 0;
    }

    /** Adds a row that a cascade changed. {@link #passCascade} follows the last one. */
    void applyCascaded(Change row, Target target, Cursor committed) throws SQLException {
        written = written == null ? progress(committed) : written;
        batch = batch == null ? new TableBatch(target, plan.target(), mapper, rejections) : batch;
        batch.add(row);
        changes++;
    }

    void passCascade(Change cascade, Cursor committed) {
        written = written == null ? progress(committed) : written;
        position = cascade.position();
        index = cascade.index() + 1;
        progressChanged = true;
    }

    /** Drops the changes that are not written, after a failure in another table that they depend on. */
    void abandonBatch(Exception cause, Cursor committed) throws SQLException {
        written = written == null ? progress(committed) : written;
        progressChanged = true;
        recover(cause);
    }

    /** Handles a snapshot request for all tables. */
    void requestSnapshotUnlessAfter(Change request) {
        if (request.position() >= position) {
            requestSnapshot(request.reason());
        }
    }

    /** @param beforeRejecting see {@link TableBatch#flush} */
    void flush(Sql.Work beforeRejecting) throws SQLException {
        TableBatch pending = batch;
        batch = null;
        try {
            if (pending != null && pending.isSlowerThanSnapshot()) {
                requestSnapshot("many rows changed, and it has no key");
            } else if (pending != null) {
                rows += pending.flush(beforeRejecting);
                clearError();
                if (pending.hasDiverged()) {
                    requestSnapshot("the target lacked a row that the source changed");
                }
            }
        } catch (SQLException | RuntimeException e) {
            recover(e);
        }
        written = null;
    }

    /** @param reason counted unless the table already needs a snapshot, so it must be one of a few phrases */
    void requestSnapshot(String reason) {
        if (generation != 0 && plan.source().hasRows()) {
            LOG.info("table {} gets a new snapshot: {}", name(), reason);
            Map<String, Long> counts = new TreeMap<>(snapshots);
            counts.merge(reason, 1L, Long::sum);
            snapshots = counts;
        }
        invalidate();
    }

    /** Returns how often it needed a new snapshot, by reason. Thread-safe. */
    Map<String, Long> snapshots() {
        return snapshots;
    }

    /** Stops applying changes to the rows that the target has. */
    void invalidate() {
        olderRows = null;
        unfinished = null;
        generation = 0;
        resume = null;
        batch = null;
        written = null;
        progressChanged = true;
    }

    /** If the table is locked or short of space, it reads its changes from the topic again later. */
    private void recover(Exception e) throws SQLException {
        if (!(e instanceof SQLException failure) || !Sql.isTransient(failure)) {
            fail(Sql.reason(e));
        } else if (Sql.isConnectionError(failure)) {
            throw failure;
        } else {
            restore(written);
            written = null;
            batch = null;
            retryLater("its changes are delayed: " + Sql.reason(e));
        }
    }

    /** @param from a position in the topic before the first change that it lacks */
    void failAlter(Throwable e, Cursor from) {
        if (e instanceof SQLException failure && Sql.isTransient(failure)) {
            resume = from;
            progressChanged = true;
            retryLater("its changes are delayed: " + Sql.reason(e));
        } else {
            LOG.warn("cannot alter table {} in place: {}", name(), Sql.reason(e));
            requestSnapshot("the target could not alter it in place");
        }
    }

    /** Records the failure and schedules a new snapshot. */
    void fail(String reason) {
        requestSnapshot("the target refused a change");
        retryLater(reason);
    }

    /** Like {@link #fail}, but a read of the catalog that raced with DDL is repeated at once, a few times. */
    void failSnapshot(Throwable cause) {
        if (Sql.isConcurrentDrop(cause) && ++catalogRaces < MAX_POSTPONED) {
            requestSnapshot("the catalog changed while it was read");
        } else {
            fail(Sql.reason(cause));
        }
    }

    private void retryLater(String reason) {
        if (!reason.equals(error)) {
            LOG.warn("cannot copy table {}, will retry: {}", name(), reason);
        }
        error = reason;
        retryMs = Math.clamp(2 * retryMs, MIN_RETRY_MS, MAX_RETRY_MS);
        retryAtNanos = System.nanoTime() + Duration.ofMillis(retryMs).toNanos();
    }

    /** Counts a snapshot that had to be abandoned because the table changed. Too many in a row are a failure. */
    void postponeSnapshot() {
        if (++postponed >= MAX_POSTPONED) {
            fail("its snapshot could not start " + MAX_POSTPONED
                    + " times in a row, because the table was altered, truncated or not published");
        }
    }

    /** For the thread of its job. */
    void beginSnapshot(long nowNanos) {
        copiedRows.set(0);
        progressed(nowNanos);
        activity = TableStatus.State.SNAPSHOT;
    }

    /** Records that the running job is alive. Thread-safe. */
    void progressed(long nowNanos) {
        progressNanos = nowNanos;
    }

    /** Whether its snapshot has copied no rows for this long. Thread-safe. */
    boolean isStalled(long nowNanos, Duration timeout) {
        return activity == TableStatus.State.SNAPSHOT && nowNanos - progressNanos > timeout.toNanos();
    }

    void clearError() {
        error = null;
        retryMs = 0;
    }

    boolean mayStartJob() {
        return resume == null && isIdle();
    }

    /** Whether it neither runs a job nor waits for a retry. */
    boolean isIdle() {
        return activity == null && (error == null || System.nanoTime() - retryAtNanos >= 0);
    }

    TableName name() {
        return choice != null
                ? choice.table().name()
                : plan != null ? plan.source().name() : new TableName("", id);
    }

    TableStatus status(long currentGeneration, long estimatedRows) {
        String problem = choice != null && choice.problem() != null ? choice.problem() : error;

        TablePlan shown = plan != null ? plan : choice == null ? null : choice.plan();
        return new TableStatus(
                this,
                name(),
                shown == null ? null : shown.target().name(),
                TableStatus.State.of(this, problem, currentGeneration),
                rows,
                estimatedRows,
                changes,
                rejections.count(),
                problem != null ? problem : rejections.last(),
                warnings);
    }
}
