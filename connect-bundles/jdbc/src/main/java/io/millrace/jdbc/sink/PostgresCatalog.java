package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads a table's metadata from PostgreSQL's catalog. */
final class PostgresCatalog {

    private PostgresCatalog() {}

    /** @return the table, or null if it does not exist */
    static Table find(Connection connection, TableName tableName) throws SQLException {
        String quoted = tableName.quoted();
        try (PreparedStatement query = connection.prepareStatement("""
            WITH RECURSIVE typed(attrelid, attnum, type) AS (
                SELECT attrelid, attnum, atttypid FROM pg_attribute WHERE attrelid = to_regclass(?) AND attnum > 0 AND NOT attisdropped
                UNION ALL SELECT attrelid, attnum, typbasetype FROM typed JOIN pg_type ON oid = type AND typtype = 'd')
            SELECT a.attname, format_type(type, -1), format_type(atttypid, atttypmod)
            FROM typed JOIN pg_type t ON t.oid = type AND t.typtype <> 'd' JOIN pg_attribute a USING (attrelid, attnum) ORDER BY attnum\
            """)) {
            query.setString(1, quoted);
            Map<String, String> columns = new LinkedHashMap<>();
            Map<String, ColumnLimit> limits = new LinkedHashMap<>();
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    columns.put(rows.getString(1), rows.getString(2));
                    ColumnLimit limit = ColumnLimit.of(rows.getString(3));
                    if (limit != null) {
                        limits.put(rows.getString(1), limit);
                    }
                }
            }
            return columns.isEmpty() ? null : new Table(quoted, columns, Map.of(), limits, rules(connection, quoted));
        }
    }

    /** @param table quoted and qualified; it must exist */
    private static TableRules rules(Connection connection, String table) throws SQLException {
        TableRules rules;
        // Newer catalog columns are read through JSON, so that an older server returns null instead of failing.
        try (PreparedStatement query = connection.prepareStatement("""
            SELECT c.relkind IN ('r', 'p'), EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal AND tgenabled <> 'D')
                OR row_security_active(c.oid) OR c.relhasrules,
                EXISTS (SELECT FROM pg_rewrite WHERE ev_class = c.oid AND ev_type IN ('2', '3') AND ev_enabled IN ('O', 'A'))
            FROM pg_class c WHERE c.oid = to_regclass(?)\
            """)) {
            query.setString(1, table);
            try (ResultSet row = query.executeQuery()) {
                boolean found = row.next();
                boolean isPlainTable = found && row.getBoolean(1);
                rules = TableRules.empty(!isPlainTable || row.getBoolean(2), isPlainTable, found && row.getBoolean(3));
            }
        }
        readColumns(connection, table, rules);
        readIndexes(connection, table, rules);
        return rules;
    }

    private static void readColumns(Connection connection, String table, TableRules rules) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("""
            SELECT attname, atthasdef, attnotnull, coalesce(to_jsonb(a)->>'attidentity', ''), coalesce(to_jsonb(a)->>'attgenerated', '') <> '',
                   pg_get_expr(adbin, adrelid) LIKE 'nextval(%',
                   atttypid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype, 'uuid'::regtype)
                       OR atttypid IN ('text'::regtype, 'varchar'::regtype) AND atttypmod = -1 AND coalesce(to_jsonb(l)->>'collisdeterministic', 'true') = 'true'
            FROM pg_attribute a LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum LEFT JOIN pg_collation l ON l.oid = attcollation
            WHERE attrelid = to_regclass(?) AND attnum > 0 AND NOT attisdropped\
            """)) {
            query.setString(1, table);
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    String name = row.getString(1);
                    boolean identity = !row.getString(4).isEmpty();
                    boolean generated = row.getBoolean(5);
                    TableRules.add(
                            rules.alwaysIdentity(), name, row.getString(4).equals("a"));
                    TableRules.add(rules.computed(), name, generated);
                    TableRules.add(rules.defaulted(), name, row.getBoolean(2) || identity);
                    TableRules.add(rules.sequenced(), name, identity || row.getBoolean(6));
                    TableRules.add(rules.required(), name, row.getBoolean(3) && !row.getBoolean(2) && !identity);
                    TableRules.add(rules.exact(), name, row.getBoolean(7));
                }
            }
        }
    }

    private static void readIndexes(Connection connection, String table, TableRules rules) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("""
            SELECT CASE WHEN indisunique AND indimmediate AND indexprs IS NULL AND indpred IS NULL THEN ARRAY(
                SELECT attname::text FROM generate_series(0, coalesce((to_jsonb(i)->>'indnkeyatts')::int, indnatts) - 1) n
                JOIN pg_attribute ON attrelid = indrelid AND attnum = indkey[n]) END
            FROM pg_index i WHERE indrelid = to_regclass(?) AND (indisunique OR indisexclusion)\
            """)) {
            query.setString(1, table);
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    rules.unique()
                            .add(
                                    row.getArray(1) == null
                                            ? null
                                            : new HashSet<>(Arrays.asList(
                                                    (String[]) row.getArray(1).getArray())));
                }
            }
        }
    }
}
