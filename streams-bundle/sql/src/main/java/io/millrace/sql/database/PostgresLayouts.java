package io.millrace.sql.database;

import io.millrace.database.postgres.PostgresTable;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.database.sql.Sql;
import io.millrace.sql.format.ConnectTypes;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.source.TableLayout;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlType;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the tables of a PostgreSQL database as a source sees them. */
final class PostgresLayouts {

    private static final String RELATIONS = """
        SELECT c.oid, relfilenode::bigint + coalesce((SELECT sum(i.xmin::text::bigint) FROM pg_inherits i WHERE inhrelid = c.oid), 0), t.xmin::text::bigint
        FROM pg_class c JOIN pg_type t ON t.oid = reltype WHERE relkind IN ('r', 'p')\
        """;
    /** The tables whose policies let the user read all rows. pg_get_expr would wait for their locks. */
    private static final String UNFILTERED = """
        SELECT polrelid FROM pg_policy WHERE polcmd IN ('r', '*')
          AND EXISTS (SELECT FROM unnest(polroles) r WHERE CASE r WHEN 0 THEN true ELSE pg_has_role(r, 'USAGE') END)
        GROUP BY 1 HAVING bool_and(polpermissive) AND bool_or(polqual::text ~ '^.CONST .* :constvalue 1 . 1 ')\
        """;

    private static final int MAX_DIGITS = 1000;
    /** Types whose values the connector writes in their text form. */
    private static final Set<String> AS_TEXT =
            Set.of("bpchar", "citext", "inet", "cidr", "macaddr", "macaddr8", "xml", "ltree");

    private final PostgresTables all;
    private final List<Long> unfiltered;
    private final Map<Long, Long> files = new HashMap<>();
    /** The row type of a table is renamed with it, and changes for little else. */
    private final Map<Long, Long> nameVersions = new HashMap<>();

    private final Map<Long, Long> keyConstraints = new HashMap<>();
    private final Map<Long, List<String>> labels = new HashMap<>();
    /** By table and column. */
    private final Map<List<Object>, String> initialValues = new HashMap<>();

    PostgresLayouts(Sql sql) throws SQLException {
        all = PostgresTables.of(sql);
        unfiltered = sql.list(UNFILTERED, row -> row.getLong(1));
        sql.each(RELATIONS, row -> {
            files.put(row.getLong(1), row.getLong(2));
            nameVersions.put(row.getLong(1), row.getLong(3));
        });
        sql.each(
                "SELECT conrelid, oid FROM pg_constraint WHERE contype = 'p'",
                row -> keyConstraints.put(row.getLong(1), row.getLong(2)));
        sql.each(
                "SELECT enumtypid, array_agg(enumlabel::text ORDER BY enumsortorder) FROM pg_enum GROUP BY 1",
                row -> labels.put(row.getLong(1), Sql.array(row, 2)));
        sql.each(
                "SELECT attrelid, attname, array_to_string(attmissingval, '') FROM pg_attribute WHERE atthasmissing",
                row -> initialValues.put(List.of(row.getLong(1), row.getString(2)), row.getString(3)));
    }

    List<TableLayout> layouts() {
        return all.all().values().stream()
                .filter(table -> !table.partition()
                        && !table.name().name().equals("millrace_offsets")
                        && !table.name().schema().equals("millrace_copy"))
                .map(this::layout)
                .toList();
    }

    private TableLayout layout(PostgresTable table) {
        List<Long> leaves = Exprs.map(all.leaves(table), PostgresTable::oid);
        List<TableLayout.Field> fields = Exprs.map(table.columns(), column -> field(column, leaves));
        List<TableLayout.Field> key = fields.stream()
                .filter(field -> table.primaryKey().contains(field.name()))
                .toList();
        Map<Long, Long> versions = new HashMap<>();
        Optional.ofNullable(keyConstraints.get(table.oid())).ifPresent(constraint -> versions.put(constraint, 0L));
        leaves.forEach(leaf -> versions.put(leaf, files.get(leaf)));
        return new TableLayout(
                table.oid(),
                new RelationName(table.name().schema(), table.name().name()),
                nameVersions.get(table.oid()),
                versions,
                fields,
                Exprs.map(key, TableLayout.Field::number),
                key.stream().anyMatch(field -> field.type() == null)
                        ? "its primary key has a column that is left out"
                        : obstacle(table));
    }

