package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.apply.StateStore.StoredTable;
import io.millrace.cdc.copy.plan.Planner;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.cdc.copy.plan.UnsupportedTableException;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Compares the target's tables with the source's catalog, and starts jobs to reconcile them. For the applier's thread.
 */
final class Scheduler implements AutoCloseable {

    /** Each collected result makes the applier read the topic again, so those of one job are taken together. */
    private static final long COLLECT_NANOS = Duration.ofSeconds(5).toNanos();

    private static final Duration ALTER_WAIT = Duration.ofSeconds(2);

    /** Runs on a job thread, and returns the action that applies its result on the applier's thread. */
    private interface Job {
        Runnable run() throws SQLException, UnsupportedTableException;
    }

    private final CopySettings settings;
    private final Map<String, TableCopy> tables;
    private final TableJobs jobs;
    private final SchemaChanges changes;
    private final ExecutorService threads;
    private final Queue<Runnable> results = new ConcurrentLinkedQueue<>();
    private final List<Runnable> planned = new ArrayList<>();
    private final List<TableCopy> snapshots = new ArrayList<>();
    private final AtomicBoolean jobEnded = new AtomicBoolean();
    private final List<CompletableFuture<Void>> alters = new ArrayList<>();
    private long collectedNanos = System.nanoTime();
    private SchemaWatch.Catalog catalog;
    private final Attacher attacher = new Attacher();

    Scheduler(CopySettings settings, Map<String, TableCopy> tables, TableJobs jobs, SchemaChanges changes) {
        this.changes = changes;
        this.settings = settings;
        this.tables = tables;
        this.jobs = jobs;
        this.threads = Executors.newFixedThreadPool(
                settings.snapshotThreads(),
                Thread.ofPlatform().name("copy-snapshot-", 0).daemon().factory());
    }

    /** Applies the results of finished jobs. Their tables then have a {@link TableCopy#resume} and no activity. */
    void collect() {
        if (!jobEnded.getAndSet(false) && System.nanoTime() - collectedNanos < COLLECT_NANOS) {
            return;
        }
        collectedNanos = System.nanoTime();
        for (Runnable result = results.poll(); result != null; result = results.poll()) {
            result.run();
        }
    }

    boolean hasResults() {
        return jobEnded.get();
    }

    /** Plans jobs. They must not {@link #start} before the tables' progress is committed. */
    void plan(SchemaWatch.Catalog latest, Cursor cursor) throws SQLException {
        catalog = latest;
        latest.choices().keySet().forEach(id -> tables.computeIfAbsent(id, TableCopy::new));
        for (TableCopy table : tables.values()) {
            Planner.Choice choice = choose(table);
            if (latest.position() >= table.plannedAt
                    && (table.chosenAt == 0 || !Objects.equals(choice, table.choice))) {
                table.choice = choice;
                table.chosenAt = latest.end();
                table.clearError();
            }
        }
        tables.values()
                .removeIf(table ->
                        table.plan == null && table.choice == null && table.activity == null && !table.partlyLoaded);
        for (TableCopy table : tables.values()) {
            if (isDue(table, cursor) && TableWork.hasOtherColumns(table, cursor.generation())) {
                changes.follow(table, cursor.reached());
            }
        }
        if (!attacher.isRunning()) {
            planJobs(cursor);
        }
        SnapshotGroups.joinCascades(SnapshotGroups.of(snapshots, latest.estimatedRows()), settings.rules())
                .forEach(this::submitSnapshot);
        snapshots.clear();
        attacher.plan(tables.values(), cursor.generation(), jobs, results::add).ifPresent(planned::add);
    }

    /** The changes that came before a schema change are applied first. */
    private boolean isDue(TableCopy table, Cursor cursor) {
        return table.mayStartJob()
                && table.chosenAt > 0
                && catalog.position() >= table.plannedAt
                && (!table.hasSnapshot(cursor.generation())
                        || (table.olderRows == null && cursor.reached() >= table.chosenAt));
    }

    private Planner.Choice choose(TableCopy table) {
        Planner.Choice choice = catalog.choices().get(table.id);
        if (choice == null || choice.plan() == null) {
            return choice;
        }
        return catalog.missingHiddenColumn()
                .filter(_ -> table.plan == null
                        || !table.plan.layout().equals(choice.plan().layout()))
                .or(() -> Optional.ofNullable(table.plan)
                        .flatMap(plan -> settings.rules().displacedHiddenColumn(plan.source(), choice.table())))
                .map(problem -> new Planner.Choice(choice.table(), null, problem))
                .orElse(choice);
    }

