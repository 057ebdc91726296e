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
record Plan(String from, List<Key> keys, List<String> identity, boolean unique, List<String> nullable) {

    /** @throws ConnectException if a column is missing; the message includes the fix */
    static Plan of(Connection connection, Dialect dialect, SourceConfig config, Origin origin) throws SQLException {
        String from = " FROM " + (origin.table() == null ? "(" + origin.query() + ")" : dialect.quoted(origin.table())) + " r";
        List<String> identity = origin.table() == null ? List.of() : dialect.primaryKey(connection, origin.table());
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
        nullable.removeAll(identity);
        List<List<String>> order = new ArrayList<>();
        if (mode.hasTime()) {
            order.add(config.getList(SourceConfig.TIME_COLUMNS).stream().map(name -> found(name, columns, origin, SourceConfig.TIME_COLUMNS)).toList());
        }
        if (mode.hasNumber()) {
            order.add(List.of(number(config, columns, identity, origin)));
        }
        // Several timestamp columns are coalesced, so the key may be NULL only if all of them are nullable.
        List<String> gaps = order.stream().filter(nullable::containsAll).map(List::getFirst).toList();
        for (String column : identity) {
            if (order.stream().noneMatch(List.of(column)::equals)) {
                order.add(List.of(column));
            }
        }
        List<Key> keys = keys(connection, dialect, origin.table(), from, order);
        if (mode.hasTime() && !keys.getFirst().isTime()) {
            throw new ConnectException("column " + keys.getFirst().name() + " of " + origin + " is of type " + keys.getFirst().type()
                    + "; name a date or timestamp column in " + SourceConfig.TIME_COLUMNS);
        }
        if (mode.hasNumber() && !keys.get(mode.hasTime() ? 1 : 0).isNumber()) {
            Key key = keys.get(mode.hasTime() ? 1 : 0);
            throw new ConnectException("column " + key.name() + " of " + origin + " is of type " + key.type() + "; name an incrementing numeric column in "
                    + SourceConfig.NUMBER_COLUMN + ", or choose another mode");
        }
        return new Plan(from, keys, identity, !identity.isEmpty(), gaps);
    }

    private static String number(SourceConfig config, List<String> columns, List<String> identity, Origin origin) {
        String name = config.getString(SourceConfig.NUMBER_COLUMN);
        if (!name.isEmpty()) {
            return found(name, columns, origin, SourceConfig.NUMBER_COLUMN);
        }
        if (identity.size() != 1) {
            throw new ConnectException(origin + " has no single-column primary key; name an incrementing column in " + SourceConfig.NUMBER_COLUMN);
        }
        return identity.getFirst();
    }

    private static String found(String name, List<String> columns, Origin origin, String option) {
        return columns.stream().filter(name::equals).findFirst().or(() -> columns.stream().filter(name::equalsIgnoreCase).findFirst())
                .orElseThrow(() -> new ConnectException(origin + " has no column " + name + ", which " + option + " names; it has " + String.join(", ", columns)));
    }

    private static List<Key> keys(Connection connection, Dialect dialect, TableId table, String from, List<List<String>> order) throws SQLException {
        if (order.isEmpty()) {
            return List.of();
        }
        List<String> expressions = new ArrayList<>();
        for (List<String> names : order) {
            expressions.add(names.size() == 1 ? dialect.ordered(connection, table, names.getFirst())
                    : names.stream().map(name -> "r." + dialect.quoted(name)).collect(Collectors.joining(", ", "COALESCE(", ")")));
        }
        List<Key> keys = new ArrayList<>();
        try (PreparedStatement query = connection.prepareStatement("SELECT " + String.join(", ", expressions) + from + " WHERE 1 = 0")) {
            ResultSetMetaData result = query.executeQuery().getMetaData();
            for (int i = 0; i < expressions.size(); i++) {
                keys.add(Key.of(String.join(",", order.get(i)), expressions.get(i), result, i + 1));
            }
        }
        return keys;
    }
}
