package io.millrace.cdc;

import io.debezium.snapshot.spi.SnapshotQuery;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The snapshot query for inheritance parents. The WAL reports a child's rows under the child's name only, so the
 * parent's snapshot must exclude them.
 */
public final class ParentOnlyQuery implements SnapshotQuery {

    private static final String NAME = "millrace-own-rows";
    private static final String PARENTS = "millrace.parent.tables";

    private Set<String> parents = Set.of();

    static void configure(List<Table> tables, Map<String, String> debezium) {
        String parents = tables.stream()
                .filter(table -> table.traits().inherited())
                .map(table -> quoted(table.name().schema()) + "."
                        + quoted(table.name().table()))
                .collect(Collectors.joining("\n"));
        if (!parents.isEmpty() && debezium.putIfAbsent("snapshot.query.mode", "custom") == null) {
            debezium.put("snapshot.query.mode.custom.name", NAME);
            debezium.put(PARENTS, parents);
        }
    }

    /** Returns the same restriction for incremental snapshots, as a signal's {@code additional-conditions}. */
    static Stream<Map<String, String>> conditions(List<Table> tables) {
        return tables.stream()
                .filter(table -> table.traits().inherited())
                .map(table -> Map.of(
                        "data-collection",
                        table.name().pattern(),
                        "filter",
                        "tableoid = " + table.traits().oid()));
    }

    private static String quoted(String identifier) {
        return '"' + identifier.replace("\"", "\"\"") + '"';
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void configure(Map<String, ?> debezium) {
        parents = String.valueOf(debezium.get(PARENTS)).lines().collect(Collectors.toSet());
    }

    @Override
    public Optional<String> snapshotQuery(String table, List<String> columns) {
        return columns.isEmpty()
                ? Optional.empty()
                : Optional.of("SELECT " + String.join(", ", columns) + " FROM "
                        + (parents.contains(table) ? "ONLY " : "") + table);
    }
}
