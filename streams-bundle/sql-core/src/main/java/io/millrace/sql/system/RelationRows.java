package io.millrace.sql.system;

import io.millrace.sql.catalog.Relation;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.system.Rows.Row;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rows about one relation, its columns and its indexes. */
record RelationRows(Rows rows, SystemCatalog catalog, SystemCatalog.Table table) {

    private Relation relation() {
        return table.relation();
    }

    void add() {
        Relation relation = relation();
        String kind = switch (relation.kind()) {
            case VIEW -> "v";
            case MATERIALIZED_VIEW -> "m";
            default -> "r";
        };
        List<Column> columns = relation.visibleColumns();
        Row row = named(table.oid(), relation.name())
                .set("relkind relnatts", kind, columns.size())
                .set("relam relreplident", kind.equals("v") ? 0 : BuiltInRows.HEAP, kind.equals("v") ? "n" : "d")
                .set("relhasindex/hasindexes", !table.indexes().isEmpty())
                .set("relacl", (Supplier<?>) this::acl)
                .set("definition/view_definition", catalog.definition(table.oid()))
                .set("table_type", kind.equals("r") ? "BASE TABLE" : "VIEW")
                .set("is_insertable_into/is_updatable", isWritable() ? "YES" : "NO");
        // Unlike PostgreSQL's, the information schema lists materialized views, so that query builders offer them.
        row.addTo("pg_class", "tables", kind.equals("r") ? "pg_tables" : "views");
        if (!kind.equals("r")) {
            row.addTo(kind.equals("v") ? "pg_views" : "pg_matviews");
        }
        if (!kind.equals("v") && !relation.name().isSystem()) {
            row.addTo("pg_stat_user_tables", "pg_stat_all_tables");
        }
        for (int i = 0; i < columns.size() && rows.wants("pg_attribute", "pg_attrdef", "columns"); i++) {
            addColumn(row.copy(), table.oid(), i + 1, columns.get(i));
        }
        table.indexes().forEach(index -> addIndex(row, index));
    }

    private boolean isWritable() {
        return relation().kind() == Relation.Kind.TABLE && !relation().name().isSystem();
    }

    private Row named(long oid, RelationName name) {
        return rows.row("oid/relid relnamespace/connamespace", oid, catalog.schemaOid(name.schema()))
                .set("table_catalog/constraint_catalog/udt_catalog", catalog.session.database())
                .set("schemaname/table_schema/constraint_schema", name.schema())
                .set("relname/tablename/viewname/matviewname/table_name", name.name())
                .set("tableowner/viewowner/matviewowner", catalog.session.user());
    }

    private List<String> acl() {
        String user = Identifiers.quote(catalog.session.user());
        return List.of(Stream.of("aINSERT", "rSELECT", "wUPDATE", "dDELETE", "DTRUNCATE")
                .filter(privilege -> catalog.hasPrivilege(table.oid(), privilege.substring(1)))
                .map(privilege -> privilege.substring(0, 1))
                .collect(Collectors.joining("", user + "=", "/" + user)));
    }

    private static Row attribute(Row row, long owner, int number, Column column) {
        SqlType type = column.type();
        return row.set("attrelid/adrelid attnum/adnum/ordinal_position", owner, number)
                .set("attname/column_name atttypid atttypmod", column.name(), type.oid(), type.modifier())
                .set("attlen attndims attstorage", type.size(), type.array() ? 1 : 0, type.size() < 0 ? "x" : "p");
    }

    private void addColumn(Row row, long owner, int number, Column column) {
        SqlType type = column.type();
        attribute(row, owner, number, column)
                .set("attnotnull is_nullable", !column.nullable(), column.nullable() ? "YES" : "NO")
                .set("atthasdef adbin/column_default", column.defaultValue() != null, column.defaultValue())
                .set("data_type", type.array() ? "ARRAY" : type.unconstrained().sqlName())
                .set("udt_name", BuiltInRows.typeName(type));
        if (!type.array()) {
            setLimits(row, type);
        }
        row.addTo("pg_attribute", "columns");
        if (column.defaultValue() != null) {
            row.set("oid", table.oid() + number).addTo("pg_attrdef");
        }
    }

    private static void setLimits(Row row, SqlType type) {
        Integer limit = type.precision() < 0 ? null : type.precision();
        String number = "numeric_precision numeric_precision_radix numeric_scale";
        switch (type.kind()) {
            case INT2, INT4, INT8 -> row.set(number, 8 * type.size(), 2, 0);
            case FLOAT4, FLOAT8 -> row.set(number, type.is(Kind.FLOAT4) ? 24 : 53, 2, null);
            case NUMERIC -> row.set(number, limit, 10, limit == null ? null : type.scale());
            case TEXT, VARCHAR ->
                row.set("character_maximum_length character_octet_length", limit, limit == null ? 1 << 30 : 4 * limit);
            case DATE -> row.set("datetime_precision", 0);
            case TIME, TIMESTAMP, TIMESTAMPTZ, INTERVAL -> row.set("datetime_precision", limit == null ? 6 : limit);
            default -> {}
        }
    }

    private void addIndex(Row ofTable, SystemCatalog.TableIndex index) {
        List<Column> columns = relation().visibleColumns();
        List<Long> key =
                Exprs.map(index.keys(), part -> Exprs.map(columns, Column::name).indexOf(part.column()) + 1L);
        named(index.oid(), index.name())
                .set("relkind relam relnatts relreplident", "i", BuiltInRows.BTREE, key.size(), "n")
                .addTo("pg_class");
        Row row = ofTable.copy()
                .set("indexrelid/conindid indrelid/conrelid", index.oid(), table.oid())
                .set("indexname/conname/constraint_name", index.name().name())
                .set("indnatts/indnkeyatts indkey/conkey", key.size(), key)
                .set("indisunique/indisprimary indexdef", index.isPrimary(), catalog.definition(index.oid()))
                .set(
                        "indoption",
                        Exprs.map(index.keys(), part -> (part.descending() ? 1L : 0) + (part.nullsFirst() ? 2 : 0)))
                .set("indcollation", Collections.nCopies(key.size(), 0L))
                .set("indclass", Collections.nCopies(key.size(), BuiltInRows.OPERATOR_CLASS));
        row.addTo("pg_index", "pg_indexes");
        if (index.isPrimary()) {
            row.set("oid", index.constraint()).addTo("pg_constraint", "table_constraints");
        }
        for (int i = 0; i < key.size(); i++) {
            Row keyRow = attribute(row.copy(), index.oid(), i + 1, columns.get((int) (key.get(i) - 1)));
            keyRow.addTo("pg_attribute");
            if (index.isPrimary()) {
                keyRow.addTo("key_column_usage", "constraint_column_usage");
            }
        }
    }
}
