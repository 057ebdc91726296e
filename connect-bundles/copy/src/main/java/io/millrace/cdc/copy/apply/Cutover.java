package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.database.SchemaCopy;
import io.millrace.cdc.copy.database.Snapshot;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.Planner;
import io.millrace.cdc.copy.plan.TablePlan;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Prepares the target to replace a source that is no longer written. Nothing changes unless both sides are equal and
 * the source had no writes during the comparison. After that, no more changes are applied. If a later step fails, a
 * second run resumes from there.
 */
final class Cutover {

    private final Applier applier;
    private final CopySettings settings;
    private final SchemaFollower schema;
    private final Cancellation cancellation;
    private final boolean rowsOnly;

    Cutover(Applier applier, SchemaFollower schema, Cancellation cancellation, boolean rowsOnly) {
        this.applier = applier;
        this.settings = applier.settings();
        this.schema = schema;
        this.cancellation = cancellation;
        this.rowsOnly = rowsOnly;
    }

    /** @return the verification's result, if it was needed, with {@code cut_over} and {@code warnings} */
    Map<String, Object> run(Verification verification) throws SQLException, InterruptedException {
        Map<String, Object> result =
                new LinkedHashMap<>(Map.of("equal", true, "tables", List.of(), "warnings", List.of()));
        if (applier.phase() == StateStore.Phase.FINISHED) {
            result.putAll(Map.of(
                    "repeated",
                    true,
                    "warnings",
                    applier.status().cutoverWarnings().orElse(List.of())));
        } else if (applier.phase() == StateStore.Phase.COPYING) {
            // The verification's snapshot would wait for them.
            requireNoUncommittedWrites();
            verification.run(false);
            result = verification.toJson();
            if (verification.allowsCutover()) {
                requireNoUncommittedWrites();
                stopIfUnchanged(verification.rows().compared());
            }
        }
        if (applier.phase() == StateStore.Phase.CUTTING_OVER) {
            result.putAll(Map.of("warnings", complete(), "at_cutover", List.of(), "schema_differences", List.of()));
        }
        result.put("cut_over", applier.phase() == StateStore.Phase.FINISHED);
        return result;
    }

    private void requireNoUncommittedWrites() throws SQLException, InterruptedException {
        try (Source source = settings.source().openSource(settings.id(), cancellation.connections())) {
            Optional<String> writer =
                    source.uncommittedWrite(applier.status().definitions().values());
            if (writer.isPresent()) {
                throw stillWritten(List.of(writer.get()));
            }
        }
    }

    private static SQLException stillWritten(List<String> evidence) {
        return new SQLException("the source is still being written"
                + (evidence.isEmpty() ? "" : " (" + String.join(", ", evidence) + ")")
                + "; stop its writers and run cutover again. The copy continues");
    }

    private void stopIfUnchanged(Map<String, Barrier.Table> verified) throws SQLException, InterruptedException {
        Barrier barrier = applier.requestBarrier();
        try (Source source = settings.source().openSource(settings.id(), cancellation.connections());
                Target target = settings.target().openTarget(cancellation.connections())) {
            Snapshot snapshot = RowVerification.snapshotAt(barrier, source, settings.rules());
            Map<String, Barrier.Table> now = Barrier.await(barrier.reached);
            Map<String, Planner.Choice> choices =
                    new Planner(source.engine(), target.engine(), settings.rules()).choose(snapshot.tables());
            List<String> written = choices.values().stream()
                    .filter(choice -> !isUnchanged(
                            verified.get(choice.table().id()),
                            now.get(choice.table().id()),
                            choice.plan()))
                    .map(choice -> choice.table().name().toString())
                    .limit(10)
                    .toList();
            if (!written.isEmpty() || !choices.keySet().equals(now.keySet())) {
                throw stillWritten(written);
            }
            cancellation.disable();
            barrier.released.complete(true);
        } finally {
            barrier.cancel("released");
        }
        applier.await(() -> applier.phase() != StateStore.Phase.COPYING);
    }

    private static boolean isUnchanged(Barrier.Table before, Barrier.Table now, TablePlan wanted) {
        return before != null
                && now != null
                && now.status().state() == TableStatus.State.STREAMING
                && before.resets() == now.resets()
                && before.status().changes() == now.status().changes()
                && RowVerification.isCurrent(now.plan(), wanted);
    }

    private List<String> complete() throws SQLException, InterruptedException {
        Set<String> warnings = new LinkedHashSet<>(schema.call(SchemaCopy::complete));
        if (!rowsOnly) {
            schema.call(SchemaCopy::compare).differences().forEach(difference -> warnings.add(difference.describe()));
        }
        try (Source source = settings.source().openSource(settings.id(), applier.connections());
                Target target = settings.target().openTarget(applier.connections())) {
            source.uncommittedWrite(applier.status().definitions().values())
                    .ifPresent(writer ->
                            warnings.add("the target lacks changes that the source may still commit: " + writer));
            warnings.addAll(applier.lateWrites(source.position()));
            applier.finish(target, List.copyOf(warnings));
            return List.copyOf(warnings);
        }
    }
}
