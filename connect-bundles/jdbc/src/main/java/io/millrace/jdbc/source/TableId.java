package io.millrace.jdbc.source;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A table's name.
 *
 * @param catalog null unless the database uses catalogs instead of schemas
 * @param schema  null if the database has no schemas
 */
record TableId(String catalog, String schema, String table) implements Comparable<TableId> {

    static TableId of(String schema, String table) {
        return new TableId(null, schema, table);
    }

    /** Returns the schema or catalog that qualifies the table's name. */
    String qualifier() {
        return schema != null ? schema : catalog;
    }

    /** Encodes several table names as one setting value. */
    static String join(List<TableId> tables) {
        return tables.stream()
                .map(item -> encoded(item.catalog) + "." + encoded(item.schema) + "." + encoded(item.table))
                .collect(Collectors.joining(","));
    }

    static List<TableId> split(String setting) {
        return setting.isEmpty()
                ? List.of()
                : Arrays.stream(setting.split(","))
                        .map(item -> {
                            String[] parts = item.split("\\.", -1);
                            return new TableId(decoded(parts[0]), decoded(parts[1]), decoded(parts[2]));
                        })
                        .toList();
    }

    private static String encoded(String part) {
        return part == null
                ? ""
                : URLEncoder.encode(part, StandardCharsets.UTF_8).replace(".", "%2E");
    }

    private static String decoded(String part) {
        return part.isEmpty() ? null : URLDecoder.decode(part, StandardCharsets.UTF_8);
    }

    @Override
    public int compareTo(TableId other) {
        return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
        return qualifier() == null ? table : qualifier() + "." + table;
    }
}
