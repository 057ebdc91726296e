package io.millrace.sql.postgres;

import io.millrace.sql.catalog.Relation;
import io.millrace.sql.format.SchemaGuard;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * How a table has changed since its source was created. A wider column does not count, because {@link SchemaGuard}
 * checks each of its values.
 *
 * @param ofTable the change that affects all readers; null if there is none
 * @param ofColumns the changes by column
 */
public record SchemaDrift(String ofTable, Map<String, String> ofColumns) {
    private static final List<Set<SqlType.Kind>> FAMILIES = List.of(
            Set.of(SqlType.Kind.INT2, SqlType.Kind.INT4, SqlType.Kind.INT8),
            Set.of(SqlType.Kind.TEXT, SqlType.Kind.VARCHAR));

    static SchemaDrift ofTable(Relation relation, String how) {
        return new SchemaDrift(SchemaGuard.describe(relation.name(), "table " + relation.name() + " " + how), Map.of());
    }

    /** @param current null if its key has a type that cannot be read */
    static SchemaDrift between(Relation declared, SourceDatabase.Table current) {
        if (current == null
                || !Set.copyOf(Exprs.map(current.key(), Column::name)).equals(Set.copyOf(declared.primaryKey()))) {
            return ofTable(declared, "has another primary key");
        }
        Map<String, SqlType> types = current.columns().stream().collect(Collectors.toMap(Column::name, Column::type));
        Map<String, String> changes = new TreeMap<>();
        for (Column column : declared.visibleColumns()) {
            SqlType now = types.get(column.name());
            if (now == null || !isCompatible(column.type(), now)) {
                changes.put(
                        column.name(),
                        SchemaGuard.describe(
                                declared.name(),
                                "column " + column.name() + " of " + declared.name()
                                        + (now == null
                                                ? " was renamed, dropped or retyped"
                                                : " is now " + now.sqlName())));
            }
        }
        return new SchemaDrift(
                declared.primaryKey().stream()
                        .map(changes::get)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null),
                changes);
    }

    private static boolean isCompatible(SqlType declared, SqlType now) {
        return declared.array() || now.array()
                ? declared.equals(now)
                : declared.kind() == now.kind()
                        || FAMILIES.stream()
                                .anyMatch(family -> family.contains(declared.kind()) && family.contains(now.kind()));
    }

    /** Returns why a reader of these columns would be wrong. */
    public Optional<String> affecting(List<Column> read) {
        return Optional.ofNullable(ofTable)
                .or(() -> read.stream()
                        .map(column -> ofColumns.get(column.name()))
                        .filter(Objects::nonNull)
                        .findFirst());
    }
}
