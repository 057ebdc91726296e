package io.millrace.jdbc.source;

import java.util.Map;

/**
 * The table or query that rows come from, and their topic.
 *
 * @param table null for a user-defined query
 * @param query null for a table
 */
record Origin(TableId table, String query, String topic) {

    /** Replaces characters that are invalid in a topic name with {@code _}. */
    static Origin of(TableId table, String prefix) {
        return new Origin(table, null, prefix + table.table().replaceAll("[^A-Za-z0-9._-]", "_"));
    }

    static Origin of(String query, String prefix) {
        return new Origin(null, query, prefix);
    }

    /** Returns the source partition under which offsets are stored. */
    Map<String, String> partition() {
        return table == null ? Map.of("query", topic) : Map.of("table", table.toString());
    }

    @Override
    public String toString() {
        return table == null ? "the query" : "table " + table;
    }
}
