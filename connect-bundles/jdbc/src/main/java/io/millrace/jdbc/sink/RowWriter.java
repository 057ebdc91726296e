package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Writes rows of one shape. */
interface RowWriter {

    /**
     * Converts a value to the representation that {@link #write} expects.
     *
     * @throws org.apache.kafka.connect.errors.DataException naming the value, if it does not fit the column
     */
    Object convert(int column, Object value);

    /** Whether the rows of a run are applied in order, so that a key may occur twice. */
    boolean writesInOrder();

    /**
     * Writes runs in their order.
     *
     * @param maxRows the maximum number of rows per round trip
     */
    void write(Connection connection, List<Run> runs, int maxRows) throws SQLException;

    /** Whether rows are streamed to the server rather than sent as statement parameters. */
    default boolean streams() {
        return false;
    }
}
