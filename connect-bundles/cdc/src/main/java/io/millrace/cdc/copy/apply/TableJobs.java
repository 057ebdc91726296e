package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.apply.StateStore.StoredTable;
import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.Snapshot;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Sql;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.Engine;
import io.millrace.cdc.copy.plan.InvalidValueException;
import io.millrace.cdc.copy.plan.Planner;
import io.millrace.cdc.copy.plan.RowMapper;
import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.cdc.copy.plan.TableName;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.cdc.copy.plan.TargetTable;
import io.millrace.cdc.copy.plan.UnsupportedTableException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Long-running jobs on one table. Each job has its own connections and commits its result together with the table's
 * state, so it can be repeated after a crash. Thread-safe.
 */
final class TableJobs {

    private static final Logger LOG = LoggerFactory.getLogger(TableJobs.class);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(60);
    private static final int CHUNK_BYTES = 8 << 20;

    private final CopySettings settings;
    private final String owner;
    private final Connections connections;
    private final Supplier<Cursor> committed;

    TableJobs(CopySettings settings, String owner, Connections connections, Supplier<Cursor> committed) {
        this.settings = settings;
        this.owner = owner;
        this.connections = connections;
        this.committed = committed;
    }

    /** @return empty if the table changed in the meantime, so that the job has to be planned again */
    Optional<StoredTable> snapshot(TableCopy table, SourceTable seen) throws SQLException, UnsupportedTableException {
        table.copiedRows.set(0);
        table.progressed(System.nanoTime());
        table.activity = TableStatus.State.SNAPSHOT;
        try (Source source = settings.source().openSource(settings.id(), connections);
                Target target = settings.target().openTarget(connections)) {
            source.publish(table.id, true);
            Cursor resume = committed.get();
            Snapshot snapshot = source.snapshot(seen.name()::equals, SNAPSHOT_TIMEOUT);
            // MariaDB sends a transaction to replicas a moment before snapshots see it.
            Optional<SourceTable> locked =
                    snapshot.position() > resume.lastChange() ? snapshot.lock(seen) : Optional.empty();
            if (locked.isEmpty()) {
                return Optional.empty();
            }
            TablePlan plan = new Planner(source.engine(), target.engine(), settings.rules()).plan(locked.get());
            if (source.engine() == Engine.POSTGRESQL
                    && plan.source().hasRows()
                    && plan.source().storage().publication() == 0) {
                return Optional.empty();
            }
            StateStore store = reserve(target, plan);
            Optional<StoredTable> stored = store.table(table.id);
            table.resets.incrementAndGet();
            List<String> warnings = new ArrayList<>(plan.target().warnings());
            warnings.addAll(empty(target, store, stored.orElse(null), plan));
            Rejections rejections = new Rejections(0, null);
            if (plan.source().hasRows()) {
                copyRows(snapshot, target, plan, rejections, table);
            }
            source.close();
            table.activity = TableStatus.State.INDEXING;
            warnings.addAll(target.complete(plan.target()));
            TableProgress progress = new TableProgress(
                    resume.generation(),
                    snapshot.position(),
                    0,
                    resume,
                    table.copiedRows.get(),
                    stored.map(old -> old.progress().changes()).orElse(0L),
                    rejections.count(),
                    rejections.last(),
                    warnings);
            return Optional.of(commit(target, store, plan, progress));
        }
    }

    /** Fences the job before its first DDL statement, which commits implicitly on MariaDB and MySQL. */
    private StateStore reserve(Target target, TablePlan plan) throws SQLException {
        StateStore store = new StateStore(target, settings.id());
        target.limitLockWaits(LOCK_TIMEOUT);
        target.reserve(plan.target().name());
        store.requireOwner(owner);
        target.commit();
        return store;
    }

    private void prepare(Target target, StateStore store, TablePlan plan) throws SQLException {
        target.prepare(plan.target());
        store.requireOwner(owner);
        target.commit();
    }

    private List<String> empty(Target target, StateStore store, StoredTable stored, TablePlan plan)
            throws SQLException, UnsupportedTableException {
        TablePlan previous = stored == null ? null : stored.plan();
        TableName name = plan.target().name();
        boolean exists = target.exists(name);
        if (previous == null && exists && !settings.replace()) {
            throw new UnsupportedTableException(
                    "the target already has a table " + name + "; drop it, rename the table, or set replace=true");
        }
        if (previous == null && exists && store.writtenTables().contains(target.canonical(name))) {
            throw new UnsupportedTableException(
                    "a copy already writes another table to " + name + "; rename or exclude one of them");
        }
        prepare(target, store, plan);
        if (exists && previous == null) {
            archive(target, name, List.of(), true);
            target.drop(name);
        } else if (exists
                && !previous.columnsDroppedBy(plan).isEmpty()
                && previous.source().hasRows()) {
            archive(
                    target,
                    name,
                    previous.target().key().isEmpty()
                            ? List.of()
                            : Stream.concat(previous.target().key().stream(), previous.columnsDroppedBy(plan).stream())
                                    .distinct()
                                    .toList(),
                    stored.progress().wasLoaded());
        }
        if (target.engine() != Engine.POSTGRESQL) {
            // DDL commits implicitly on MariaDB and MySQL.
            commit(target, store, plan, TableProgress.NONE);
        }
        return target.reset(exists && previous != null ? previous.target() : null, plan.target());
    }

