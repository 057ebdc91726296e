package io.millrace.cdc.binlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BinlogSourceIT {

    private static final String GRANT_PRIVILEGES =
            "GRANT SELECT, RELOAD, SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO ";

    @TempDir
    private static Path directory;

    private static MariaDb server;

    @BeforeAll
    static void startServer() throws Exception {
        server = MariaDb.start(directory);
        server.run("CREATE DATABASE shop", "CREATE USER reader@'%'", GRANT_PRIVILEGES + "reader@'%'");
    }

    @AfterAll
    static void stopServer() throws InterruptedException {
        if (server != null) {
            server.close();
        }
    }

    private static Map<String, String> settings(String user, String table) {
        return new HashMap<>(Map.of(
                "name",
                table,
                "topic.prefix",
                table,
                BinlogConfig.URL,
                server.url(user, "shop"),
                BinlogConfig.TABLES,
                table,
                "schema.history.internal",
                "io.debezium.storage.file.history.FileSchemaHistory",
                "schema.history.internal.file.filename",
                directory.resolve("history of " + table).toString()));
    }

    @Test
    void rowsAndChangesOfMariaDbArriveOnceAcrossARestart() throws Exception {
        server.run(
                "CREATE TABLE shop.orders (id int PRIMARY KEY, price decimal(9,2), note text)",
                "INSERT INTO shop.orders VALUES (1, 9.50, 'before')",
                "CREATE USER cap@'%'",
                "GRANT SELECT ON *.* TO cap@'%'");
        Map<String, String> settings = settings("cap", "orders");
        assertThat(problems(settings)).contains("cap@% lacks REPLICATION SLAVE", "GRANT SELECT, RELOAD");
        server.run(GRANT_PRIVILEGES + "cap@'%'");
        assertThat(problems(settings)).isEmpty();

        BinlogCapture capture = new BinlogCapture(settings).start();
        SourceRecord row = capture.take(1).getFirst();
        assertThat(row.topic()).isEqualTo("orders.shop.orders");
        assertThat(((Struct) row.value()).getStruct("after").getString("note")).isEqualTo("before");
        assertThat(row.headers().lastWithName("millrace.types").value()).isEqualTo("price=Decimal%3A2");
        server.run("UPDATE shop.orders SET note = 'changed'");
        assertThat(((Struct) capture.take(1).getFirst().value()).getString("op"))
                .isEqualTo("u");
        capture.stop();

        server.run("DELETE FROM shop.orders");
        capture.start();
        assertThat(((Struct) capture.take(2).getFirst().value()).getString("op"))
                .isEqualTo("d");
        capture.stop();
    }

    @Test
    void noChangeIsSkippedAfterDdlHeartbeatsAndARestart() throws Exception {
        server.run("CREATE TABLE shop.idle (id int PRIMARY KEY, note text)", "INSERT INTO shop.idle VALUES (1, 'a')");
        Map<String, String> settings = settings("reader", "idle");
        settings.putAll(Map.of("heartbeat.interval.ms", "1", "connect.keep.alive.interval.ms", "500"));
        BinlogCapture capture = new BinlogCapture(settings).start();
        capture.take(1);
        server.run("UPDATE shop.idle SET note = 'b'");
        capture.take(1);
        int before = capture.commits();
        server.run("ALTER TABLE shop.idle ADD more int");
        capture.runUntil(() -> capture.commits() > before + 20);
        capture.stop();

        for (int id = 2; id <= 50; id++) {
            server.run("INSERT INTO shop.idle VALUES (" + id + ", 'b', 0)");
        }
        capture.start().runUntil(() -> capture.copy().containsKey(50));
        capture.stop();
        assertThat(capture.copy()).hasSize(50);
    }

    /** The table is also altered between the two snapshots, and the connection is lost during the second. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "include.schema.changes=true,snapshot.include.collection.list=shop.halved.*",
                "snapshot.mode=always"
            })
    void deletesDuringAnInterruptedInitialSnapshotAreCaptured(String options) throws Exception {
        String table = "halved" + Math.abs(options.hashCode());
        BinlogCapture capture = interrupted(table, options);
        server.run(
                "DELETE FROM shop." + table + " WHERE id = 1",
                "ALTER TABLE shop." + table + " ADD COLUMN more int FIRST",
                "UPDATE shop." + table + " SET note = 'new', more = 7 WHERE id = 2");
        capture.start().take(5);
        assertThat(capture.warnings()).anyMatch(warning -> warning.contains("some rows are in their topic twice"));
        server.run("DELETE FROM shop." + table + " WHERE id = 3", "KILL USER reader");
        capture.runUntil(() -> capture.copy().size() == 18
                && !capture.copy().containsKey(1)
                && !capture.copy().containsKey(3)
                && capture.copy().get(2).equals("new"));
        capture.stop();
        server.run("DELETE FROM shop." + table + " WHERE id = 4");
        capture.start()
                .runUntil(() -> capture.copy().size() == 17 && !capture.copy().containsKey(4));
        capture.stop();
    }

    @Test
    void theInitialSnapshotStartsOverWhenTheBinlogWasPurged() throws Exception {
        BinlogCapture capture = interrupted("purged", "");
        server.run("KILL USER reader");
        server.purgeBinlog();
        server.run("UPDATE shop.purged SET note = 'new'");
        capture.start()
                .runUntil(() -> capture.copy().size() == 20 && !capture.copy().containsValue("old"));
        assertThat(capture.warnings()).anyMatch(warning -> warning.contains("deleted meanwhile remain"));
        capture.stop();
    }

    /** Returns a connector that was stopped after two of twenty snapshot rows. */
    private static BinlogCapture interrupted(String table, String options) throws Exception {
        server.run(
                "CREATE TABLE shop." + table + " (id int PRIMARY KEY, note text)",
                "INSERT INTO shop." + table + " SELECT seq, 'old' FROM shop.seq_1_to_20");
        Map<String, String> settings = settings("reader", table);
        settings.putAll(Map.of("max.batch.size", "1", "max.queue.size", "2"));
        Stream.of(options.split(","))
                .filter(option -> !option.isEmpty())
                .map(option -> option.split("="))
                .forEach(option -> settings.put(option[0], option[1]));
        BinlogCapture capture = new BinlogCapture(settings).start();
        capture.take(2);
        capture.stop();
        return capture;
    }

    /** Debezium's signal thread would emit rows of one table as rows of the other. The last request has no writers. */
    @Test
    void incrementalSnapshotsUnderConcurrentWritesKeepTablesApart() throws Exception {
        server.run(
                "CREATE TABLE shop.beside (id int AUTO_INCREMENT PRIMARY KEY)",
                "CREATE TABLE shop.evens (id int PRIMARY KEY, note text)",
                "CREATE TABLE shop.odds LIKE shop.evens",
                "INSERT INTO shop.evens SELECT 2 * seq, '' FROM shop.seq_1_to_100",
                "INSERT INTO shop.odds SELECT 2 * seq + 1, '' FROM shop.seq_1_to_100");
        Map<String, String> settings = settings("reader", "mixed");
        // The server sends a heartbeat only every few minutes, unless the connector asks for more.
        settings.putAll(Map.of(
                BinlogConfig.TABLES,
                "evens,odds",
                "incremental.snapshot.chunk.size",
                "10",
                "connect.keep.alive.interval.ms",
                "600000"));
        BinlogCapture capture = new BinlogCapture(settings).start();
        capture.take(200);
        AtomicBoolean writes = new AtomicBoolean(true);
        Thread writer = Thread.startVirtualThread(() -> {
            while (writes.get()) {
                assertThatCode(() -> server.run("INSERT INTO shop.beside VALUES ()"))
                        .doesNotThrowAnyException();
            }
        });
        try {
            for (int i = 0; i < 4; i++) {
                assertIncrementalSnapshots(capture, settings);
            }
        } finally {
            writes.set(false);
            writer.join();
        }
        assertIncrementalSnapshots(capture, settings);
        capture.stop();
    }

    private static void assertIncrementalSnapshots(BinlogCapture capture, Map<String, String> settings)
            throws Exception {
        for (String table : List.of("shop.evens", "shop.odds")) {
            new BinlogSourceConnector()
                    .connectorSignal(settings, Map.of("data", Map.of("data-collections", List.of(table))));
        }
        assertThat(capture.take(200))
                .allMatch(record -> ((Struct) record.key()).getInt32("id") % 2
                        == 0
                        == record.topic().endsWith("evens"))
                .extracting(SourceRecord::key)
                .doesNotHaveDuplicates();
    }

    private static String problems(Map<String, String> settings) {
        StringBuilder messages = new StringBuilder();
        new BinlogSourceConnector()
                .validate(settings)
                .configValues()
                .forEach(value -> value.errorMessages().forEach(messages::append));
        return messages.toString();
    }
}
