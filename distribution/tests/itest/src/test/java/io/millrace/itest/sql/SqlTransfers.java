package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.SqlConnection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Moves money between two tables in transaction blocks. No reader may see a total other than 2000. */
final class SqlTransfers {

    private static final String TOTAL =
            "SELECT (SELECT balance FROM checking WHERE id = 1) + (SELECT balance FROM savings WHERE id = 1)";

    private SqlTransfers() {}

    /** Each writer commits a number of transfers, while the reader checks the tables and views. */
    static void run(SqlConnection reader, List<SqlConnection> writers, int transfers) throws Exception {
        for (String table : List.of("checking", "savings")) {
            reader.run("CREATE TABLE " + table + " (id int PRIMARY KEY, balance int NOT NULL)");
            reader.run("INSERT INTO " + table + " VALUES (1, 1000)");
        }
        reader.run(
                "CREATE MATERIALIZED VIEW wealth AS SELECT id, c.balance + s.balance AS total FROM checking c JOIN savings s USING (id)");
        reader.run("CREATE MATERIALIZED VIEW saved AS SELECT id, sum(balance) AS balance FROM savings GROUP BY id");
        reader.run("CREATE SOURCE history (total int) FROM TOPIC 'wealth' WITH (envelope = none)");
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Void>> running = writers.stream()
                    .map(writer -> threads.submit(() -> transfer(writer, transfers)))
                    .toList();
            while (!running.stream().allMatch(Future::isDone)) {
                assertThat(reader.run(TOTAL)).containsExactly("2000");
                assertThat(reader.run(TOTAL.replace("savings", "saved"))).containsExactly("2000");
            }
            for (Future<Void> writer : running) {
                writer.get();
            }
        }
        reader.run("FLUSH");
        assertThat(reader.run("SELECT balance FROM saved WHERE id = 1"))
                .containsExactly(Integer.toString(1000 + transfers * writers.size()));
        assertThat(reader.run("SELECT DISTINCT total FROM history")).containsExactly("2000");
        reader.run("DROP TABLE checking, savings CASCADE");
    }

    private static Void transfer(SqlConnection writer, int transfers) throws SQLException {
        for (int done = 0; done < transfers; ) {
            try {
                writer.run("BEGIN");
                writer.run("UPDATE checking SET balance = balance - 1 WHERE id = 1");
                writer.run("UPDATE savings SET balance = balance + 1 WHERE id = 1");
                writer.run("COMMIT");
                done++;
            } catch (SQLException e) {
                assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo("40001");
                writer.run("ROLLBACK");
            }
        }
        return null;
    }
}
