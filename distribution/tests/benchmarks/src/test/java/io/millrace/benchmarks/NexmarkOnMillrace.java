package io.millrace.benchmarks;

import io.millrace.itest.support.Millrace;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** Runs a query as a materialized view. */
final class NexmarkOnMillrace implements NexmarkEngine, AutoCloseable {

    /** The latency that Flink's mini-batches are allowed. */
    private static final int COMMIT_MILLIS = Integer.getInteger("millrace.nexmark.commit.ms", 1000);

    private final Millrace node;
    private final Connection sql;
    private NexmarkQuery running;

    NexmarkOnMillrace(Millrace node, int sqlPort) throws SQLException {
        this.node = node;
        this.sql = DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + sqlPort + "/millrace?socketTimeout=600", "test", "");
    }

    @Override
    public ProcessHandle process() {
        return ProcessHandle.of(node.pid()).orElseThrow();
    }

    @Override
    public void start(NexmarkQuery query, String name) throws SQLException {
        running = query;
        String watermark = query.eventTime() ? ", WATERMARK FOR ts AS ts - INTERVAL '4 seconds'" : "";
        for (NexmarkEvents.Kind kind : query.inputs()) {
            execute("CREATE SOURCE " + kind.table() + " (" + String.join(", ", kind.columns()) + watermark
                    + ") FROM TOPIC '" + name + "_" + kind.table() + "'");
        }
        execute("CREATE MATERIALIZED VIEW " + name + " WITH (commit_interval_ms = " + COMMIT_MILLIS + ") AS "
                + query.forMillrace());
    }

    @Override
    public void commit() throws SQLException {
        execute("FLUSH");
    }

    @Override
    public void stop() throws SQLException {
        for (NexmarkEvents.Kind kind : running.inputs()) {
            execute("DROP SOURCE " + kind.table() + " CASCADE");
        }
    }

    private void execute(String text) throws SQLException {
        try (Statement statement = sql.createStatement()) {
            statement.execute(text);
        }
    }

    @Override
    public void close() throws SQLException {
        sql.close();
    }
}
