package io.millrace.cdc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;

/** The tables of one database at one moment. */
record Tables(SequencedMap<Table.Name, Table> all) {

    private static final String QUERY = """
            SELECT n.nspname, c.relname, p.nspname, p.relname, c.relkind = 'p', c.relpersistence = 'p',
              CASE c.relreplident
                WHEN 'f' THEN true
                WHEN 'd' THEN EXISTS (SELECT 1 FROM pg_index i WHERE i.indrelid = c.oid AND i.indisprimary AND i.indimmediate AND i.indisvalid)
                WHEN 'i' THEN EXISTS (SELECT 1 FROM pg_index i WHERE i.indrelid = c.oid AND i.indisreplident AND i.indisvalid)
                ELSE false END,
              has_schema_privilege(n.oid, 'USAGE'), has_table_privilege(c.oid, 'SELECT'), pg_get_userbyid(c.relowner), pg_has_role(c.relowner, 'USAGE'),
              c.relreplident = 'f', greatest(c.reltuples, 0)::bigint
            FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
              LEFT JOIN (SELECT i.inhrelid, pn.nspname, pc.relname FROM pg_inherits i JOIN pg_class pc ON pc.oid = i.inhparent
                JOIN pg_namespace pn ON pn.oid = pc.relnamespace WHERE pc.relkind = 'p') p ON p.inhrelid = c.oid
            WHERE c.relkind IN ('r', 'p') AND n.nspname NOT LIKE 'pg\\_%' AND n.nspname <> 'information_schema'
            ORDER BY 1, 2""";

    static Tables of(Connection connection) throws SQLException {
        SequencedMap<Table.Name, Table> all = new LinkedHashMap<>();
        Map<Table.Name, TableTraits> traits = TableTraits.of(connection);
        try (Statement statement = connection.createStatement(); ResultSet row = statement.executeQuery(QUERY)) {
            while (row.next()) {
                Table.Name name = new Table.Name(row.getString(1), row.getString(2));
                Table.Name parent = row.getString(4) == null ? null : new Table.Name(row.getString(3), row.getString(4));
                all.put(name, new Table(name, parent, row.getBoolean(5), row.getBoolean(7), row.getBoolean(12), row.getLong(13), row.getBoolean(6), row.getBoolean(8), row.getBoolean(9),
                        row.getString(10), row.getBoolean(11), traits.getOrDefault(name, TableTraits.NONE)));
            }
        }
        return new Tables(all);
    }

    /** Itself, or the partitions that have its rows. */
    List<Table> leaves(Table table) {
        return table.partitioned() ? all.values().stream().filter(other -> !other.partitioned() && isPartOf(other, table)).toList() : List.of(table);
    }

    private boolean isPartOf(Table table, Table ancestor) {
        return isPartOfAny(table, Set.of(ancestor.name()));
    }

    boolean isPartOfAny(Table table, Set<Table.Name> ancestors) {
        for (Table above = above(table); above != null; above = above(above)) {
            if (ancestors.contains(above.name())) {
                return true;
            }
        }
        return false;
    }

    private Table above(Table table) {
        return table.parent() == null ? null : all.get(table.parent());
    }

    /**
     * As it is written, else as SQL folds a name that is not quoted, else the only one that differs in nothing but case.
     *
     * @param exactSchema whether the schema was quoted, @param exactTable whether the table was
     */
    Optional<Table> find(String schema, String table, boolean exactSchema, boolean exactTable) {
        Table written = all.get(new Table.Name(schema, table));
        Table folded = all.get(new Table.Name(exactSchema ? schema : schema.toLowerCase(Locale.ROOT), exactTable ? table : table.toLowerCase(Locale.ROOT)));
        if (written != null || folded != null) {
            return Optional.of(written != null ? written : folded);
        }
        List<Table> similar = all.values().stream().filter(other -> same(other.name().schema(), schema, exactSchema) && same(other.name().table(), table, exactTable))
                .toList();
        return similar.size() == 1 ? Optional.of(similar.getFirst()) : Optional.empty();
    }

    private static boolean same(String name, String given, boolean exact) {
        return exact ? name.equals(given) : name.equalsIgnoreCase(given);
    }
}
