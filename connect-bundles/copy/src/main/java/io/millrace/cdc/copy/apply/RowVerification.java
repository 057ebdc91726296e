package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.Snapshot;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.Planner;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.cdc.copy.plan.UnsupportedTableException;
import io.millrace.cdc.copy.verify.Exclusions;
import io.millrace.cdc.copy.verify.RowComparison;
import io.millrace.cdc.copy.verify.TableComparison;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Compares the rows while the source is written. The applier stops at the exact position of a source snapshot
 * just long enough for a target snapshot to begin; both then show the same moment.
 */
final class RowVerification {

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_ROUNDS = 10;
    private static final long PAUSE_MS = 1_000;

    /** Both databases at one position. */
    private record Sides(Source source, Snapshot snapshot, Target target, IncrementalComparison changes) {}

    private final Applier applier;
    private final Connections connections;
    private final CopySettings settings;
    private final Map<String, IncrementalComparison.Baseline> baselines;
    private final Supplier<FrameSource> topics;
    private final Map<String, VerifiedTable> outcomes = new LinkedHashMap<>();
    private final Map<String, Barrier.Table> compared = new HashMap<>();
    private final Set<String> repaired = new HashSet<>();
    private final Map<String, String> errors = new HashMap<>();
    private List<String> exclusions = List.of();
    private boolean skippedRows;

    /**
     * @param baselines the tables that are known to have been equal; each comparison updates it
     * @param topics null if all rows must be compared
     */
    RowVerification(
            Applier applier,
            Connections connections,
            Map<String, IncrementalComparison.Baseline> baselines,
            Supplier<FrameSource> topics) {
        this.applier = applier;
        this.connections = connections;
        this.settings = applier.settings();
        this.baselines = baselines;
        this.topics = topics;
    }

    /**
     * Gives these tables and those that differ a new snapshot, and compares them again.
     *
     * @return false if there is no such table
     */
    boolean repair(Set<String> tableIds) throws SQLException, InterruptedException {
        outcomes.forEach((id, outcome) -> {
            if (tableIds.contains(id)
                    || !outcome.equal()
                    || compared.get(id).status().rejected() > 0) {
                repaired.add(id);
            }
        });
        if (repaired.isEmpty()) {
            return false;
        }
        applier.await(applier.requestSnapshots(Set.copyOf(repaired))::isDone);
        compared.keySet().removeAll(repaired);
        run();
        return true;
    }

    boolean equal() {
        return outcomes.values().stream().allMatch(VerifiedTable::equal)
                && applier.status().attachError() == null;
    }

    /** Returns each table's state at the time it was compared. */
    Map<String, Barrier.Table> compared() {
        return compared;
    }

    /** A second call waits for schema changes, and compares only the tables that they affect. */
    void run() throws SQLException, InterruptedException {
        for (int round = 1; ; round++) {
            applier.await(applier.status()::isSettled);
            if (round() || round == MAX_ROUNDS) {
                return;
            }
            Thread.sleep(PAUSE_MS);
        }
    }

    /** @return false if a table must be retried because its schema was changing */
    private boolean round() throws SQLException, InterruptedException {
        try (Source source = settings.source().openSource(settings.id(), connections);
                Target target = settings.target().openTarget(connections)) {
            Barrier barrier = applier.requestBarrier();
            Snapshot snapshot;
            Map<String, Barrier.Table> tables;
            try {
                snapshot = snapshotAt(barrier, source, settings.rules());
                tables = Barrier.await(barrier.reached);
                target.beginSnapshot();
            } finally {
                barrier.cancel("released");
            }
            List<SourceTable> all = snapshot.tables();
            Map<String, Planner.Choice> choices =
                    new Planner(source.engine(), target.engine(), settings.rules()).choose(all);
            exclusions = Exclusions.of(all, choices, settings.rules());
            outcomes.keySet().retainAll(choices.keySet());
            baselines.keySet().retainAll(choices.keySet());
            compared.entrySet()
                    .removeIf(entry -> !choices.containsKey(entry.getKey())
                            || !isCurrent(
                                    entry.getValue().plan(),
                                    choices.get(entry.getKey()).plan()));
            boolean done = true;
            for (Barrier.Table table : tables.values()) {
                if (!choices.containsKey(table.table().id)) {
                    String error = Objects.requireNonNullElse(
                            table.status().error(), "it has not been dropped from the target yet");
                    outcomes.put(
                            table.table().id,
                            VerifiedTable.failed(table.status().name(), error));
                    done &= table.status().state() == TableStatus.State.FAILED;
                }
            }
            Sides sides = new Sides(
                    source,
                    snapshot,
                    target,
                    new IncrementalComparison(settings.rules(), source, snapshot, target, tables));
            if (topics != null) {
                sides.changes().run(baselines, topics);
            }
            for (Planner.Choice choice : choices.values()) {
                String id = choice.table().id();
                if (!compared.containsKey(id)) {
                    done &= compare(choice, tables.get(id), sides);
                }
            }
            return done;
        }
    }

