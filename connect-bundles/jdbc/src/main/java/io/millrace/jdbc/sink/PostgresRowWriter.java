package io.millrace.jdbc.sink;

import io.millrace.jdbc.sink.SinkConfig.InsertMode;
import io.millrace.jdbc.type.ColumnArray;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writes rows to PostgreSQL. Each column is sent as one array that the server unnests, so a run costs one parse
 * regardless of its size. Large plain inserts use {@code COPY}.
 */
final class PostgresRowWriter implements RowWriter {

    private static final int MIN_COPY_ROWS = 100;

    private final Shape shape;
    private final List<ColumnArray> arrays;
    private final String statement;
    /** Null if {@code COPY} is not equivalent to the statement. */
    private final CopyWriter copy;

    PostgresRowWriter(Shape shape) {
        this.shape = shape;
        this.arrays = shape.types().stream().map(ColumnArray::forType).toList();
        this.statement = shape.writesNothing() ? "" : statement();
        this.copy = CopyWriter.supports(shape) ? new CopyWriter(shape) : null;
    }

    @Override
    public Object convert(int column, Object value) {
        return arrays.get(column).convert(value, shape.types().get(column));
    }

    @Override
    public boolean writesInOrder() {
        return false;
    }

    @Override
    public boolean streams() {
        return copy != null;
    }

    @Override
    public void write(Connection connection, List<Run> runs, int maxRows) throws SQLException {
        try (PreparedStatement prepared = connection.prepareStatement(statement)) {
            int pending = 0;
            for (Run run : runs) {
                List<Change> changes = run.changes();
                for (int from = 0; from < changes.size(); from += maxRows) {
                    List<Change> part = changes.subList(from, Math.min(changes.size(), from + maxRows));
                    if (copy != null && part.size() >= MIN_COPY_ROWS) {
                        prepared.executeBatch();
                        pending = 0;
                        copy.write(connection, part);
                        continue;
                    }
                    if (pending > 0 && pending + part.size() > maxRows) {
                        prepared.executeBatch();
                        pending = 0;
                    }
                    bind(connection, prepared, part);
                    prepared.addBatch();
                    pending += part.size();
                }
            }
            prepared.executeBatch();
        }
    }

    private void bind(Connection connection, PreparedStatement prepared, List<Change> changes) throws SQLException {
        for (int column = 0; column < arrays.size(); column++) {
            String element = arrays.get(column).elementType();
            prepared.setArray(column + 1, connection.createArrayOf(element, values(element, column, changes)));
        }
    }

    /** Typed arrays are sent in binary, so the server need not parse each value. */
    private static Object[] values(String element, int column, List<Change> changes) {
        return switch (element) {
            case "int8" -> values(changes, column, new Long[changes.size()], value -> (Long) value);
            case "int4" -> values(changes, column, new Integer[changes.size()], value -> ((Long) value).intValue());
            case "int2" -> values(changes, column, new Short[changes.size()], value -> ((Long) value).shortValue());
            // Widening a float to a double would add spurious digits.
            case "float8" ->
                values(
                        changes,
                        column,
                        new Double[changes.size()],
                        value -> value instanceof Float number
                                ? Double.valueOf(number.toString())
                                : (Double) ((Number) value).doubleValue());
            case "bool" -> values(changes, column, new Boolean[changes.size()], value -> (Boolean) value);
            case "text" -> values(changes, column, new String[changes.size()], Object::toString);
            case "bytea" -> values(changes, column, new byte[changes.size()][], value -> (byte[]) value);
            default -> values(changes, column, new Object[changes.size()], value -> value);
        };
    }

    private static <T> T[] values(List<Change> changes, int column, T[] values, Function<Object, T> typed) {
        for (int i = 0; i < values.length; i++) {
            Object value = changes.get(i).values()[column];
            values[i] = value == null ? null : typed.apply(value);
        }
        return values;
    }

    private String statement() {
        String parameters =
                arrays.stream().map(array -> "?::" + array.elementType() + "[]").collect(Collectors.joining(", "));
        String aliases =
                IntStream.range(0, arrays.size()).mapToObj(i -> "c" + i).collect(Collectors.joining(", "));
        String source = "unnest(" + parameters + ") AS v(" + aliases + ")";
        String table = shape.table().name();
        if (shape.deletes()) {
            return "DELETE FROM " + table + " t USING " + source + " WHERE " + matches("t.");
        }
        // A GENERATED ALWAYS identity column can be set on insert with an override, but never updated.
        String overriding =
                Collections.disjoint(shape.columns(), shape.table().rules().alwaysIdentity())
                        ? ""
                        : " OVERRIDING SYSTEM VALUE";
        String insert = "INSERT INTO " + table + " (" + TableName.quote(shape.columns()) + ")" + overriding + " SELECT "
                + shape.columns().stream().map(this::value).collect(Collectors.joining(", ")) + " FROM ";
        if (shape.mode() != InsertMode.UPSERT) {
            return shape.mode() == InsertMode.INSERT ? insert + source : update(source);
        }
        String conflict = " ON CONFLICT (" + TableName.quote(shape.key()) + ") DO "
                + (shape.updatedColumns().isEmpty()
                        ? "NOTHING"
                        : "UPDATE SET " + assignments(column -> "excluded." + TableName.quote(column)));
        return shape.updatesFirst()
                ? "WITH v AS (SELECT * FROM " + source + "), u AS (" + updateExisting() + ") " + insert
                        + "v WHERE NOT EXISTS (SELECT FROM u WHERE " + matches("u.") + ")" + conflict
                : insert + source + conflict;
    }

    /** Returns SQL that updates the existing rows and yields their keys. */
    private String updateExisting() {
        String keys = shape.key().stream()
                .map(column -> "t." + TableName.quote(column))
                .collect(Collectors.joining(", "));
        return shape.updatedColumns().isEmpty()
                ? "SELECT " + keys + " FROM " + shape.table().name() + " t, v WHERE " + matches("t.")
                : update("v") + " RETURNING " + keys;
    }

    private String update(String source) {
        return "UPDATE " + shape.table().name() + " t SET " + assignments(this::value) + " FROM " + source + " WHERE "
                + matches("t.");
    }

    private String assignments(UnaryOperator<String> value) {
        return shape.updatedColumns().stream()
                .map(column -> TableName.quote(column) + " = " + value.apply(column))
                .collect(Collectors.joining(", "));
    }

    private String matches(String row) {
        return shape.key().stream()
                .map(column -> row + TableName.quote(column) + " = " + value(column))
                .collect(Collectors.joining(" AND "));
    }

    private String value(String column) {
        int i = shape.columns().indexOf(column);
        return arrays.get(i).select("v.c" + i, shape.types().get(i));
    }
}
