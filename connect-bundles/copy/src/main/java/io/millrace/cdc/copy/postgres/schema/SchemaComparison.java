package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.ObjectStore.State;
import io.millrace.cdc.copy.database.SchemaCopy.Comparison;
import io.millrace.cdc.copy.database.SchemaCopy.Difference;
import io.millrace.cdc.copy.database.SchemaFacts;
import io.millrace.cdc.copy.plan.Rules;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.cdc.copy.postgres.schema.CatalogFacts.Fact;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Compares the catalogs of two PostgreSQL databases. Everything in the source is expected in the target, except for the
 * tables that are not copied. The copy's records can explain a difference, which is then listed under another heading.
 */
final class SchemaComparison {

    private static final int MAX_NAMES = 20;
    private static final String NEVER_COMPARED =
            "roles, settings of the servers and for tuning, subscriptions, security labels, who granted a"
                    + " privilege, and the versions and members of extensions";
    private static final Set<String> PLANNED_ASPECTS = Set.of("", "default", "NOT NULL", "identity");

    private final Sql source;
    private final Sql target;
    private final TargetNames names;

    private final int oldestVersion;
    private final Map<String, Fact> expected;
    private final Map<String, Fact> found;

    SchemaComparison(Sql source, Sql target, List<TablePlan> plans) throws SQLException {
        this.source = source;
        this.target = target;
        this.names = new TargetNames(plans);

        this.oldestVersion = Math.min(DdlSession.majorVersion(source), DdlSession.majorVersion(target));
        boolean sameVersion = DdlSession.majorVersion(source) == DdlSession.majorVersion(target);
        this.expected = CatalogFacts.read(source, names, sameVersion);
        this.found = CatalogFacts.read(target, TargetNames.UNCHANGED, sameVersion);
    }

    /** Returns the objects, other than those of the plans, that the target lacks or defines differently. */
    Set<String> unequalObjects() throws SQLException {
        Set<String> unequal = new HashSet<>();
        for (Fact fact : expected.values()) {
            if (PLANNED_ASPECTS.contains(fact.aspect()) && !isPlanned(fact) && !isEqual(fact, found.get(fact.name()))) {
                unequal.add(fact.subject().name());
            }
        }
        return unequal;
    }

    /** @param warnings of each table's jobs, by table id */
    Comparison result(Map<String, Entry> entries, Map<String, List<String>> warnings, Rules rules) throws SQLException {
        Map<String, String> skipped = new TreeMap<>();
        Set<String> ignored = new HashSet<>();
        for (Fact fact : expected.values()) {
            Entry entry = entries.get(fact.name());
            TablePlan plan = names.plan(fact.subject().relation());
            boolean leftOut = entry != null && entry.state() == State.LEFT_OUT;
            String reason = leftOut
                    ? entry.reason()
                    : plan == null ? null : warningAbout(fact, plan.target().warnings());
            if (leftOut
                    || reason != null
                    || !isCalledFor(fact, plan)
                    || (fact.aspect().equals("value") && entry == null)) {
                ignored.add(fact.name());
                skipped.put(fact.name(), reason);
            }
        }
        for (Fact fact : found.values()) {
            if (!expected.containsKey(fact.name()) && (fact.parent() == null || isTolerated(fact))) {
                ignored.add(fact.name());
                skipped.put(fact.name(), fact.parent() == null ? "only the target has it" : null);
            }
        }
        List<Difference> differences = UncopiedObjects.find(source, target, rules);
        Map<String, String> refused = new TreeMap<>();
        skipped.forEach((object, reason) -> {
            if (reason != null && reason.endsWith(Scope.RENAMED) && !found.containsKey(object)) {
                refused.put(object, reason + "; create your own version in the target");
            }
        });
        skipped.keySet().removeAll(refused.keySet());
        Map<String, String> waiting = new TreeMap<>();
        for (Difference difference : differences(ignored, entries)) {
            Entry entry = entries.get(difference.object());
            String refusal = refusal(difference, entries, warnings);
            if (hasAnotherDefinition(difference, entry)) {
                differences.add(new Difference(
                        difference.kind(),
                        difference.object(),
                        difference.detail() + (entry.reason() == null ? "" : "; " + entry.reason()),
                        difference.tableId()));
            } else if (refusal != null) {
                refused.put(difference.object(), refusal);
            } else if (entry != null && (entry.state() == State.AT_CUTOVER || entry.state() == State.PENDING)) {
                waiting.put(difference.object(), difference.object().split(" ", 2)[0]);
            } else if (difference.kind() == Difference.Kind.EXTRA
                    && found.get(difference.object()).aspect().equals("parent")) {
                differences.add(new Difference(
                        Difference.Kind.DIFFERENT,
                        difference.object(),
                        "only the target has it, so the parent has other rows; detach the table",
                        null));
            } else {
                differences.add(difference);
            }
        }
        entries.values().stream()
                .filter(entry -> entry.object().startsWith("rows of ") && !expected.containsKey(entry.object()))
                .forEach(entry -> skipped.put(entry.object(), entry.reason()));
        TargetNames.byReason(refused, MAX_NAMES)
                .forEach((reason, objects) ->
                        differences.add(new Difference(Difference.Kind.NOT_COPIED, objects, reason, null)));
        List<String> atCutover =
                new ArrayList<>(TargetNames.byReason(waiting, MAX_NAMES).values());
        if (has("value")) {
            atCutover.add("the last values of sequences");
        }
        return new Comparison(differences, atCutover, notCompared(skipped));
    }

