package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.plan.Rules;
import io.millrace.database.sql.Engine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which objects of the source a copy's settings call for: the copied tables with their parts, the other objects
 * that the selection matches, and all that these need. An object is left out if it would not mean the same in the
 * target, because it uses something that is renamed, masked or not copied.
 */
final class Scope {
    /** Ends the reason for an omission that the user has not asked for. */
    static final String RENAMED = ", which is renamed";

    private static final String NOT_SELECTED = "the copy's settings do not select it";

    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_]+");

    private final Inventory source;
    private final TargetNames names;
    private final Rules rules;
    private final boolean allPlans;
    private final Map<String, List<CatalogObject>> byWord = new HashMap<>();
    private final Map<CatalogObject, String> obstacles = new HashMap<>();
    private final Set<CatalogObject> wanted = new LinkedHashSet<>();

    /** @param allPlans false if other tables than those of the names may be copied too */
    Scope(Inventory source, TargetNames names, Rules rules, boolean allPlans) {
        this.source = source;
        this.names = names;
        this.rules = rules;
        this.allPlans = allPlans;
        source.objects().stream()
                .filter(object -> object.qualified() != null)
                .forEach(object -> byWord.computeIfAbsent(
                                object.qualified().name().toLowerCase(Locale.ROOT), _ -> new ArrayList<>())
                        .add(object));
        Set<CatalogObject> visited = new HashSet<>();
        findObstacles(_ -> null);
        source.objects().stream()
                .filter(object -> object.implicit() && isSelected(object))
                .forEach(object -> want(object, visited));
        // A word in a routine is only a hint, so it does not keep a table from getting what it needs.
        findObstacles(object -> wanted.contains(object) ? null : missingTableInBody(object));
        source.objects().stream().filter(this::isSelected).forEach(object -> want(object, visited));
    }

    /** Returns each object after those that it needs, as far as they form no cycle. */
    Set<CatalogObject> wanted() {
        return wanted;
    }

    /** Returns the wanted objects that can exist without any table or view. */
    List<CatalogObject> independentOfTables() {
        Set<CatalogObject> independent = new LinkedHashSet<>(wanted);
        independent.removeIf(object -> object.implicit() || object.is("view", "materialized view", "foreign table"));
        boolean removed;
        do {
            removed = independent.removeIf(
                    object -> source.needs(object).stream().anyMatch(need -> !independent.contains(need.object())));
        } while (removed);
        return List.copyOf(independent);
    }

    /** Returns the other objects, each with the reason; that is null if the user need not be told. */
    Map<CatalogObject, String> leftOut() {
        Map<CatalogObject, String> reasons = new LinkedHashMap<>();
        for (CatalogObject object : source.objects()) {
            if (!object.implicit() && !wanted.contains(object)) {
                boolean obvious =
                        object.is("schema") || !object.usable() || (object.relation() != null && !isSelected(object));
                reasons.put(object, obvious ? null : isSelected(object) ? obstacles.get(object) : NOT_SELECTED);
            }
        }
        return reasons;
    }

    /** Whether the object is asked for, as opposed to being needed by another. */
    boolean isSelected(CatalogObject object) {
        CatalogObject table = source.tableOf(object);
        if (table != null) {
            return names.plan(table.qualified()) != null;
        } else if (object.relation() != null) {
            return isSelected(source.containing(object.relation()));
        } else if (object.qualified() == null) {
            return rules.tables().isEmpty();
        }
        return object.usable()
                && rules.selects(object.qualified(), List.of())
                && (object.is("sequence") || keepsName(object));
    }

    private boolean keepsName(CatalogObject object) {
        return rules.targetName(object.qualified(), Engine.POSTGRESQL).equals(object.qualified());
    }

    private void want(CatalogObject object, Set<CatalogObject> visited) {
        if (obstacles.containsKey(object) || (object.implicit() && !isSelected(object)) || !visited.add(object)) {
            return;
        }
        boolean moved = object.implicit() && source.tableOf(object) != null && !keepsName(source.tableOf(object));
        for (Inventory.Need need : source.needs(object)) {
            // The tables are wanted anyway, and a chain of foreign keys can be long.
            if (!need.object().implicit() && !(moved && need.object().is("schema"))) {
                want(need.object(), visited);
            }
        }
        wanted.add(object);
        mentions(object)
                .flatMap(List::stream)
                .filter(other -> other.is("function", "procedure", "sequence", "type") && other.usable())
                .forEach(other -> want(other, visited));
    }

    private void findObstacles(Function<CatalogObject, String> own) {
        List<CatalogObject> objects =
                source.objects().stream().filter(object -> !object.implicit()).toList();
        objects.forEach(object -> obstacles.computeIfAbsent(object, own));
        int before;
        do {
            before = obstacles.size();
            for (CatalogObject object : objects) {
                source.needs(object).stream()
                        .map(need -> obstacle(object, need))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .ifPresent(reason -> obstacles.putIfAbsent(object, reason));
            }
        } while (obstacles.size() > before);
    }

    private String obstacle(CatalogObject object, Inventory.Need need) {
        if (!need.object().implicit()) {
            return obstacles.get(need.object());
        }
        CatalogObject table = source.tableOf(need.object());
        if (table == null) {
            return null;
        } else if (!arrives(table)) {
            return usesMissing(table);
        }
        Set<String> hidden = names.hiddenColumns(table.qualified());
        // A trigger's function may use any column.
        return hidden.contains(need.column()) || (object.is("trigger") && !hidden.isEmpty())
                ? "it may use a masked or excluded column of " + table.qualified()
                : null;
    }

    private boolean arrives(CatalogObject table) {
        return keepsName(table) && (isSelected(table) || (!allPlans && rules.selects(table.qualified(), List.of())));
    }

    private String usesMissing(CatalogObject table) {
        return "it refers to the table " + table.qualified() + (isSelected(table) ? RENAMED : ", which is not copied");
    }

    private String missingTableInBody(CatalogObject object) {
        return mentions(object)
                .filter(candidates -> candidates.stream().allMatch(other -> other.isTable() && !arrives(other)))
                .map(candidates -> usesMissing(candidates.getFirst()))
                .findFirst()
                .orElse(null);
    }

    /** Returns the objects that each word of a routine may name. The server does not record what a body uses. */
    private Stream<List<CatalogObject>> mentions(CatalogObject object) {
        return WORD.matcher(object.body() == null ? "" : object.body().toLowerCase(Locale.ROOT))
                .results()
                .map(word -> byWord.get(word.group()))
                .filter(Objects::nonNull);
    }
}
