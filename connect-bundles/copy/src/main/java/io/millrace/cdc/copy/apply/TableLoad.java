package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.database.Snapshot;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.Planner;
import io.millrace.cdc.copy.plan.RowMapper;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.cdc.copy.plan.TargetTable;
import io.millrace.cdc.copy.plan.UnsupportedTableException;
import io.millrace.cdc.copy.verify.ChangedKeys;
import io.millrace.database.sql.Digest;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One snapshot of one table. {@link #stage} commits only what readers of a PostgreSQL target do not see, so that the
 * other methods can run in one transaction, also for several tables.
 */
final class TableLoad {

    private static final Logger LOG = LoggerFactory.getLogger(TableLoad.class);
    private static final long ROWS_PER_RANGE = 100_000;
    private static final int MAX_RANGES = 1_000;

    private final JobContext context;
    private final Target target;
    private final StateStore store;
    private final TableCopy table;
    private final TablePlan plan;
    private final TableName name;
    private final RowMapper mapper;
    private final Snapshot snapshot;
    private final Cursor resume;
    private final List<String> warnings = new ArrayList<>();
    private Rejections rejections = new Rejections(0, null);
    /** Null if the copy has not written the table yet. */
    private StateStore.StoredTable stored;
    /** Null if the table is loaded in one piece. */
    private PartialLoad ranges;
    /** Whether the target has a table of that name that is neither copied nor prepared. */
    private boolean replaces;

    /**
     * @param snapshot has locked the table; may be null if that has no rows
     * @param resume   a place in the topic before the snapshot
     */
    TableLoad(JobContext context, Target target, TableCopy table, TablePlan plan, Snapshot snapshot, Cursor resume)
            throws UnsupportedTableException {
        this.context = context;
        this.target = target;
        this.store = context.store(target);
        this.table = table;
        this.plan = plan;
        this.name = plan.target().name();
        this.mapper = new RowMapper(plan, context.settings().rules());
        this.snapshot = snapshot;
        this.resume = resume;
    }

    /** Creates what the table needs, and loads the ranges of a large one. */
    void stage(Engine source, long estimatedRows) throws SQLException, UnsupportedTableException {
        context.reserve(target, name);
        stored = store.table(table.id).orElse(null);
        table.resets.incrementAndGet();
        if (!isReload() && target.exists(name)) {
            checkForeignTable();
        }
        target.prepare(plan.target());
        context.commit(target);
        if (replaces || !droppedColumns().isEmpty()) {
            context.prepareArchive(target);
        }
        PartialLoad earlier = store.load(table.id).orElse(null);
        if (earlier != null || (plan.source().hasRows() && estimatedRows >= 2 * ROWS_PER_RANGE)) {
            table.partlyLoaded = true;
            RangeUpdate update = new RangeUpdate(context, table, mapper, snapshot, changedKeys(source));
            PartialLoad load = earlier != null && resumes(earlier, update) ? earlier : begin(estimatedRows);
            ranges = load == null ? null : new RangeLoader(update, resume, load).run(target);
        }
        if (isReload() && (ranges == null || ranges.place() == PartialLoad.Place.STAGING_TABLE)) {
            target.clearWay(name, List.of(), true);
            context.commit(target);
        }
    }

    private boolean isReload() {
        return stored != null && stored.plan().target().name().equals(name);
    }

    private List<String> droppedColumns() {
        return stored == null || !plan.source().hasRows()
                ? List.of()
                : stored.plan().columnsDroppedBy(plan);
    }

    private void checkForeignTable() throws SQLException, UnsupportedTableException {
        replaces = (context.settings().replace() && target.engine() != Engine.POSTGRESQL)
                || !target.isPrepared(plan.target());
        if (replaces && !context.settings().replace()) {
            throw new UnsupportedTableException(
                    "the target already has a table " + name + "; drop it, rename the table, or set replace=true");
        } else if (store.writers().containsKey(target.canonical(name))) {
            throw new UnsupportedTableException(
                    "a copy already writes another table to " + name + "; rename or exclude one of them");
        } else if (!replaces) {
            target.adopt(name);
        }
    }

    private ChangedKeys changedKeys(Engine source) throws SQLException {
        Map<String, TablePlan> plans = new HashMap<>();
        if (source != Engine.POSTGRESQL && !plan.source().foreignKeys().isEmpty()) {
            new Planner(source, target.engine(), context.settings().rules())
                    .choose(snapshot.tables())
                    .forEach((id, choice) -> plans.compute(id, (_, _) -> choice.plan()));
        }
        plans.put(table.id, plan);
        return new ChangedKeys(plans.values(), context.settings().rules());
    }

    private boolean resumes(PartialLoad load, RangeUpdate update) throws SQLException {
        boolean usable = !table.distrustsRanges
                && load.version() == PartialLoad.VERSION
                && load.plan().equals(plan)
                && load.place() == place()
                && !load.finished().isEmpty()
                && load.cursor().generation() == resume.generation()
                && load.position() <= snapshot.position()
                && target.exists(load.table())
                && update.isPossible(load, snapshot.position());
        LOG.info(
                "the snapshot of {} {} after {} of {} ranges",
                plan.source().name(),
                usable ? "resumes" : "has to start again",
                load.finished().size(),
                load.bounds().size() + 1);
        if (usable
                && load.place() == PartialLoad.Place.TABLE
                && load.remaining().isEmpty()) {
            // Some indexes may have been built.
            target.undoAll(plan.target().steps().stream()
                    .filter(step -> step.phase() == TargetTable.Phase.AFTER_ROWS)
                    .toList());
        }
        return usable;
    }

    private PartialLoad.Place place() throws SQLException {
        return target.engine() != Engine.POSTGRESQL
                ? PartialLoad.Place.TABLE
                : stored == null && !target.exists(name)
                        ? PartialLoad.Place.HIDDEN_TABLE
                        : PartialLoad.Place.STAGING_TABLE;
    }

    /** @return null if the table is not split */
    private PartialLoad begin(long estimatedRows) throws SQLException {
        store.discardLoad(table.id);
        context.commit(target);
        table.distrustsRanges = false;
        int count = (int) Math.min(estimatedRows / ROWS_PER_RANGE, MAX_RANGES);
        List<List<String>> bounds = count < 2
                ? List.of()
                : snapshot.split(plan.source(), estimatedRows, count, () -> table.progressed(System.nanoTime()));
        if (bounds.isEmpty()) {
            return null;
        }
        String hidden = "millrace_copy_load_" + Digest.of(context.settings().id() + " " + table.id);
        PartialLoad.Place place = place();
        // A new table gets the default privileges of the schema that it is created in.
        TableName destination = switch (place) {
            case TABLE -> name;
            case HIDDEN_TABLE -> new TableName(name.schema(), hidden);
            case STAGING_TABLE -> target.stateTable(hidden);
        };
        PartialLoad load = new PartialLoad(
                PartialLoad.VERSION,
                plan,
                place,
                destination,
                snapshot.position(),
                resume,
                bounds,
                List.of(),
                0,
                0,
                null,
                place == PartialLoad.Place.STAGING_TABLE ? List.of() : empty());
        if (place == PartialLoad.Place.STAGING_TABLE) {
            target.reset(null, load.destination());
        } else if (place == PartialLoad.Place.HIDDEN_TABLE) {
            rename(name, destination);
        }
        store.requireOwner(context.owner());
        store.save(load);
        target.commit();
        return load;
    }

    /** Gives the table its rows. */
    void fill() throws SQLException {
        warnings.addAll(plan.target().warnings());
        boolean staged = ranges != null && ranges.place() == PartialLoad.Place.STAGING_TABLE;
        warnings.addAll(ranges == null || staged ? empty() : ranges.warnings());
        if (ranges != null && (!staged || moveRows())) {
            rejections = new Rejections(ranges.rejected(), ranges.rejection());
            if (ranges.place() == PartialLoad.Place.HIDDEN_TABLE) {
                rename(ranges.table(), name);
            }
        } else if (plan.source().hasRows()) {
            table.beginSnapshot(System.nanoTime());
            context.copy(table, rows -> snapshot.scan(plan.source(), rows), mapper, target, plan.target(), rejections);
        }
        table.activity = TableStatus.State.INDEXING;
    }

    /** @return false if the table refuses a row, which only a load from the source can leave out */
    private boolean moveRows() throws SQLException {
        table.activity = TableStatus.State.INDEXING;
        Engine engine = target.engine();
        String columns = engine.quote(plan.target().writtenColumns().stream()
                .map(TargetTable.Column::name)
                .toList());
        try {
            target.run("INSERT INTO " + engine.quote(name) + " (" + columns + ") OVERRIDING SYSTEM VALUE SELECT "
                    + columns + " FROM " + engine.quote(ranges.table()));
            return true;
        } catch (SQLException e) {
            if (Sql.isRowError(e)) {
                return false;
            }
            throw e;
        }
    }

    private void rename(TableName from, TableName to) throws SQLException {
        target.run("ALTER TABLE " + target.engine().quote(from) + " RENAME TO "
                + target.engine().quote(to.name()));
    }

    private List<String> empty() throws SQLException {
        TargetTable previous =
                stored != null && target.exists(stored.plan().target().name())
                        ? stored.plan().target()
                        : null;
        if (previous != null) {
            target.detach(previous.name(), true);
            if (!droppedColumns().isEmpty()) {
                context.archive(
                        target,
                        previous.name(),
                        previous.archivedWith(droppedColumns()),
                        stored.progress().wasLoaded());
            }
            if (!isReload()) {
                target.drop(previous.name());
            }
        }
        if (replaces) {
            context.archive(target, name, List.of(), true);
            target.drop(name);
        }
        if (target.engine() != Engine.POSTGRESQL) {
            // DDL commits implicitly on MariaDB and MySQL.
            table.emptiedFor = plan;
            context.commit(target, List.of(new StateStore.StoredTable(plan, TableProgress.none(table.snapshots()))));
        }
        return target.reset(isReload() ? previous : null, plan.target());
    }

    /** Builds the indexes, which no longer needs the source. Returns the state to commit. */
    StateStore.StoredTable complete() throws SQLException {
        warnings.addAll(target.complete(plan.target()));
        if (ranges != null) {
            store.discardLoad(table.id);
        }
        return new StateStore.StoredTable(
                plan,
                new TableProgress(
                        resume.generation(),
                        snapshot == null ? resume.reached() : snapshot.position(),
                        0,
                        resume,
                        table.copiedRows.get(),
                        stored == null ? 0 : stored.progress().changes(),
                        rejections.count(),
                        rejections.last(),
                        warnings,
                        table.snapshots(),
                        null,
                        null));
    }
}
