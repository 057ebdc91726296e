package io.millrace.jdbc.sink;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one transaction at a time in the background. Do not touch its state until {@link #await} has returned. */
final class TransactionExecutor {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionExecutor.class);
    private static final long CLOSE_TIMEOUT_SECONDS = 5;

    private final ExecutorService executor;
    private Future<SQLException> running;

    /** Writes and commits. */
    interface Transaction {

        void run() throws SQLException;
    }

    TransactionExecutor(String name) {
        executor = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name(name).factory());
    }

    /** Starts the transaction. {@link #await} returns its exception. */
    void begin(Transaction transaction) {
        running = executor.submit(() -> {
            try {
                transaction.run();
                return null;
            } catch (SQLException e) {
                return e;
            }
        });
    }

    boolean isDone() {
        return running == null || running.isDone();
    }

    /** @return why the last transaction failed, or null */
    SQLException await() {
        if (running == null) {
            return null;
        }
        try {
            return running.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConnectException("interrupted while waiting for a database write", e);
        } catch (java.util.concurrent.ExecutionException e) {
            return new SQLException(e.getCause().toString(), e.getCause());
        }
    }

    /** Stops the thread. Aborts the connection if the transaction does not finish in time. */
    void close(Connection connection) {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS) && connection != null) {
                connection.abort(Runnable::run);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (SQLException e) {
            LOG.debug("cannot abort the transaction", e);
        }
    }
}