    private void copyRows(Snapshot snapshot, Target target, TablePlan plan, Rejections rejections, TableCopy table)
            throws SQLException, UnsupportedTableException {
        RowMapper mapper = new RowMapper(plan, settings.rules());
        RowInserter inserter = new RowInserter(target, plan.target(), mapper, rejections);
        try (ChunkPipe pipe = new ChunkPipe(CHUNK_BYTES, chunk -> {
            table.copiedRows.addAndGet(chunk.size() - (long) inserter.insert(chunk));
            table.progressed(System.nanoTime());
        })) {
            snapshot.scan(plan.source(), line -> {
                try {
                    pipe.add(mapper.fromSnapshot(line));
                } catch (InvalidValueException e) {
                    rejections.add(mapper.describeSnapshotRow(line), e.getMessage());
                }
            });
            pipe.finish();
        }
    }

    /** Changes indexes, constraints and defaults, and keeps the rows. */
    StoredTable alter(TablePlan previous, TablePlan plan, TableProgress progress) throws SQLException {
        try (Target target = settings.target().openTarget(connections)) {
            List<TargetTable.Step> before = previous.target().steps();
            List<TargetTable.Step> after = plan.target().steps();
            StateStore store = reserve(target, plan);
            prepare(target, store, plan);
            List<String> warnings = new ArrayList<>(plan.target().warnings());
            // A step that failed has nothing to undo.
            warnings.addAll(target.undoAll(before.stream()
                    .filter(step -> !after.contains(step)
                            && progress.warnings().stream()
                                    .noneMatch(warning -> warning.startsWith(step.description() + " is not")))
                    .toList()));
            progress.warnings().stream()
                    .filter(warning -> warning.contains(Target.STILL_THERE)
                            || after.stream()
                                    .anyMatch(step ->
                                            before.contains(step) && warning.startsWith(step.description() + " is")))
                    .forEach(warnings::add);
            warnings.addAll(target.runAll(
                    after.stream().filter(step -> !before.contains(step)).toList()));
            return commit(target, store, plan, progress.withWarnings(warnings));
        }
    }

    enum Disposal {
        LEAVE,
        DROP,
        ARCHIVE_AND_DROP
    }

    void remove(TablePlan plan, Disposal disposal) throws SQLException {
        try (Target target = settings.target().openTarget(connections)) {
            TableName name = plan.target().name();
            StateStore store = reserve(target, plan);
            if (disposal == Disposal.ARCHIVE_AND_DROP && plan.source().hasRows() && target.exists(name)) {
                archive(
                        target,
                        name,
                        List.of(),
                        store.table(plan.source().id())
                                .filter(stored -> stored.progress().wasLoaded())
                                .isPresent());
            }
            if (disposal != Disposal.LEAVE) {
                target.drop(name);
            }
            store.requireOwner(owner);
            store.delete(plan.source().id());
            target.commit();
        }
    }

    /** Attaches partitions and children to those parents that are among the tables. */
    void attach(List<TargetTable> tables) throws SQLException {
        Set<TableName> present = tables.stream().map(TargetTable::name).collect(Collectors.toSet());
        SQLException failure = null;
        try (Target target = settings.target().openTarget(connections)) {
            target.limitLockWaits(LOCK_TIMEOUT);
            for (TargetTable table : tables) {
                try {
                    target.attach(
                            table,
                            table.lineage().parents().stream()
                                    .filter(present::contains)
                                    .toList());
                    target.commit();
                } catch (SQLException e) {
                    failure = new SQLException(
                            "cannot attach " + table.name() + " to its parent: " + Sql.reason(e), e.getSQLState(), e);
                    target.sql().connection().rollback();
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private void archive(Target target, TableName table, List<String> columns, boolean loaded) throws SQLException {
        if (settings.keepDropped() && !loaded) {
            LOG.warn(
                    "copy {}: dropped data of {} cannot be kept, because the table's last snapshot did not finish",
                    settings.id(),
                    table);
        } else if (settings.keepDropped()) {
            LOG.info("copy {}: dropped data of {} is kept in {}", settings.id(), table, target.archive(table, columns));
        }
    }

    private StoredTable commit(Target target, StateStore store, TablePlan plan, TableProgress progress)
            throws SQLException {
        store.requireOwner(owner);
        store.save(plan, progress);
        target.commit();
        return new StoredTable(plan, progress);
    }
}
