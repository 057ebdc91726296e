package io.millrace.sql.source;

import io.millrace.sql.catalog.Relation;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides how a source follows a change of a table's schema. The database's log has no DDL, so it compares the catalog
 * with its last reading, and asks for a snapshot whenever rows may have changed without change events.
 *
 * @param readers the columns that each dependent view reads, by {@link CatalogEntry#workerName}
 * @param position returns a position in the database's log after the reading of the catalog
 */
public record SchemaChanges(Map<String, Set<String>> readers, LongSupplier position) {

    /** @param all the tables that the database has now */
    public SourceTable observe(SourceTable table, List<TableLayout> all) {
        TableLayout old = table.layout();
        TableLayout now =
                all.stream().filter(other -> other.id() == old.id()).findFirst().orElse(null);
        if (table.phase() == SourceTable.Phase.STOPPED) {
            return table;
        }
        if (all.stream()
                .anyMatch(
                        other -> other.id() != old.id() && table.past().names().contains(other.name()))) {
            return table.stopped("was replaced by another table");
        }
        if (now == null) {
            return table.stopped("was dropped");
        }
        if (now.obstacle() != null) {
            return table.stopped("cannot be followed, because " + now.obstacle());
        }
        if (!now.key().equals(old.key())) {
            return table.stopped("has another primary key");
        }
        if (now.fields().equals(old.fields()) && !needsSnapshot(table, now)) {
            return new SourceTable(now, table.past(), table.status(), table.offsets());
        }
        boolean stale = table.phase().compareTo(SourceTable.Phase.STALE) >= 0 || needsSnapshot(table, now);
        return new SourceTable(now, past(table, now), table.status(), table.offsets())
                .with(stale ? SourceTable.Phase.STALE : SourceTable.Phase.ALTERED, position.getAsLong());
    }

    /** Events with unknown fields come from a schema that was gone again before the catalog was read. */
    public SourceTable observeFields(SourceTable table, Set<List<String>> events) {
        boolean known = events.stream()
                .map(names -> Exprs.map(names, table.past().numbers()::get))
                .allMatch(numbers -> !numbers.contains(null)
                        && numbers.stream().sorted().distinct().toList().equals(numbers));
        return known || table.phase() == SourceTable.Phase.STOPPED
                ? table
                : table.with(SourceTable.Phase.STALE, position.getAsLong());
    }

    /** Makes the table follow whichever table has the name now. The columns of another table match by name. */
    public SourceTable refresh(SourceTable table, TableLayout now, List<TableLayout> all) {
        SourceTable.Past past = past(table, now);
        List<RelationName> names = past.names().stream()
                .filter(name -> all.stream()
                        .noneMatch(
                                other -> other.id() != now.id() && other.name().equals(name)))
                .toList();
        return new SourceTable(
                now,
                new SourceTable.Past(names, past.numbers(), Map.of(), past.views()),
                new SourceTable.Status(
                        SourceTable.Phase.STALE,
                        position.getAsLong(),
                        null,
                        table.status().refreshes() + 1),
                table.offsets());
    }

    private static boolean needsSnapshot(SourceTable table, TableLayout now) {
        TableLayout old = table.layout();
        // The connector has skipped the events under a new name, and a removed partition has none.
        if (!now.name().equals(old.name())
                || now.nameVersion() != old.nameVersion()
                || !now.files().keySet().containsAll(old.files().keySet())) {
            return true;
        }
        // Debezium looks the key up by its present names, and misses an earlier change of its value.
        if (old.fields().stream()
                .filter(field -> old.key().isEmpty() || old.key().contains(field.number()))
                .anyMatch(field -> now.field(field.number())
                        .filter(other -> !other.name().equals(field.name()))
                        .isPresent())) {
            return true;
        }
        boolean rewritten = !now.files().entrySet().containsAll(old.files().entrySet());
        // The log has neither the TRUNCATE of one partition nor its changes while it was detached.
        if (rewritten && !now.files().containsKey(now.id())) {
            return true;
        }
        return now.fields().stream()
                .anyMatch(field -> table.past().numbers().getOrDefault(field.name(), field.number()) != field.number()
                        || (field.type() != null
                                && old.field(field.number())
                                        .map(before -> changesValues(before, field, rewritten))
                                        .orElse(rewritten)));
    }

    private static boolean changesValues(TableLayout.Field before, TableLayout.Field now, boolean rewritten) {
        return (rewritten && before.version() != now.version())
                || before.type() == null
                || !ColumnChanges.isReadableAs(before.type(), now.type());
    }

    private SourceTable.Past past(SourceTable table, TableLayout now) {
        SourceTable.Past old = table.past();
        boolean same = now.id() == table.layout().id();
        Map<String, Integer> present = SourceTable.of(now, table.phase()).past().numbers();
        Map<String, Integer> numbers = new TreeMap<>(old.numbers());
        if (!same) {
            numbers.replaceAll((name, _) ->
                    table.field(name).map(field -> present.get(field.name())).orElse(null));
            numbers.values().removeIf(Objects::isNull);
        }
        numbers.putAll(present);
        Map<Integer, String> added = new TreeMap<>(old.added());
        now.fields().stream()
                .filter(field -> table.layout().field(field.number()).isEmpty())
                .forEach(field -> added.put(field.number(), field.initial()));
        Map<String, SourceTable.View> views = new TreeMap<>();
        Predicate<String> isTaken = name -> same
                && now.field(old.numbers().get(name))
                        .filter(field -> field.number() != numbers.get(name))
                        .isPresent();
        readers.forEach((view, columns) -> {
            SourceTable.View known = old.views()
                    .getOrDefault(view, new SourceTable.View(table.layout().columnNames(), null));
            // A plain view has no plan that says what it reads, so it loses the name, as with a dropped column.
            List<String> visible = columns.isEmpty()
                    ? known.columns().stream().filter(isTaken.negate()).toList()
                    : known.columns();
            views.put(
                    view,
                    new SourceTable.View(
                            visible,
                            columns.stream().filter(isTaken).findFirst().orElse(known.conflict())));
        });
        return new SourceTable.Past(
                Stream.concat(old.names().stream(), Stream.of(now.name()))
                        .distinct()
                        .toList(),
                numbers,
                added,
                views);
    }

    /**
     * Starts to follow a table of which only its relation is known, as after {@code CREATE SOURCE} or an upgrade.
     *
     * @param now null if the database has no table of that name
     */
    public SourceTable adopt(Relation declared, TableLayout now) {
        if (now == null) {
            return SourceTable.of(
                            new TableLayout(
                                    0,
                                    RelationName.of(declared.name().name()),
                                    0,
                                    Map.of(),
                                    List.of(),
                                    List.of(),
                                    null),
                            SourceTable.Phase.CURRENT)
                    .stopped("was renamed or dropped");
        }
        SourceTable table = SourceTable.of(now, SourceTable.Phase.CURRENT);
        Relation found = table.member(declared.name(), "", now.columnNames()).relation();
        Function<Relation, List<Object>> shape = relation -> Exprs.map(
                relation.visibleColumns(),
                column -> List.of(column.name(), column.type().sqlName()));
        if (!found.primaryKey().equals(declared.primaryKey())) {
            return table.stopped("has another primary key");
        }
        if (shape.apply(found).equals(shape.apply(declared))) {
            return table;
        }
        SourceTable.View view = new SourceTable.View(Exprs.map(declared.visibleColumns(), Column::name), null);
        SourceTable.Past past = new SourceTable.Past(
                table.past().names(),
                table.past().numbers(),
                Map.of(),
                readers.keySet().stream().collect(Collectors.toMap(name -> name, _ -> view)));
        return new SourceTable(now, past, table.status(), table.offsets())
                .with(SourceTable.Phase.STALE, position.getAsLong());
    }
}
