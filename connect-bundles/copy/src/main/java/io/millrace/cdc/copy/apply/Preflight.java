package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.SchemaCopy;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.Cascades;
import io.millrace.cdc.copy.plan.Planner;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.plan.SourceTable;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.cdc.copy.plan.TargetTable;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of checking a copy before it starts. The check changes neither database.
 *
 * @param problems each prevents the copy, and names its fix
 * @param warnings objects and properties that the target will lack
 * @param tables   source and target name of each table
 */
public record Preflight(List<String> problems, List<String> warnings, List<Map<String, String>> tables) {

    /** @param isNew false if the copy may exist already, so that only its settings change */
    public static Preflight of(CopySettings settings, boolean isNew) {
        Preflight found = new Preflight(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        String side = "source " + settings.source().displayUrl();
        try (Connections connections = new Connections();
                Source source = settings.source().openSource(settings.id(), connections)) {
            List<SourceTable> all = source.tables();
            side = "target " + settings.target().displayUrl();
            try (Target target = settings.target().openTarget(connections)) {
                side = "the check failed";
                found.check(settings, isNew, source, target, all, Upstreams.ofSource(settings, connections));
            }
        } catch (SQLException e) {
            found.problems.add(side + ": " + Sql.reason(e));
        }
        return found;
    }

    private void check(
            CopySettings settings,
            boolean isNew,
            Source source,
            Target target,
            List<SourceTable> all,
            Map<TableName, Set<String>> upstreams)
            throws SQLException {
        String identity = target.identity();
        if (source.identity().equals(identity)) {
            problems.add("source and target are the same database");
            return;
        }
        Map<String, Planner.Choice> choices =
                new Planner(source.engine(), target.engine(), settings.rules()).choose(all);
        choices.values().stream()
                .filter(choice -> choice.plan() != null)
                .forEach(choice -> tables.add(Map.of(
                        "table",
                        choice.table().name().toString(),
                        "target",
                        choice.plan().target().name().toString())));
        StateStore store = new StateStore(target, settings.id());
        if (store.exists() && isNew) {
            problems.add("the target has the state of a copy with this name; choose another name, or if that copy was"
                    + " deleted, run DELETE FROM "
                    + target.stateTable("copies") + " WHERE id = '" + settings.id() + "'");
            return;
        } else if (store.exists()) {
            requireSameTables(store.tables(), all);
            // Only the settings of a running copy are changing. Its status reports problems with tables.
            List<Rules.ColumnRule> rules = settings.rules().columns();
            problems.addAll(new Rules(List.of(), List.of(), Map.of(), rules, false)
                    .unmatched(all.stream().map(SourceTable::name).toList()));
            return;
        }
        warnings.addAll(source.warnings());
        source.problems().forEach(problem -> problems.add("source: " + problem));
        if (!source.logsCascades()) {
            problems.addAll(new Cascades(all, settings.rules()).problems());
        }
        problems.addAll(
                settings.rules().unmatched(all.stream().map(SourceTable::name).toList()));
        List<TablePlan> plans = choices.values().stream()
                .map(Planner.Choice::plan)
                .filter(Objects::nonNull)
                .toList();
        SchemaCopy schemaCopy = SchemaCopies.of(settings, source, target);
        SchemaCopy.Findings schema = schemaCopy.check(plans);
        problems.addAll(schema.problems());
        warnings.addAll(schema.warnings());
        try {
            target.dryRunStateTables();
        } catch (SQLException e) {
            problems.add("target: the copy cannot create the tables for its state: " + Sql.reason(e));
            return;
        }
        // Closing the target rolls this back.
        warnings.addAll(schemaCopy.dryRun(plans));
        Set<TableName> written = new HashSet<>(store.writers().keySet());
        for (Planner.Choice choice : choices.values()) {
            String prefix = "table " + choice.table().name() + ": ";
            if (choice.plan() == null) {
                problems.add(prefix + choice.problem());
                continue;
            }
            TargetTable table = choice.plan().target();
            try {
                if (!written.add(target.canonical(table.name()))) {
                    problems.add(prefix + "a copy already writes another table to " + table.name()
                            + "; rename or exclude one of them");
                } else if (upstreams
                                .getOrDefault(choice.table().name(), Set.of())
                                .contains(identity)
                        && target.exists(table.name())) {
                    problems.add(prefix
                            + "another copy still fills it from this target; cut that copy over or delete it first");
                } else if (target.exists(table.name()) && !settings.replace() && !target.isPrepared(table)) {
                    problems.add(prefix + "the target already has a table " + table.name()
                            + "; drop it, rename or exclude the table, or set replace=true");
                }
                Stream.concat(table.warnings().stream(), target.dryRun(table).stream())
                        .forEach(warning -> warnings.add(prefix + warning));
            } catch (SQLException e) {
                if (Sql.isTransient(e)) {
                    throw e;
                }
                problems.add(prefix + "the target cannot create it: " + Sql.reason(e));
            }
        }
    }

    /** With another database as its source, the copy would take all its tables for dropped. */
    private void requireSameTables(List<StateStore.StoredTable> copied, List<SourceTable> all) {
        Set<TableName> names = all.stream().map(SourceTable::name).collect(Collectors.toSet());
        if (!copied.isEmpty()
                && copied.stream()
                        .noneMatch(table -> names.contains(table.plan().source().name()))) {
            problems.add(
                    "the source has none of the tables that this copy has copied; correct source, or delete the copy"
                            + " and create a new one");
        }
    }
}
