package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Writes rows of one shape. */
interface RowWriter {

    /**
     * A value as {@link #write} takes it.
     *
     * @throws org.apache.kafka.connect.errors.DataException naming the value, if it does not fit the column
     */
    Object convert(int column, Object value);

    /** Whether the rows of a run take effect one after the other, so that the same key may come twice. */
    boolean writesInOrder();

    /**
     * Writes runs in their order.
     *
     * @param mostRows how many rows may go without an answer
     */
    void write(Connection connection, List<Run> runs, int mostRows) throws SQLException;

    /** Whether the server takes many rows while they are sent, not as the parameters of a statement. */
    default boolean streams() {
        return false;
    }
}
