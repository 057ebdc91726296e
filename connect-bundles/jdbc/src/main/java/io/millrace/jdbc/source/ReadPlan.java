package io.millrace.jdbc.source;

import io.millrace.jdbc.source.SourceConfig.Mode;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * The order in which a table's rows are read.
 *
 * @param from       the {@code FROM} clause, with the alias {@code r}
 * @param keys       the sort keys; empty if there are none
 * @param primaryKey the primary key columns; empty if there is none
 * @param unique     whether the sort keys are unique
 * @param nullable   the mode's columns that may be NULL
 */
record ReadPlan(String from, List<SortKey> keys, List<String> primaryKey, boolean unique, List<String> nullable) {

    /** @throws ConnectException if a column is missing; the message includes the fix */
    static ReadPlan of(Connection connection, Dialect dialect, SourceConfig config, Origin origin) throws SQLException {
        String from = " FROM " + (origin.table() == null ? "(" + origin.query() + ")" : dialect.quoted(origin.table()))
                + " r";
        List<String> primaryKey = origin.table() == null ? List.of() : dialect.primaryKey(connection, origin.table());
        List<String> columns = new ArrayList<>();
        List<String> nullable = new ArrayList<>();
        Mode mode = config.mode();
        try (PreparedStatement query = connection.prepareStatement("SELECT r.*" + from + " WHERE 1 = 0")) {
            ResultSetMetaData result = query.executeQuery().getMetaData();
            for (int i = 1; i <= result.getColumnCount(); i++) {
                columns.add(result.getColumnLabel(i));
                if (result.isNullable(i) == ResultSetMetaData.columnNullable) {
                    nullable.add(result.getColumnLabel(i));
                }
            }
        }
        // SQLite reports even primary key columns as nullable.
        nullable.removeAll(primaryKey);
        List<List<String>> order = new ArrayList<>();
        if (mode.usesTimestamp()) {
            order.add(config.getList(SourceConfig.TIMESTAMP_COLUMNS).stream()
                    .map(name -> requireColumn(name, columns, origin, SourceConfig.TIMESTAMP_COLUMNS))
                    .toList());
        }
        if (mode.usesIncrementing()) {
            order.add(List.of(incrementingColumn(config, columns, primaryKey, origin)));
        }
        // Several timestamp columns are coalesced, so the key may be NULL only if all of them are nullable.
        List<String> nullableKeys =
                order.stream().filter(nullable::containsAll).map(List::getFirst).toList();
        for (String column : primaryKey) {
            if (order.stream().noneMatch(List.of(column)::equals)) {
                order.add(List.of(column));
            }
        }
        List<SortKey> keys = keys(connection, dialect, origin.table(), from, order);
        if (mode.usesTimestamp() && !keys.getFirst().isTime()) {
            throw new ConnectException("column " + keys.getFirst().name() + " of " + origin + " is of type "
                    + keys.getFirst().type() + "; name a date or timestamp column in "
                    + SourceConfig.TIMESTAMP_COLUMNS);
        }
        if (mode.usesIncrementing() && !keys.get(mode.usesTimestamp() ? 1 : 0).isNumber()) {
            SortKey key = keys.get(mode.usesTimestamp() ? 1 : 0);
            throw new ConnectException("column " + key.name() + " of " + origin + " is of type " + key.type()
                    + "; name an incrementing numeric column in " + SourceConfig.INCREMENTING_COLUMN
                    + ", or choose another mode");
        }
        return new ReadPlan(from, keys, primaryKey, !primaryKey.isEmpty(), nullableKeys);
    }

    private static String incrementingColumn(
            SourceConfig config, List<String> columns, List<String> primaryKey, Origin origin) {
        String name = config.getString(SourceConfig.INCREMENTING_COLUMN);
        if (!name.isEmpty()) {
            return requireColumn(name, columns, origin, SourceConfig.INCREMENTING_COLUMN);
        }
        if (primaryKey.size() != 1) {
            throw new ConnectException(origin + " has no single-column primary key; name an incrementing column in "
                    + SourceConfig.INCREMENTING_COLUMN);
        }
        return primaryKey.getFirst();
    }

    private static String requireColumn(String name, List<String> columns, Origin origin, String setting) {
        return columns.stream()
                .filter(name::equals)
                .findFirst()
                .or(() -> columns.stream().filter(name::equalsIgnoreCase).findFirst())
                .orElseThrow(() -> new ConnectException(origin + " has no column " + name + ", which " + setting
                        + " names; it has " + String.join(", ", columns)));
    }

    private static List<SortKey> keys(
            Connection connection, Dialect dialect, TableId table, String from, List<List<String>> order)
            throws SQLException {
        if (order.isEmpty()) {
            return List.of();
        }
        List<String> expressions = new ArrayList<>();
        for (List<String> names : order) {
            expressions.add(
                    names.size() == 1
                            ? dialect.sortExpression(connection, table, names.getFirst())
                            : names.stream()
                                    .map(name -> "r." + dialect.quoted(name))
                                    .collect(Collectors.joining(", ", "COALESCE(", ")")));
        }
        List<SortKey> keys = new ArrayList<>();
        try (PreparedStatement query =
                connection.prepareStatement("SELECT " + String.join(", ", expressions) + from + " WHERE 1 = 0")) {
            ResultSetMetaData result = query.executeQuery().getMetaData();
            for (int i = 0; i < expressions.size(); i++) {
                keys.add(SortKey.of(String.join(",", order.get(i)), expressions.get(i), result, i + 1));
            }
        }
        return keys;
    }
}
