package io.millrace.itest.capture;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares a table with its copy in another database, using the text form that both servers print. Ignores columns
 * that exist only in the copy.
 */
final class DatabaseDifference {

    private static final int MAX_DIFFERENCES = 3;
    private static final int MAX_VALUE_LENGTH = 70;

    private DatabaseDifference() {}

    /** Returns a readable description of the differences, or an empty string if there are none. */
    static String of(Connection source, String table, Connection copy, String copied) throws SQLException {
        Map<String, String> columns = columns(source, table);
        Map<String, String> copyColumns = columns(copy, copied);
        if (copyColumns.isEmpty()) {
            return query(source, "SELECT 1 FROM " + table + " LIMIT 1").isEmpty() ? "" : copied + " does not exist";
        }
        List<String> values =
                columns.keySet().stream().map(name -> name + "::text").toList();
        // The copied column may have a different type that accepts the same values.
        List<String> copies = columns.entrySet().stream()
                .map(column -> copyColumns.containsKey(column.getKey())
                        ? column.getKey() + "::text::" + column.getValue() + "::text"
                        : "NULL")
                .toList();
        if (digest(source, table, values).equals(digest(copy, copied, copies))) {
            return "";
        }
        return describeDifferences(
                List.copyOf(columns.keySet()), rows(source, table, values), rows(copy, copied, copies), copied);
    }

    private static String digest(Connection database, String table, List<String> values) throws SQLException {
        String row =
                values.stream().map(value -> "quote_nullable(" + value + ")").collect(Collectors.joining(", "));
        return query(
                        database,
                        "SELECT count(*) || md5(coalesce(string_agg(row, '' ORDER BY row COLLATE \"C\"), '')) FROM"
                                + " (SELECT md5(concat_ws('|', "
                                + row + ")) AS row FROM " + table + ") r")
                .getFirst();
    }

    private static List<String> query(Connection database, String sql) throws SQLException {
        try (Statement statement = database.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            List<String> values = new ArrayList<>();
            while (row.next()) {
                values.add(row.getString(1));
            }
            return values;
        }
    }

    /** Maps quoted column names to types. */
    private static Map<String, String> columns(Connection database, String table) throws SQLException {
        Map<String, String> columns = new LinkedHashMap<>();
        try (Statement statement = database.createStatement();
                ResultSet row = statement.executeQuery(
                        "SELECT quote_ident(attname), format_type(atttypid, atttypmod) FROM pg_attribute"
                                + " WHERE attrelid = to_regclass('" + table
                                + "') AND attnum > 0 AND NOT attisdropped ORDER BY attnum")) {
            while (row.next()) {
                columns.put(row.getString(1), row.getString(2));
            }
        }
        return columns;
    }

    /** Groups the rows by their first column, which is the key, or part of it, in all tables of these tests. */
    private static Map<String, List<String>> rows(Connection database, String table, List<String> values)
            throws SQLException {
        Map<String, List<String>> rows = new LinkedHashMap<>();
        try (Statement statement = database.createStatement();
                ResultSet row = statement.executeQuery(
                        "SELECT " + String.join(", ", values) + " FROM " + table + " ORDER BY 1, 2")) {
            while (row.next()) {
                List<String> columns = new ArrayList<>();
                for (int i = 1; i <= values.size(); i++) {
                    columns.add(row.getString(i));
                }
                rows.merge(columns.getFirst(), columns, (first, second) -> {
                    List<String> both = new ArrayList<>(first);
                    both.addAll(second);
                    return both;
                });
            }
        }
        return rows;
    }

    private static String describeDifferences(
            List<String> columns, Map<String, List<String>> source, Map<String, List<String>> copy, String table) {
        List<String> differences = new ArrayList<>();
        TreeSet<String> keys = new TreeSet<>(source.keySet());
        keys.addAll(copy.keySet());
        for (String key : keys) {
            List<String> one = source.get(key);
            List<String> other = copy.get(key);
            if (one == null || other == null || one.size() != other.size()) {
                differences.add(key + ": " + (one == null ? 0 : one.size() / columns.size()) + " rows became "
                        + (other == null ? 0 : other.size() / columns.size()));
                continue;
            }
            for (int i = 0; i < one.size(); i++) {
                if (!Objects.equals(one.get(i), other.get(i))) {
                    differences.add(key + ", " + columns.get(i % columns.size()) + ": " + abbreviate(one.get(i))
                            + " became " + abbreviate(other.get(i)));
                }
            }
        }
        return table + ": " + differences.size() + " differences, such as "
                + differences.stream().limit(MAX_DIFFERENCES).collect(Collectors.joining("; "));
    }

    private static String abbreviate(String value) {
        return value == null || value.length() <= MAX_VALUE_LENGTH
                ? value
                : value.substring(0, MAX_VALUE_LENGTH) + "... (" + value.length() + ")";
    }
}
