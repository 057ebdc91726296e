package io.millrace.cdc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Catalog properties that make a table's WAL records differ from its rows.
 *
 * @param uncoveredKey whether the replica identity is an index that lacks a primary key column, so that the WAL does
 *     not contain the old row's key
 * @param deferrable whether the primary key may be violated within a transaction
 * @param generated the generated columns outside the primary key, which the WAL does not contain
 * @param inherited whether other tables inherit from it, not counting partitions
 */
record TableTraits(long oid, boolean uncoveredKey, boolean deferrable, List<String> generated, boolean inherited) {

    static final TableTraits NONE = new TableTraits(0, false, false, List.of(), false);

    private static final String QUERY = """
        SELECT n.nspname, c.relname, c.oid::bigint,
            c.relreplident = 'i' AND EXISTS (SELECT 1 FROM pg_index i WHERE i.indrelid = c.oid AND i.indisreplident
                AND NOT (i.indkey::int2[])[0:coalesce((to_jsonb(i) ->> 'indnkeyatts')::int, i.indnatts) - 1] OPERATOR(pg_catalog.@>) k.conkey),
            coalesce(k.condeferrable, false), coalesce(g.names, '{}'), c.relkind = 'r' AND EXISTS (SELECT 1 FROM pg_inherits WHERE inhparent = c.oid)
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace LEFT JOIN pg_constraint k ON k.conrelid = c.oid AND k.contype = 'p'
        LEFT JOIN LATERAL (SELECT array_agg(attname::text ORDER BY attnum) FROM pg_attribute a WHERE attrelid = c.oid AND atthasdef AND NOT attisdropped
            AND to_jsonb(a) ->> 'attgenerated' <> '' AND attnum <> ALL (coalesce(k.conkey, '{}'))) g (names) ON true
        WHERE c.relkind IN ('r', 'p') AND n.nspname NOT LIKE 'pg\\_%' AND n.nspname <> 'information_schema'\
        """;

    static Map<Table.Name, TableTraits> of(Connection connection) throws SQLException {
        Map<Table.Name, TableTraits> all = new HashMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(QUERY)) {
            while (row.next()) {
                all.put(
                        new Table.Name(row.getString(1), row.getString(2)),
                        new TableTraits(
                                row.getLong(3),
                                row.getBoolean(4),
                                row.getBoolean(5),
                                List.of((String[]) row.getArray(6).getArray()),
                                row.getBoolean(7)));
            }
        }
        return all;
    }
}
