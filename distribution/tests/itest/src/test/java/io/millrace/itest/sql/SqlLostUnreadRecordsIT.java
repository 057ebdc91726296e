package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.OperatorActions;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Topics lose records that their paused readers have not read, so no reader can notice the loss. */
@Timeout(900)
class SqlLostUnreadRecordsIT {

    private static final String TOTAL =
            "SELECT (SELECT sum(amount) FROM shop.orders), (SELECT count(*) FROM shop.visits)";
    private static final List<String> PARTITIONS =
            List.of("shop.public.orders-0", "shop.public.visits-0", "fees-0", "names-0");
    private static final List<String> READERS =
            List.of("MATERIALIZED VIEW total", "MATERIALIZED VIEW charged", "SINK report");

    @TempDir
    private Path directory;

    private final int port = Millrace.freePort();
    private final String listen = "sql.listen=127.0.0.1:" + port;

    @Test
    @Tag(Suite.E2E)
    void aSourceTakesANewSnapshotAndAViewFails() throws Exception {
        Path data = directory.resolve("data");
        Path logs = data.resolve("broker/logs");
        try (SqlShop shop = new SqlShop(directory)) {
            try (Millrace node = Millrace.start(data, "--set", listen);
                    SqlConnection sql = SqlConnection.to(node, port)) {
                createPausedReaders(shop, sql);
                assertThat(node.terminate(SqlConnection.LIMIT)).isZero();
            }
            copyPartitions(logs, directory);
            try (Millrace node = Millrace.start(data, "--set", listen);
                    SqlConnection sql = SqlConnection.to(node, port)) {
                writeRecordsToLose(shop, sql);
                assertThat(node.terminate(SqlConnection.LIMIT)).isZero();
            }
            copyPartitions(directory, logs);
            try (Millrace node = Millrace.start(data, "--set", listen);
                    SqlConnection sql = SqlConnection.to(node, port)) {
                assertExactOrFailed(shop, node, sql);
            }
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void theSameHoldsForANodeThatKeepsRunningWhileApacheKafkaRestarts() throws Exception {
        try (SqlShop shop = new SqlShop(directory);
                KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            kafka.start();
            try (Millrace node =
                            Millrace.start(directory.resolve("node"), "--kafka", kafka.bootstrap(), "--set", listen);
                    SqlConnection sql = SqlConnection.to(node, port)) {
                createPausedReaders(shop, sql);
                kafka.stop();
                copyPartitions(kafka.data(), directory);
                kafka.start();
                writeRecordsToLose(shop, sql);
                kafka.stop();
                copyPartitions(directory, kafka.data());
                kafka.start();
                assertExactOrFailed(shop, node, sql);
            }
        }
    }

    @Test
    @Tag(Suite.E2E)
    void aLostTransactionMarkerIsRepairedOrReported() throws Exception {
        Path data = directory.resolve("data");
        Path logs = data.resolve("broker/logs");
        try (SqlShop shop = new SqlShop(directory)) {
            try (Millrace node = Millrace.start(data, "--set", listen);
                    SqlConnection sql = SqlConnection.to(node, port)) {
                createPausedReaders(shop, sql);
                writeRecordsToLose(shop, sql);
                shop.source.run("INSERT INTO visits VALUES (5), (5)");
                sql.run("FLUSH");
                assertThat(node.terminate(SqlConnection.LIMIT)).isZero();
            }
            cutAtMarker(logs.resolve("shop.public.visits-0"), 2);
            cutAtMarker(logs.resolve("shop.public.orders-0"), 1);
            cutAtMarker(logs.resolve("fees-0"), 1);
            try (Millrace node = Millrace.start(data, "--set", listen);
                    SqlConnection sql = SqlConnection.to(node, port)) {
                PipelineObjects objects = PipelineObjects.of(node);
                objects.awaitCause("table fees", "of partition fees-0 does not end");
                String refresh = "ALTER SOURCE shop REFRESH TABLE orders";
                assertThat(objects.awaitCause("source shop", "of partition shop.public.orders-0 does not end")
                                .at("/problem/fix")
                                .asText())
                        .endsWith(refresh);
                sql.run(refresh);
                sql.run("ALTER MATERIALIZED VIEW total RESUME");
                sql.await("TABLE total", shop.source.run(TOTAL));
                objects.awaitFresh("source shop");
            }
        }
    }

    /** Truncates the partition before its nth marker from the end, so that it ends in an open transaction. */
    private static void cutAtMarker(Path partition, int nth) throws Exception {
        Path segment = partition.resolve("00000000000000000000.log");
        List<Long> markers = new ArrayList<>();
        long position = 0;
        for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)))
                .batches()) {
            if (batch.isControlBatch()) {
                markers.add(position);
            }
            position += batch.sizeInBytes();
        }
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.truncate(markers.get(markers.size() - nth));
        }
    }

    private static void createPausedReaders(SqlShop shop, SqlConnection sql) throws Exception {
        shop.source.run("""
            CREATE TABLE visits (page int);
            ALTER TABLE visits REPLICA IDENTITY FULL;
            CREATE VIEW shop.visits AS TABLE visits;
            INSERT INTO visits VALUES (1), (1)\
            """);
        sql.run("CREATE SOURCE shop FROM '" + shop.url("shop") + "'");
        sql.run("CREATE TABLE fees (cents int PRIMARY KEY)");
        sql.run("INSERT INTO fees VALUES (1)");
        sql.run("CREATE MATERIALIZED VIEW total (amount, visits) AS " + TOTAL);
        sql.run("CREATE MATERIALIZED VIEW charged AS SELECT sum(cents) FROM fees");
        sql.run("CREATE MATERIALIZED VIEW names AS SELECT id, region FROM shop.customers");
        sql.run("CREATE SINK report FROM shop.orders INTO '" + shop.url("reports") + "' TABLE orders");
        sql.run("FLUSH");
        for (String reader : READERS) {
            sql.run("ALTER " + reader + " PAUSE");
        }
    }

    /** More records are lost than a new snapshot has, so it alone would not reach their offsets. */
    private static void writeRecordsToLose(SqlShop shop, SqlConnection sql) throws Exception {
        shop.source.run("UPDATE orders SET amount = amount + 1");
        shop.source.run("UPDATE orders SET amount = amount * 2");
        shop.source.run("DELETE FROM orders WHERE id > 190");
        shop.source.run("INSERT INTO visits VALUES (2); UPDATE visits SET page = 3; UPDATE visits SET page = 4");
        shop.source.run("INSERT INTO customers SELECT i, 'west' FROM generate_series(3, 9) i");
        sql.run("INSERT INTO fees SELECT i FROM generate_series(100, 120) i");
        sql.run("FLUSH");
    }

    private static void assertExactOrFailed(SqlShop shop, Millrace node, SqlConnection sql) throws Exception {
        assertThat(PipelineObjects.of(node)
                        .awaitCause("view names", "topic names has lost records")
                        .at("/problem/fix")
                        .asText())
                .startsWith("run DROP MATERIALIZED VIEW names CASCADE");
        assertThatThrownBy(() -> sql.run("TABLE names")).hasMessageContaining("the topic");
        for (String reader : READERS) {
            sql.run("ALTER " + reader + " RESUME");
        }
        shop.reports.await("SELECT id, amount FROM orders", shop.source.run("SELECT id, amount FROM orders"));
        sql.await("TABLE total", shop.source.run(TOTAL));
        sql.run("INSERT INTO fees VALUES (20)");
        sql.await("TABLE charged", List.of("21"));
        // More records than were lost must not hide the loss.
        shop.source.run("INSERT INTO customers SELECT i, 'east' FROM generate_series(10, 99) i");
        PipelineObjects.of(node)
                .await("view names", view -> view.path("state").asText().equals("FAILED"));
    }

    private static void copyPartitions(Path from, Path to) throws Exception {
        for (String partition : PARTITIONS) {
            OperatorActions.copy(from.resolve(partition), to.resolve(partition));
        }
    }
}