    /** No record excuses that, except for a type that a plan has described as well as it can without pg_dump. */
    private boolean hasAnotherDefinition(Difference difference, Entry entry) {
        Fact fact = expected.get(difference.object());
        return entry != null
                && difference.kind() == Difference.Kind.DIFFERENT
                && fact.aspect().matches("|definition")
                && !fact.subject().type().equals("extension")
                && !(fact.subject().type().equals("type") && entry.definition() == null && entry.undo() == null);
    }

    private List<String> notCompared(Map<String, String> skipped) throws SQLException {
        List<String> sentences = new ArrayList<>(List.of(NEVER_COMPARED));
        if (DdlSession.majorVersion(source) != DdlSession.majorVersion(target)) {
            sentences.add("whether the bodies of routines run on the target's version");
        }
        if (has("contents")) {
            sentences.add("the rows of materialized views, which the target computes itself");
        }
        if (source.text("SELECT 1 FROM pg_largeobject_metadata LIMIT 1") != null) {
            sentences.add("the contents of large objects");
        }
        TargetNames.byReason(skipped, MAX_NAMES).forEach((reason, objects) -> sentences.add(objects + ": " + reason));
        return sentences;
    }

    private boolean has(String aspect) {
        return expected.values().stream().anyMatch(fact -> fact.aspect().equals(aspect));
    }

    private List<Difference> differences(Set<String> ignored, Map<String, Entry> entries) throws SQLException {
        SchemaFacts inSource = new SchemaFacts();
        SchemaFacts inTarget = new SchemaFacts();
        for (Fact fact : expected.values()) {
            if (isCompared(fact, expected, ignored)) {
                Fact counterpart = found.get(fact.name());
                // The source's sequence moves on, so the target's must have the value that was last copied.
                String definition = fact.aspect().equals("value")
                        ? entries.get(fact.name()).definition()
                        : (isEqual(fact, counterpart) ? counterpart : fact).definition();
                inSource.add(new SchemaFacts.Fact(fact.name(), definition, fact.parent(), repairedBy(fact)));
            }
        }
        for (Fact fact : found.values()) {
            if (isCompared(fact, found, ignored)) {
                inTarget.add(new SchemaFacts.Fact(fact.name(), fact.definition(), fact.parent(), null));
            }
        }
        addColumnOrder(expected, inSource, ignored);
        addColumnOrder(found, inTarget, ignored);
        return inSource.differences(inTarget);
    }

    /** Dropped columns leave gaps, so only the order of the columns that both sides have is compared. */
    private void addColumnOrder(Map<String, Fact> side, SchemaFacts facts, Set<String> ignored) {
        side.values().stream()
                .filter(fact -> fact.aspect().equals("position")
                        && !ignored.contains(fact.subject().name())
                        && expected.containsKey(fact.name())
                        && found.containsKey(fact.name()))
                .sorted(Comparator.comparing(fact -> Integer.valueOf(fact.value())))
                .collect(Collectors.groupingBy(
                        fact -> fact.subject().name(), Collectors.mapping(Fact::column, Collectors.joining(", "))))
                .forEach((table, order) -> facts.add(new SchemaFacts.Fact(
                        "column order of " + table, order, table, repairedBy(expected.get(table)))));
    }

