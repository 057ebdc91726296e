package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.ConnectException;

/** The table in which a sink stores its offsets, with its names quoted for SQL statements. */
record OffsetsTable(Table table) {

    private static TableName name(SinkConfig config) {
        String name = config.getString(SinkConfig.OFFSETS_TABLE);
        int dot = name.indexOf('.');
        return dot < 0 ? new TableName(null, name) : new TableName(name.substring(0, dot), name.substring(dot + 1));
    }

    /** @return null if the table does not exist */
    static OffsetsTable find(Connection connection, Dialect dialect, SinkConfig config) throws SQLException {
        Table table = dialect.find(connection, name(config));
        return table == null ? null : new OffsetsTable(table);
    }

    /**
     * Creates the table if it does not exist.
     *
     * @throws ConnectException if the user lacks the privilege; the message includes the statement to run
     */
    static OffsetsTable open(Connection connection, Dialect dialect, SinkConfig config) throws SQLException {
        OffsetsTable found = find(connection, dialect, config);
        if (found != null) {
            found.check(connection, config);
            return found;
        }
        Map<String, String> columns = new LinkedHashMap<>();
        SinkOffsetStore.columns()
                .forEach((name, type) -> columns.put(
                        dialect.nameFor(name),
                        dialect.declaredType(
                                type,
                                null,
                                type.equals("text") ? SinkOffsetStore.key().size() : 0)));
        String create = dialect.createTable(
                name(config),
                columns,
                SinkOffsetStore.key().stream().map(dialect::nameFor).toList());
        SQLException failure = new SQLException("the table does not exist after CREATE TABLE", "42P01");
        try (var statement = connection.createStatement()) {
            statement.execute(create);
            connection.commit();
        } catch (SQLException e) {
            connection.rollback();
            // Another task may have created it first.
            failure = e;
        }
        found = find(connection, dialect, config);
        if (found == null && !isAccessDenied(failure)) {
            throw failure;
        }
        if (found == null) {
            throw new ConnectException(
                    "cannot create the offsets table " + name(config) + ": " + failure.getMessage()
                            + "; create it as a privileged user with: " + create + "; or set delivery=at-least-once",
                    failure);
        }
        return found;
    }

    private void check(Connection connection, SinkConfig config) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.executeUpdate("UPDATE " + name() + " SET " + column("task") + " = '' WHERE 1 = 0");
            connection.commit();
        } catch (SQLException e) {
            connection.rollback();
            if (!isAccessDenied(e)) {
                throw e;
            }
            throw new ConnectException(
                    "cannot write to the offsets table " + name(config) + ": " + e.getMessage()
                            + "; grant SELECT, INSERT, UPDATE and DELETE on it, or set delivery=at-least-once",
                    e);
        }
    }

    /** Returns whether the error is a denial (SQLSTATE class 42, or 90 in H2), not a standby or a server shutdown. */
    private static boolean isAccessDenied(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return state.startsWith("42") || state.startsWith("90");
    }

    String name() {
        return table.name();
    }

    String column(String name) {
        return TableName.quote(String.valueOf(table.column(name)));
    }

    String columns(String... names) {
        return Arrays.stream(names).map(this::column).collect(Collectors.joining(", "));
    }

    /** Returns a condition with a parameter for each key column. */
    String key() {
        return SinkOffsetStore.key().stream().map(name -> column(name) + " = ?").collect(Collectors.joining(" AND "));
    }
}
