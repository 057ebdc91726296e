package io.millrace.jdbc.sink;

import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Sends runs to the server, grouping consecutive runs of the same shape. */
final class Writer {

    /** Streams can be long: their length costs no memory, and ending one stalls the server. */
    private static final int MOST_STREAMED = 20_000;

    private final int batchSize;
    private final boolean demanded;
    private int mostRows;

    /** @param explicitBatchSize whether the user set the batch size */
    Writer(int batchSize, boolean demanded) {
        this.demanded = demanded;
        this.batchSize = batchSize;
        mostRows = batchSize;
    }

    /** Reduces the number of rows per round trip and returns the new limit. */
    int slowDown() {
        mostRows = Math.max(1, mostRows / 4);
        return mostRows;
    }

    void speedUp() {
        mostRows = Math.min(batchSize, mostRows * 2);
    }

    /** Writes the runs in their order within the connection's transaction. */
    void write(Connection connection, List<Run> runs) throws SQLException {
        int next = 0;
        while (next < runs.size()) {
            Shape shape = runs.get(next).shape();
            int end = next + 1;
            while (end < runs.size() && runs.get(end).shape() == shape) {
                end++;
            }
            if (!shape.writesNothing()) {
                try {
                    shape.writer().write(connection, runs.subList(next, end), shape.writer().streams() && !demanded && mostRows == batchSize ? MOST_STREAMED : mostRows);
                } catch (BatchUpdateException e) {
                    throw plain(e);
                }
            }
            next = end;
        }
    }

    /** Unwraps the server's error. Drivers prefix it with the statement and all values of the batch. */
    private static SQLException plain(BatchUpdateException batch) {
        SQLException said = batch.getNextException();
        return said != null ? said : batch.getCause() instanceof SQLException cause ? cause : batch;
    }
}