    private boolean isCompared(Fact fact, Map<String, Fact> side, Set<String> ignored) {
        for (Fact each = fact; each != null; each = each.parent() == null ? null : side.get(each.parent())) {
            if (ignored.contains(each.name())) {
                return false;
            }
        }
        return !fact.aspect().equals("position")
                && (oldestVersion >= 17 || !fact.aspect().startsWith("MAINTAIN "))
                && (!fact.aspect().equals("name of NOT NULL")
                        || (expected.containsKey(fact.name()) && found.containsKey(fact.name())));
    }

    private boolean isEqual(Fact fact, Fact counterpart) throws SQLException {
        return counterpart != null
                && (Keywords.areEqual(fact.definition(), counterpart.definition())
                        || (fact.text() != null
                                && counterpart.text() != null
                                && fact.value().equals(counterpart.value())
                                && Reparser.meanTheSame(
                                        target,
                                        fact.form(),
                                        counterpart.subject().relation(),
                                        fact.text(),
                                        counterpart.text())));
    }

    /** @param plan of the source's table that the fact is about; null if there is none */
    private boolean isCalledFor(Fact fact, TablePlan plan) {
        TableName table = fact.subject().relation();
        if (fact.subject().inTable() && plan == null) {
            return false;
        } else if (fact.column() != null && fact.aspect().isEmpty()) {
            return !names.hiddenColumns(table).contains(fact.column());
        }
        return switch (fact.aspect()) {
            // An invalid index is being built, or its build has failed.
            case "" ->
                !(fact.subject().type().equals("index") && fact.value().startsWith("INVALID"))
                        && names.hiddenColumns(table).stream()
                                .noneMatch(column -> ("identity of " + column)
                                        .equals(fact.subject().description()));
            case "name", "name of NOT NULL" -> !names.isRenamed(table);
            case "row type" -> names.hiddenColumns(table).isEmpty();
            case "owning column" -> {
                TableName owner = fact.other() == null ? null : fact.other().relation();
                yield names.plan(owner) != null
                        && names.table(owner).schema().equals(owner.schema())
                        && !names.excludedColumns(owner).contains(fact.value());
            }
            default -> true;
        };
    }

    /** The target's users need privileges on its schemas, and the value of an unreadable sequence is unknown. */
    private static boolean isTolerated(Fact extra) {
        return extra.subject().type().equals("schema") || extra.aspect().matches("value|rows");
    }

    private String refusal(Difference difference, Map<String, Entry> entries, Map<String, List<String>> warnings) {
        Fact fact = expected.get(difference.object());
        boolean notNullName = fact != null && fact.aspect().equals("name of NOT NULL");
        Entry entry = entries.get(
                notNullName
                        ? "name of "
                                + names.part(
                                        "NOT NULL of",
                                        fact.column(),
                                        false,
                                        fact.subject().relation())
                        : difference.object());
        if (entry != null && entry.state() == State.REFUSED) {
            return entry.reason();
        }
        return fact == null || difference.tableId() == null
                ? null
                : warningAbout(fact, warnings.getOrDefault(difference.tableId(), List.of()));
    }

    /** Returns the reason that one of a table's warnings gives for leaving out what the fact is about, or null. */
    private static String warningAbout(Fact fact, List<String> warnings) {
        String description = fact.column() != null
                ? fact.aspect().replace("validity of ", "") + " of " + fact.column()
                : fact.aspect().isEmpty() ? fact.subject().description() : null;
        String start = description + " is not copied: ";
        return warnings.stream()
                .filter(warning -> warning.startsWith(start))
                .map(warning -> warning.substring(start.length()))
                .findFirst()
                .orElse(null);
    }

    private static boolean isPlanned(Fact fact) {
        return fact.subject().inTable()
                && (fact.subject().type().equals("table") || fact.subject().description() != null);
    }

    /** Returns the id of the table whose new snapshot creates what the source's fact describes, or null. */
    private String repairedBy(Fact fact) {
        TablePlan plan = names.plan(fact.subject().relation());
        boolean created =
                PLANNED_ASPECTS.contains(fact.aspect()) || fact.aspect().matches("parent|validity of NOT NULL");
        return plan != null && created && isPlanned(fact) ? plan.source().id() : null;
    }
}
