package io.millrace.jdbc.sink;

import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Sends runs to the server, those of the same shape in a row together. */
final class Writer {

    /** A stream's end is a pause for the server, and its length costs no memory. */
    private static final int MOST_STREAMED = 20_000;

    private final int batchSize;
    private final boolean demanded;
    private int mostRows;

    /** @param demanded whether the user has named the size */
    Writer(int batchSize, boolean demanded) {
        this.demanded = demanded;
        this.batchSize = batchSize;
        mostRows = batchSize;
    }

    /** Waits for an answer after fewer rows from here on. @return after how many */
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

    /** Drivers put the statement before what the server said, with all values of the batch. */
    private static SQLException plain(BatchUpdateException batch) {
        SQLException said = batch.getNextException();
        return said != null ? said : batch.getCause() instanceof SQLException cause ? cause : batch;
    }
}
