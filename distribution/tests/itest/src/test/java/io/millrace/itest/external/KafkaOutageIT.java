package io.millrace.itest.external;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.itest.support.DiaryConnectors;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Apache Kafka is down for longer than the node's session, and returns with the group as it was. */
@Timeout(900)
@Tag(Suite.E2E)
class KafkaOutageIT {

    private static final String FINDING = "the Kafka cluster does not respond";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void connectorsAndViewsResumeAfterAnOutageThatOutlastsTheSession() throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            kafka.start();
            Path data = directory.resolve("node");
            int port = Millrace.freePort();
            String[] options = {"--kafka", kafka.bootstrap(), "--set", "sql.listen=127.0.0.1:" + port};
            try (Millrace node = Millrace.start(data, options);
                    SqlConnection sql = SqlConnection.to(node, port)) {
                DiaryConnectors connectors = new DiaryConnectors(directory);
                connectors.install(data, "diary");
                connectors.source(node, "ticks", "\"pause.ms\": \"1000\",");
                connectors.awaitStates(node, "ticks", "RUNNING", "RUNNING");
                sql.run("CREATE TABLE payments (id int PRIMARY KEY, cents int)");
                sql.run("CREATE MATERIALIZED VIEW paid AS SELECT sum(cents) FROM payments");
                sql.run("INSERT INTO payments VALUES (1, 100)");
                sql.await("TABLE paid", List.of("100"));

                kafka.stop();
                node.await(
                        "the session to expire",
                        SqlConnection.LIMIT,
                        () -> status(node).contains(FINDING));
                long starts = connectors.starts("ticks", "task 0");
                kafka.start();

                node.await(
                        "the task to start again",
                        SqlConnection.LIMIT,
                        () -> connectors.starts("ticks", "task 0") > starts);
                sql.run("INSERT INTO payments VALUES (2, 50)");
                sql.await("TABLE paid", List.of("150"));
                assertThat(status(node)).doesNotContain(FINDING);
            }
        }
    }

    private static String status(Millrace node) {
        return assertDoesNotThrow(() -> Millrace.command(SqlConnection.LIMIT, "status", "--url", node.url()))
                .output();
    }
}