    private void planJobs(Cursor cursor) {
        Map<TableCopy, List<TableCopy>> families = Families.of(tables.values());
        Map<TableCopy, TableWork> work = new LinkedHashMap<>();
        tables.values().forEach(table -> work.put(table, TableWork.of(table, cursor.generation())));
        work.replaceAll(
                (table, needed) -> needed == TableWork.RENAME && (!families.containsKey(table) || swapsName(table))
                        ? TableWork.REMOVE
                        : needed);
        // A new table may need the table name or index names of one that is being removed.
        boolean removing =
                tables.values().stream().anyMatch(table -> work.get(table) == TableWork.REMOVE && table.error == null);
        work.forEach((table, needed) -> {
            if (!isDue(table, cursor)) {
                return;
            }
            if (needed == TableWork.STOP && table.hasSnapshot(cursor.generation())) {
                table.requestSnapshot(TableCopy.UNSUPPORTED);
            } else if (needed == TableWork.REPLAN) {
                table.plan = table.choice.plan();
                table.planChanged = true;
            } else if (needed == TableWork.REMOVE) {
                remove(table);
            } else if (needed == TableWork.ALTER && !families.containsKey(table)) {
                submitChange(List.of(table), work, cursor);
            } else if (needed == TableWork.LOAD
                    && (!families.containsKey(table) || isLoadedAlone(table))
                    && (table.plan != null || !removing)) {
                table.requestSnapshot(TableWork.reason(table, cursor.generation()));
                table.activity = TableStatus.State.WAITING;
                snapshots.add(table);
            }
        });
        for (List<TableCopy> family : Families.distinct(families)) {
            List<TableCopy> members = family.stream()
                    .filter(table -> !isLoadedAlone(table) || table.error == null)
                    .toList();
            if (!removing
                    && members.stream().allMatch(table -> !isLoadedAlone(table) && isDue(table, cursor))
                    && members.stream()
                            .map(work::get)
                            .anyMatch(Set.of(TableWork.ALTER, TableWork.LOAD, TableWork.RENAME)::contains)) {
                submitChange(members, work, cursor);
            }
        }
    }

    /** A new partition is not attached yet, and a new parent waits for its partitions. */
    private static boolean isLoadedAlone(TableCopy table) {
        return table.plan == null && table.choice.table().hasRows();
    }

    /** Whether another table has its new name or wants its old one. */
    private boolean swapsName(TableCopy table) {
        return tables.values().stream()
                .anyMatch(other -> !other.equals(table)
                        && (other.name().equals(table.plan.source().name())
                                || (other.plan != null
                                        && other.plan.source().name().equals(table.name()))));
    }

    private void submitChange(List<TableCopy> members, Map<TableCopy, TableWork> work, Cursor cursor) {
        List<TableJobs.Load> loads = new ArrayList<>();
        List<TableJobs.Alter> kept = new ArrayList<>();
        for (TableCopy table : members) {
            TableWork needed = work.get(table);
            table.activity = TableStatus.State.ALTERING;
            if (needed == TableWork.LOAD || needed == TableWork.RENAME) {
                table.requestSnapshot(TableWork.reason(table, cursor.generation()));
                loads.add(load(table));
            } else {
                table.resume = cursor;
                table.progressChanged = true;
                kept.add(new TableJobs.Alter(
                        table,
                        table.plan,
                        needed == TableWork.ALTER ? table.choice.plan() : table.plan,
                        table.progress()));
            }
        }
        long next = catalog.position() + 1;
        CompletableFuture<Void> ended = new CompletableFuture<>();
        if (loads.isEmpty()) {
            alters.add(ended);
        }
        planned.add(() -> {
            try {
                Map<TableCopy, StoredTable> done = jobs.change(loads, kept);
                report(members, () -> {
                    loads.forEach(load -> adopt(load.table(), Optional.ofNullable(done.get(load.table())), next));
                    done.forEach((table, stored) -> {
                        table.clearError();
                        table.adopt(stored.plan(), stored.progress(), settings.rules());
                    });
                });
            } catch (SQLException | UnsupportedTableException | RuntimeException | Error e) {
                report(members, () -> {
                    loads.forEach(load -> fail(load.table(), e, 1));
                    for (TableCopy table : members) {
                        if (loads.isEmpty() && work.get(table) == TableWork.ALTER) {
                            table.failAlter(e, cursor);
                        }
                    }
                });
            }
            jobEnded.set(true);
            ended.complete(null);
        });
    }

