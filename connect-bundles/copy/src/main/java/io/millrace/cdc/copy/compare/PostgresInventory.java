package io.millrace.cdc.copy.compare;

import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.math.BigInteger;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Reads an {@link Inventory} from PostgreSQL's catalog, in as much detail as MariaDB and MySQL have counterparts. */
final class PostgresInventory {
    private static final String FROM = " FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
            + " AND c.relkind IN ('r', 'p') AND c.oid >= 16384 ";
    private static final String TABLES = """
        SELECT n.nspname, c.relname, concat_ws(', ', CASE c.relpersistence WHEN 'u' THEN 'unlogged' END,
          CASE WHEN c.relrowsecurity THEN 'row-level security' END,
          (SELECT 'inherited by ' || min(inhrelid::regclass::text) FROM pg_inherits WHERE inhparent = c.oid)) %s
        """.formatted(FROM);
    private static final String COLUMNS = """
        SELECT n.nspname, c.relname, a.attname, format_type(a.atttypid, a.atttypmod), a.attnotnull,
          coalesce(pg_get_expr(d.adbin, d.adrelid), ''), a.attgenerated <> '', a.attidentity <> '' %s
          JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
          LEFT JOIN pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum ORDER BY a.attnum
        """.formatted(FROM);
    private static final String INDEXES = """
        SELECT n.nspname, c.relname, x.relname,
          EXISTS (SELECT FROM pg_constraint WHERE conindid = x.oid AND conrelid = c.oid AND contype <> 'f'),
          CASE WHEN i.indisprimary THEN 'PRIMARY KEY' WHEN i.indisunique THEN 'UNIQUE' ELSE 'INDEX' END
            || coalesce(' WHERE ' || pg_get_expr(i.indpred, c.oid), ''),
          ARRAY(SELECT pg_get_indexdef(x.oid, k, true) FROM generate_series(1, i.indnkeyatts) k) %s
          JOIN pg_index i ON i.indrelid = c.oid AND i.indisvalid JOIN pg_class x ON x.oid = i.indexrelid
        """.formatted(FROM);
    private static final String CONSTRAINTS = """
        SELECT n.nspname, c.relname, k.conname, pg_get_constraintdef(k.oid), m.nspname, r.relname,
          ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (k.conkey)
            ORDER BY array_position(k.conkey, attnum)),
          ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = r.oid AND attnum = ANY (k.confkey)
            ORDER BY array_position(k.confkey, attnum)) %s
          JOIN pg_constraint k ON k.conrelid = c.oid AND k.contype IN ('c', 'f') AND k.conparentid = 0
          LEFT JOIN pg_class r ON r.oid = k.confrelid LEFT JOIN pg_namespace m ON m.oid = r.relnamespace
        """.formatted(FROM);
    private static final String SEQUENCES = """
        SELECT n.nspname, c.relname, s.seqrelid::regclass::text %s
          JOIN pg_depend d ON d.refobjid = c.oid AND d.classid = 'pg_class'::regclass
          JOIN pg_sequence s ON s.seqrelid = d.objid
        WHERE c.relpersistence <> 't' AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(s.seqrelid, 'SELECT')
        """.formatted(FROM);
    private static final String ITEMS = """
        SELECT DISTINCT kind, name, n.nspname, owner FROM (
          SELECT CASE relkind WHEN 'S' THEN 'SEQUENCE' WHEN 'f' THEN 'FOREIGN TABLE' ELSE 'VIEW' END, relname,
            relnamespace, NULL::name, oid FROM pg_class WHERE relkind IN ('v', 'm', 'f', 'S')
          UNION ALL SELECT CASE prokind WHEN 'p' THEN 'PROCEDURE' ELSE 'FUNCTION' END, proname, pronamespace, NULL, oid
            FROM pg_proc WHERE prorettype <> 'trigger'::regtype
          UNION ALL SELECT 'TRIGGER', tgname, relnamespace, relname, c.oid
            FROM pg_trigger JOIN pg_class c ON c.oid = tgrelid WHERE NOT tgisinternal
          UNION ALL SELECT 'RULE', rulename, relnamespace, relname, c.oid
            FROM pg_rewrite JOIN pg_class c ON c.oid = ev_class AND relkind = 'r'
          UNION ALL SELECT 'DEFAULT OR CONSTRAINT OF DOMAIN', typname, relnamespace, relname, c.oid
            FROM pg_type t JOIN pg_attribute ON atttypid = t.oid JOIN pg_class c ON c.oid = attrelid
            WHERE typtype = 'd' AND (typnotnull OR typdefault IS NOT NULL OR t.oid IN (SELECT contypid FROM pg_constraint))
          UNION ALL SELECT 'DEFERRAL OF FOREIGN KEY', conname, relnamespace, relname, c.oid
            FROM pg_constraint JOIN pg_class c ON c.oid = conrelid WHERE contype = 'f' AND condeferrable
          UNION ALL SELECT 'NULLS NOT DISTINCT OF INDEX', x.relname, c.relnamespace, c.relname, c.oid
            FROM pg_index i JOIN pg_class x ON x.oid = indexrelid JOIN pg_class c ON c.oid = indrelid WHERE to_jsonb(i) ->> 'indnullsnotdistinct' = 'true'
          UNION ALL SELECT 'INCREMENT OF THE SEQUENCE OF', relname, relnamespace, relname, c.oid
            FROM pg_sequence JOIN pg_depend ON objid = seqrelid JOIN pg_class c ON c.oid = refobjid WHERE seqincrement <> 1
        ) o(kind, name, namespace, owner, oid) JOIN pg_namespace n ON n.oid = o.namespace
        WHERE o.oid >= 16384 AND n.nspname !~ '^(pg_|millrace_copy$)'
          AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = o.oid AND deptype IN ('e', 'a', 'i')) ORDER BY 1, 2
        """;

