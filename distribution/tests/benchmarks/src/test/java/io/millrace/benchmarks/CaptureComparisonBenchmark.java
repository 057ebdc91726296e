package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.ConnectWorker;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.postgres.EmbeddedPostgres;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Captures the same rows alternately with Millrace and with Debezium on a stock Kafka Connect worker and a stock Kafka
 * broker. Both use their defaults: Millrace delivers exactly once, the worker at least once. Prints the medians that
 * {@link RowMeter} measures, with the CPU time of all processes except the database.
 * {@code -Dmillrace.database.lanes=snapshot,changes,delay} selects the measurements; changes and delay run after a
 * snapshot.
 */
class CaptureComparisonBenchmark {

    private static final String JSON = "key.converter.schemas.enable=%1$s\nvalue.converter.schemas.enable=%1$s"
            .formatted(DatabaseThroughputBenchmark.SCHEMAS);
    private static final int SINGLE_CHANGES = 200;
    /** Debezium's poll interval, so that changes arrive at any point between two polls. */
    private static final Duration MAX_PAUSE = Duration.ofMillis(500);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private interface Call {
        void send(String method, String path, String body) throws Exception;
    }

    /** @param config the CDC connector's configuration, with a placeholder for the topic prefix */
    private record Side(RowMeter meter, Call connect, String config) {

        void capture(Statement database, String prefix) throws Exception {
            RowMeter.fill(database);
            connect.send("PUT", "/connectors/" + prefix + "/config", config.formatted(prefix));
            meter.capture(database, prefix + ".public.rows", SINGLE_CHANGES, MAX_PAUSE);
            connect.send("DELETE", "/connectors/" + prefix, "");
            meter.await(
                    "the connector to stop",
                    () -> RowMeter.number(database, "SELECT count(*) FROM pg_replication_slots WHERE active") == 0);
            // Debezium leaves its slot and publication behind, and the server would retain WAL for the slot.
            database.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name ="
                    + " 'debezium'");
            database.execute("DROP PUBLICATION IF EXISTS dbz_publication");
            meter.await(
                    "all slots to be dropped",
                    () -> RowMeter.number(database, "SELECT count(*) FROM pg_replication_slots") == 0);
        }
    }

    @Test
    void run() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                Connection connection = DriverManager.getConnection(postgres.url(), "postgres", "");
                Statement database = connection.createStatement();
                Millrace millrace = Millrace.start(directory.resolve("data"), DatabaseThroughputBenchmark.JSON);
                KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            millrace.awaitPlugin("cdc");
            kafka.startAsUsual();
            try (ConnectWorker worker = ConnectWorker.startAsUsual(
                            directory.resolve("worker"),
                            kafka.bootstrap(),
                            Path.of("target", "plugins", "debezium-connector-postgres-plugin.tar.gz"),
                            JSON);
                    RowMeter own = new RowMeter(
                            "Millrace",
                            millrace.bootstrap(),
                            millrace::output,
                            ProcessHandle.of(millrace.pid()).orElseThrow());
                    RowMeter peer = new RowMeter(
                            "Debezium on a worker",
                            kafka.bootstrap(),
                            worker::output,
                            kafka.handle(),
                            worker.handle())) {
                Side ours = new Side(own, millrace::send, """
                    {"connector.class": "io.millrace.cdc.CdcSourceConnector", "database.url": "postgresql://postgres@127.0.0.1:%d/postgres",
                     "tables": "public.rows", "topic.prefix": "%%s"}\
                    """.formatted(postgres.port()));
                Side theirs = new Side(
                        peer, (method, path, body) -> assertSuccess(worker.send(method, path, body)), """
                            {"connector.class": "io.debezium.connector.postgresql.PostgresConnector", "database.hostname": "127.0.0.1", "database.port": "%d",
                             "database.user": "postgres", "database.password": "none", "database.dbname": "postgres", "plugin.name": "pgoutput",
                             "table.include.list": "public.rows", "topic.prefix": "%%s"}\
                            """.formatted(
                                        postgres.port()));
                for (int round = 0; round < RowMeter.ROUNDS; round++) {
                    for (Side side : round % 2 == 0 ? List.of(ours, theirs) : List.of(theirs, ours)) {
                        side.capture(database, "round" + round);
                    }
                }
                compare(own.medians(), peer.medians());
            }
        }
    }

    private static void assertSuccess(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 299);
    }

    private static void compare(Map<String, Double> own, Map<String, Double> peer) {
        assertThat(own.keySet()).isEqualTo(peer.keySet());
        System.out.printf(
                "%n%-50s %12s %12s %8s%n",
                "medians of " + RowMeter.ROUNDS + " rounds, " + RowMeter.ROWS + " rows",
                "Millrace",
                "Debezium",
                "ratio");
        own.forEach((measurement, value) -> System.out.printf(
                "%-50s %,12.1f %,12.1f %8.2f%n",
                measurement, value, peer.get(measurement), value / peer.get(measurement)));
    }
}