    private String obstacle(PostgresTable table) {
        Optional<String> virtual = all.leaves(table).stream()
                .flatMap(leaf -> leaf.virtualIdentityProblem().stream())
                .findFirst();
        if (!table.logged()) {
            return "it is not logged";
        } else if (table.primaryKey().isEmpty()
                && !Stream.concat(Stream.of(table), all.leaves(table).stream())
                        .allMatch(PostgresTable::hasFullIdentity)) {
            return "it has no primary key; add one, or run ALTER TABLE "
                    + table.name().quoted() + " REPLICA IDENTITY FULL"
                    + (table.partitioned() ? ", also for each partition" : "");
        } else if (table.hasDeferrableKey()) {
            return "its primary key is deferrable";
        } else if (table.replicaIdentity() != 'd' && !table.hasFullIdentity()) {
            return "its replica identity is neither DEFAULT nor FULL";
        } else if (virtual.isPresent()) {
            return virtual.get();
        } else if (table.access().filtered() && !unfiltered.contains(table.oid())) {
            return "row-level security hides rows from its snapshots; give the user BYPASSRLS";
        } else if (table.inherited()) {
            return "other tables inherit from it";
        }
        return table.access().readable() && table.access().owned() ? null : "the user does not own it";
    }

    private TableLayout.Field field(PostgresTable.Column column, List<Long> leaves) {
        // A domain of a domain is not supported.
        PostgresTable.Type base = column.domains() > 1 ? column.type() : column.base();
        SqlType type = type(base);
        String declared = "(" + column.type().sql() + ") ";
        if (type == null
                || !column.generated().isEmpty()
                || column.dimensions() > 1
                || RecordField.named(column.name()) != null) {
            return new TableLayout.Field(
                    column.number(),
                    column.name(),
                    null,
                    true,
                    null,
                    0,
                    null,
                    declared + "is left out, because "
                            + (type == null
                                    ? "its type is not supported"
                                    : "it is generated, has several dimensions or has a reserved name"));
        }
        boolean padded = base.name().equals("bpchar");
        String initial = leaves.stream()
                .map(leaf -> initialValues.get(List.of(leaf, column.name())))
                .filter(Objects::nonNull)
                .findFirst()
                .map(text -> padded ? text.stripTrailing() : text)
                .orElse(null);
        String encoding = !type.isComparable() || type.kind() == SqlType.Kind.JSONB ? ConnectTypes.JSON : null;
        return new TableLayout.Field(
                column.number(),
                column.name(),
                type,
                !column.notNull(),
                padded ? ConnectTypes.PADDED : encoding,
                column.version(),
                initial,
                AS_TEXT.contains(base.name()) ? declared + "is read as text" : null);
    }

    private SqlType type(PostgresTable.Type base) {
        if (base.enumerated()) {
            return SqlType.enumOf(labels.getOrDefault(base.oid(), List.of()));
        }
        return AS_TEXT.contains(base.name())
                ? SqlType.TEXT
                : SqlType.ofOid(base.oid())
                        .filter(PostgresLayouts::isCaptured)
                        .map(known -> withModifier(known, base.modifier()))
                        .orElse(null);
    }

    /** Millrace has neither the fields of an interval nor a negative scale. The values are the same without them. */
    private static SqlType withModifier(SqlType type, int modifier) {
        SqlType modified = type.withModifier(modifier);
        if (modified.scale() > MAX_DIGITS) {
            return new SqlType(type.kind(), type.array(), MAX_DIGITS, 0);
        }
        return type.is(SqlType.Kind.INTERVAL) ? type : modified;
    }

    private static boolean isCaptured(SqlType type) {
        return !type.element().isNamedOid()
                && !Set.of(SqlType.Kind.RECORD, SqlType.Kind.UNKNOWN, SqlType.Kind.CHAR, SqlType.Kind.NAME)
                        .contains(type.kind());
    }
}