    /**
     * Gives the jobs that alter tables a moment, because these tables fall behind the others meanwhile.
     *
     * @return whether there were any
     */
    boolean awaitAlters() {
        if (alters.isEmpty()) {
            return false;
        }
        CompletableFuture.allOf(alters.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, ALTER_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        alters.clear();
        return true;
    }

    private TableJobs.Load load(TableCopy table) {
        return new TableJobs.Load(table, table.choice, catalog.estimatedRows().getOrDefault(table.id, 0L));
    }

    private void submitSnapshot(List<TableCopy> group) {
        List<TableJobs.Load> loads = group.stream().map(this::load).toList();
        long next = catalog.position() + 1;
        planned.add(() -> {
            Set<TableCopy> remaining = new HashSet<>(group);
            try {
                jobs.snapshot(loads, new TableJobs.LoadListener() {
                    @Override
                    public void ended(TableCopy table, Optional<StoredTable> loaded) {
                        remaining.remove(table);
                        report(table, () -> adopt(table, loaded, next));
                    }

                    @Override
                    public void failed(TableCopy table, Throwable cause) {
                        remaining.remove(table);
                        report(table, () -> fail(table, cause, 1));
                    }
                });
                remaining.forEach(table -> report(table, () -> {}));
            } catch (SQLException | RuntimeException | Error e) {
                // One table may be the cause, such as one that MySQL cannot lock.
                remaining.forEach(table -> report(table, () -> fail(table, e, group.size() / 4)));
            }
        });
    }

    private void adopt(TableCopy table, Optional<StoredTable> loaded, long nextCatalog) {
        table.clearError();
        loaded.ifPresentOrElse(
                stored -> {
                    table.adopt(stored.plan(), stored.progress(), settings.rules());
                    table.choice = new Planner.Choice(stored.plan().source(), stored.plan(), null);
                    table.plannedAt = stored.progress().position();
                },
                () -> {
                    table.plannedAt = nextCatalog;
                    table.postponeSnapshot();
                });
    }

    private void fail(TableCopy table, Throwable cause, int groupLimit) {
        if (table.emptiedFor != null) {
            // Otherwise the empty table would stay when the source drops or renames its own.
            table.adopt(table.emptiedFor, TableProgress.none(table.snapshots()), settings.rules());
        }
        table.distrustsRanges |= !(cause instanceof SQLException e && Sql.isTransient(e));
        table.groupLimit = Math.max(1, groupLimit);
        table.failSnapshot(cause);
    }

    private void remove(TableCopy table) {
        TablePlan plan = table.plan;
        if (plan == null) {
            submit(table, () -> {
                jobs.discardLoad(table.id);
                return () -> table.partlyLoaded = false;
            });
            return;
        }
        TablePlan next = table.choice == null ? null : table.choice.plan();
        boolean parentStays = catalog.choices().values().stream()
                .anyMatch(choice -> plan.source()
                        .lineage()
                        .parents()
                        .contains(choice.table().name()));
        TableJobs.Disposal disposal = next != null
                        && plan.columnsDroppedBy(next).isEmpty()
                ? TableJobs.Disposal.DROP
                : next == null && plan.source().name().equals(catalog.names().get(table.id))
                        ? (parentStays ? TableJobs.Disposal.DETACH : TableJobs.Disposal.LEAVE)
                        : TableJobs.Disposal.ARCHIVE_AND_DROP;
        if (next == null) {
            table.invalidate();
        } else {
            table.requestSnapshot("it was renamed");
        }
        table.resets.incrementAndGet();
        submit(table, () -> {
            jobs.remove(plan, disposal);
            return () -> table.plan = null;
        });
    }

    private void submit(TableCopy table, Job job) {
        table.activity = TableStatus.State.ALTERING;
        planned.add(() -> {
            try {
                Runnable success = job.run();
                report(table, () -> {
                    table.clearError();
                    success.run();
                });
            } catch (SQLException | UnsupportedTableException | RuntimeException | Error e) {
                report(table, () -> table.fail(Sql.reason(e)));
            }
        });
    }

    /** Ends a table's activity. For job threads; the outcome runs on the applier's thread. */
    private void report(TableCopy table, Runnable outcome) {
        report(List.of(table), outcome);
    }

    private void report(List<TableCopy> group, Runnable outcome) {
        results.add(() -> {
            group.forEach(table -> table.activity = null);
            attacher.request();
            outcome.run();
            group.forEach(table -> table.emptiedFor = null);
        });
    }

    void start() {
        for (Runnable job : planned) {
            threads.execute(() -> {
                job.run();
                jobEnded.set(true);
            });
        }
        planned.clear();
    }

    /** Whether all partitions are attached, or cannot be. */
    boolean isAttached() {
        return attacher.isSettled();
    }

    String attachError() {
        return attacher.error();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
