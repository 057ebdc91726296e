package io.millrace.jdbc.sink;

import io.millrace.jdbc.type.ColumnValue;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Writes rows as a JDBC batch of a prepared statement, for databases without array parameters. */
final class BatchRowWriter implements RowWriter {

    /**
     * A statement with a parameter for each of the columns.
     *
     * @param columns the columns' indexes in the shape
     */
    record Command(String sql, int[] columns) {}

    private final Shape shape;
    private final List<ColumnValue> values;
    private final Command command;
    private final Command insertion;

    /** @param insertion runs for the rows that the command does not match; null if the command suffices */
    BatchRowWriter(Shape shape, List<ColumnValue> values, Command command, Command insertion) {
        this.shape = shape;
        this.values = values;
        this.command = command;
        this.insertion = insertion;
    }

    @Override
    public Object convert(int column, Object value) {
        return values.get(column).convert(value);
    }

    @Override
    public boolean writesInOrder() {
        return insertion == null;
    }

    @Override
    public void write(Connection connection, List<Run> runs, int maxRows) throws SQLException {
        for (Run run : runs) {
            for (int from = 0; from < run.changes().size(); from += maxRows) {
                List<Change> changes =
                        run.changes().subList(from, Math.min(run.changes().size(), from + maxRows));
                if (insertion == null) {
                    execute(connection, command, changes);
                } else {
                    List<Change> missing = updateExisting(connection, changes);
                    if (!missing.isEmpty()) {
                        execute(connection, insertion, missing);
                    }
                }
            }
        }
    }

    /** Updates the existing rows and returns the others. */
    private List<Change> updateExisting(Connection connection, List<Change> changes) throws SQLException {
        int[] updated = execute(connection, command, changes);
        List<Change> missing = new ArrayList<>();
        for (int i = 0; i < updated.length; i++) {
            // Some drivers report no update counts for a batch. Repeating the update is harmless.
            if (updated[i] == 0 || updated[i] < 0 && updateAlone(connection, changes.get(i)) == 0) {
                missing.add(changes.get(i));
            }
        }
        return missing;
    }

    private int updateAlone(Connection connection, Change change) throws SQLException {
        try (PreparedStatement prepared = connection.prepareStatement(command.sql())) {
            bind(prepared, command, change);
            return prepared.executeUpdate();
        }
    }

    private int[] execute(Connection connection, Command executed, List<Change> changes) throws SQLException {
        try (PreparedStatement prepared = connection.prepareStatement(executed.sql())) {
            for (Change change : changes) {
                bind(prepared, executed, change);
                prepared.addBatch();
            }
            return prepared.executeBatch();
        }
    }

    private static void bind(PreparedStatement prepared, Command bound, Change change) throws SQLException {
        for (int i = 0; i < bound.columns().length; i++) {
            Object value = change.values()[bound.columns()[i]];
            if (value == null) {
                prepared.setNull(i + 1, Types.NULL);
            } else {
                prepared.setObject(i + 1, value);
            }
        }
    }

    @Override
    public String toString() {
        return shape.table().name() + ": " + command.sql() + (insertion == null ? "" : " or " + insertion.sql()) + " "
                + Arrays.toString(command.columns());
    }
}
