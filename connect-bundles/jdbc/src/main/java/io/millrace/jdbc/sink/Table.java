package io.millrace.jdbc.sink;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The metadata of a target table.
 *
 * @param name     quoted and qualified, ready for SQL statements
 * @param columns  the PostgreSQL type (or equivalent) of each column, in table order. A domain maps to its base type.
 *                 Lengths are omitted: a cast to {@code character(2)} silently truncates what the column would reject
 * @param caseless the columns by lower-case name if the database is case-insensitive; otherwise empty
 * @param limits   the limits of the columns that can be widened
 */
record Table(
        String name,
        Map<String, String> columns,
        Map<String, String> caseless,
        Map<String, ColumnLimit> limits,
        TableRules rules) {

    /** Creates a table whose column {@code ID} matches a field {@code id}. */
    static Table caseless(String name, Map<String, String> columns, TableRules rules) {
        Map<String, String> caseless = new HashMap<>();
        columns.keySet().forEach(column -> caseless.putIfAbsent(column.toLowerCase(Locale.ROOT), column));
        return new Table(name, columns, caseless, Map.of(), rules);
    }

    /**
     * @param storedName the field's name as the server stores it
     * @return the column, or null if there is none
     */
    String column(String storedName) {
        return columns.containsKey(storedName)
                ? storedName
                : caseless.isEmpty() ? null : caseless.get(storedName.toLowerCase(Locale.ROOT));
    }
}
