package io.millrace.jdbc.sink;

import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Sends runs to the server, grouping consecutive runs of the same shape. */
final class RunWriter {

    /** Streams can be long: their length costs no memory, and ending one stalls the server. */
    private static final int MAX_STREAMED_ROWS = 20_000;

    private final int batchSize;
    private final boolean explicitBatchSize;
    private int maxRows;

    /** @param explicitBatchSize whether the user set the batch size */
    RunWriter(int batchSize, boolean explicitBatchSize) {
        this.explicitBatchSize = explicitBatchSize;
        this.batchSize = batchSize;
        maxRows = batchSize;
    }

    /** Reduces the number of rows per round trip and returns the new limit. */
    int slowDown() {
        maxRows = Math.max(1, maxRows / 4);
        return maxRows;
    }

    void speedUp() {
        maxRows = Math.min(batchSize, maxRows * 2);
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
                    shape.writer()
                            .write(
                                    connection,
                                    runs.subList(next, end),
                                    shape.writer().streams() && !explicitBatchSize && maxRows == batchSize
                                            ? MAX_STREAMED_ROWS
                                            : maxRows);
                } catch (BatchUpdateException e) {
                    throw unwrap(e);
                }
            }
            next = end;
        }
    }

    /** Unwraps the server's error. Drivers prefix it with the statement and all values of the batch. */
    private static SQLException unwrap(BatchUpdateException batch) {
        SQLException serverError = batch.getNextException();
        return serverError != null ? serverError : batch.getCause() instanceof SQLException cause ? cause : batch;
    }
}