    static Snapshot snapshotAt(Barrier barrier, Source source, Rules rules) throws SQLException, InterruptedException {
        Barrier.await(barrier.held);
        Snapshot snapshot = source.snapshot(table -> rules.selects(table, List.of()), SNAPSHOT_TIMEOUT);
        barrier.position.complete(snapshot.position());
        return snapshot;
    }

    private boolean compare(Planner.Choice choice, Barrier.Table table, Sides sides) throws SQLException {
        String id = choice.table().id();
        TableName name = choice.table().name();
        if (choice.problem() != null || (table != null && table.status().state() == TableStatus.State.FAILED)) {
            outcomes.put(
                    id,
                    VerifiedTable.failed(
                            name,
                            choice.problem() != null
                                    ? choice.problem()
                                    : table.status().error()));
            return true;
        }
        outcomes.put(id, VerifiedTable.failed(name, "its schema keeps changing; try again"));
        if (table == null
                || table.status().state() != TableStatus.State.STREAMING
                || !isCurrent(table.plan(), choice.plan())) {
            return false;
        }
        try {
            VerifiedTable outcome = rows(choice.table(), table, baselines.remove(id), sides);
            if (outcome == null || table.table().resets.get() != table.resets()) {
                return false;
            }
            outcomes.put(id, outcome);
            compared.put(id, table);
            if (outcome.equal()) {
                baselines.put(
                        id,
                        new IncrementalComparison.Baseline(
                                table, outcome.result().targetRows()));
            }
            return true;
        } catch (SQLException | UnsupportedTableException e) {
            if (e instanceof SQLException failure && Sql.isTransient(failure)) {
                throw failure;
            }
            outcomes.put(id, VerifiedTable.failed(name, Sql.reason(e)));
            // An error that occurs twice does not come from a concurrent schema change.
            return Sql.reason(e).equals(errors.put(id, Sql.reason(e)));
        } finally {
            sides.snapshot().unlock();
        }
    }

    static boolean isCurrent(TablePlan applied, TablePlan wanted) {
        return wanted != null
                && (applied.fits(wanted)
                        || (!applied.needsSnapshotFor(wanted)
                                && applied.target().equals(wanted.target())));
    }

    /** @return null if the source's table was altered after the snapshot began */
    private VerifiedTable rows(
            SourceTable original, Barrier.Table table, IncrementalComparison.Baseline baseline, Sides sides)
            throws SQLException, UnsupportedTableException {
        Optional<String> reason = sides.changes().reasonToCompareAll(original.id());
        if (!original.hasRows()) {
            return VerifiedTable.ofEqualRows(original.name(), 0, 0);
        } else if (reason.isEmpty()) {
            skippedRows = true;
            return VerifiedTable.ofEqualRows(
                    original.name(), baseline.rowsAt(table), sides.changes().comparedRows(original.id()));
        } else if (sides.snapshot()
                .lock(original)
                .filter(locked -> locked.columns().equals(original.columns()))
                .isEmpty()) {
            return null;
        }
        RowComparison.Result result =
                new TableComparison(table.plan(), settings.rules(), sides.source(), sides.target()).compareAll();
        return new VerifiedTable(
                original.name(), result, null, result.sourceRows(), topics == null ? null : reason.get());
    }

    List<String> notCompared() {
        List<String> all = new ArrayList<>(exclusions);
        if (skippedRows) {
            all.add(
                    "rows that were equal before and have no change in the source's log since; --full compares them again");
        }
        return all;
    }

    List<Map<String, Object>> toJson() {
        return outcomes.entrySet().stream()
                .map(entry -> entry.getValue().toJson(repaired.contains(entry.getKey())))
                .toList();
    }
}