    private PostgresInventory() {}

    static Inventory read(Sql sql) throws SQLException {
        Inventory inventory = new Inventory(Engine.POSTGRESQL);
        sql.each(TABLES, row -> {
            inventory.tables.put(new TableName(row.getString(1), row.getString(2)), new Inventory.Table());
            table(inventory, row).properties.put(Inventory.STORAGE, row.getString(3));
        });
        sql.each(COLUMNS, row -> table(inventory, row).columns.add(column(row)));
        sql.each(INDEXES, row -> {
            String label = (row.getBoolean(4) ? "constraint " : "index ") + row.getString(3);
            List<String> columns = Sql.array(row, 6).stream()
                    .map(PostgresInventory::indexedColumn)
                    .toList();
            table(inventory, row).indexes.put(label, new Inventory.Index(label, row.getString(5), columns, List.of()));
        });
        sql.each(CONSTRAINTS, row -> {
            Inventory.Table table = table(inventory, row);
            if (row.getString(6) == null) {
                table.checks.put(row.getString(3), row.getString(4));
            } else {
                table.foreignKeys.add(new Inventory.ForeignKey(
                        row.getString(3),
                        Sql.array(row, 7),
                        new TableName(row.getString(5), row.getString(6)),
                        Sql.array(row, 8),
                        Inventory.actions(row.getString(4))));
            }
        });
        sql.each(
                SEQUENCES,
                row -> table(inventory, row).nextValue = new BigInteger(
                        sql.text("SELECT last_value::numeric + is_called::int FROM " + row.getString(3))));
        sql.each(
                ITEMS,
                row -> inventory.items.add(new Inventory.Item(
                        row.getString(1),
                        row.getString(2),
                        row.getString(4) == null ? null : new TableName(row.getString(3), row.getString(4)),
                        Map.of())));
        return inventory;
    }

    private static Inventory.Column column(ResultSet row) throws SQLException {
        String value = row.getString(6);
        boolean numbered = row.getBoolean(8) || value.startsWith("nextval(");
        boolean generated = row.getBoolean(7);
        return new Inventory.Column(
                row.getString(3),
                row.getString(4),
                "",
                row.getBoolean(5),
                generated || value.startsWith("NULL::") ? "" : value,
                generated ? value : "",
                numbered,
                "",
                "");
    }

    /** A prefix counts as its column. */
    private static String indexedColumn(String key) {
        String column = key.replaceFirst("(?s)^substr\\((.*?)(?:::text)?, 1, \\d+\\)$", "$1");
        return column.matches("(?s)\".*\"")
                ? column.substring(1, column.length() - 1).replace("\"\"", "\"")
                : column;
    }

    private static Inventory.Table table(Inventory inventory, ResultSet row) throws SQLException {
        return inventory.table(row.getString(1), row.getString(2));
    }
}
