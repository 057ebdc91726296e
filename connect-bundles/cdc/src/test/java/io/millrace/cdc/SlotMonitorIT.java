package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Suite;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The connector's description of its effects on the server, and the slot monitor with and without a running task. */
@ExtendWith(Server.class)
@Tag(Suite.FAULTS)
class SlotMonitorIT {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    @Test
    void validationDescribesTheEffectsOnTheServerWithoutCausingThem() throws Exception {
        Server.run("CREATE TABLE told (id int PRIMARY KEY)", "INSERT INTO told VALUES (1)");
        Capture capture = Capture.of("told", "public.told");
        assertThat(capture.told())
                .contains(
                        "CREATE PUBLICATION millrace_told_",
                        "FOR TABLE ONLY public.told",
                        "replication slot millrace_told_",
                        "REPLICA IDENTITY",
                        "on.delete=drop");
        assertThat(slots("told")).isEmpty();
    }

    @Test
    void aSlotOverItsLimitIsDroppedAndANewSnapshotFollowsIfConfigured() throws Exception {
        Server.run(
                "CREATE TABLE full_disk (id int PRIMARY KEY)",
                "INSERT INTO full_disk VALUES (1)",
                "CREATE TABLE much (text text)");
        try (Capture capture = new Capture(
                        "full_disk",
                        Map.of(
                                CaptureConfig.TABLES,
                                "public.full_disk",
                                CaptureConfig.DROP_BYTES,
                                "1000000",
                                CaptureConfig.ON_LOST,
                                "snapshot"))
                .start()) {
            capture.take("full_disk.public.full_disk", 1);
            capture.stop();
            Server.run(
                    "INSERT INTO much SELECT repeat('x', 1000) FROM generate_series(1, 3000)",
                    "INSERT INTO full_disk VALUES (2)");
            try (SlotMonitor _ = SlotMonitor.start(capture.debezium(), CHECK_INTERVAL)) {
                Server.await("the slot to be dropped", () -> slots("full_disk").isEmpty());
            }
            assertThat(capture.start().take("full_disk.public.full_disk", 2)).hasSize(2);
            assertThat(capture.warnings())
                    .singleElement()
                    .asString()
                    .contains("deleted meanwhile remain", "no longer exists");
        }
    }

    @Test
    void aTableCreatedWhileTheConnectorRunsGetsASnapshot() throws Exception {
        Server.run("CREATE TABLE come_first (id int PRIMARY KEY)", "INSERT INTO come_first VALUES (1)");
        try (Capture capture = Capture.of("come", "public.come_.*").start()) {
            capture.take("come.public.come_first", 1);
            Server.run("CREATE TABLE come_later (id int PRIMARY KEY)", "INSERT INTO come_later VALUES (1), (2)");
            try (SlotMonitor _ = SlotMonitor.start(capture.debezium(), CHECK_INTERVAL)) {
                assertThat(capture.take("come.public.come_later", 2)).hasSize(2);
            }
            Server.run("INSERT INTO come_later VALUES (3)", "INSERT INTO come_first VALUES (2)");
            assertThat(capture.take("come.public.come_later", 1)).hasSize(1);
            assertThat(capture.take("come.public.come_first", 1)).hasSize(1);
        }
    }

    @Test
    void rowsChangedByAlterTableAreResent() throws Exception {
        Server.run("CREATE TABLE altered (id int PRIMARY KEY, name text)", "INSERT INTO altered VALUES (1, 'a')");
        try (Capture capture = Capture.of("altered", "public.altered").start();
                SlotMonitor _ = SlotMonitor.start(capture.debezium(), CHECK_INTERVAL)) {
            capture.take("altered.public.altered", 1);
            String noted = "SELECT 1 FROM pg_publication WHERE obj_description(oid, 'pg_publication') LIKE '%altered%";
            Server.await("the columns to be known", () -> Server.has(noted + "columns of public.altered%'"));
            Server.run("DO $$ BEGIN ALTER TABLE altered RENAME name TO title; ALTER TABLE altered ADD COLUMN empty int,"
                    + " ADD COLUMN price int DEFAULT 5; END $$");
            SourceRecord row = capture.take("altered.public.altered", 1).getFirst();
            assertThat(row.value().toString()).contains("title=a", "price=5", "op=r");
            capture.runUntil(() -> !Server.has(noted + "come again%'"));
        }
    }

    @Test
    void aSignalStartsAnIncrementalSnapshotWhileStreaming() throws Exception {
        Server.run("CREATE TABLE asked (id int PRIMARY KEY)", "INSERT INTO asked SELECT generate_series(1, 20)");
        try (Capture capture = Capture.of("asked", "public.asked").start()) {
            capture.take("asked.public.asked", 20);
            // Signals are accepted only once streaming has started.
            Server.run("INSERT INTO asked VALUES (21)");
            capture.take("asked.public.asked", 1);
            capture.signal(Map.of("data", Map.of("data-collections", List.of("asked"))));
            List<SourceRecord> again = capture.take("asked.public.asked", 21);
            assertThat(again)
                    .hasSize(21)
                    .allSatisfy(record -> assertThat(record.value().toString()).contains("op=r"));
        }
    }

    @Test
    void changesBeforeAnAlterTableKeepTheirColumnsDuringAnIncrementalSnapshot() throws Exception {
        Server.run("CREATE TABLE lagging (id int PRIMARY KEY, gone text, kept text)");
        // Keeps the task's read-ahead far smaller than the data that is written.
        Map<String, String> settings =
                Map.of(CaptureConfig.TABLES, "public.lagging", "max.batch.size", "10", "max.queue.size", "20");
        try (Capture capture = new Capture("lagging", settings).start()) {
            Server.run("INSERT INTO lagging VALUES (0, 'gone', 'kept')");
            capture.take("lagging.public.lagging", 1);
            Server.run(
                    "INSERT INTO lagging SELECT id, 'gone', 'kept' FROM generate_series(1, 200) id",
                    "ALTER TABLE lagging DROP COLUMN gone, ADD COLUMN more int DEFAULT 7");
            capture.signal(Map.of("data", Map.of("data-collections", List.of("lagging"))));
            List<SourceRecord> records = capture.take("lagging.public.lagging", 401);
            assertThat(records.subList(0, 200))
                    .allSatisfy(
                            record -> assertThat(record.value().toString()).contains("gone=gone,kept=kept", "op=c"));
            assertThat(records.subList(200, 401))
                    .allSatisfy(record -> assertThat(record.value().toString()).contains("kept=kept,more=7", "op=r"));
        }
    }

    @Test
    void aRecreatedConnectorResumesFromAKeptSlot() throws Exception {
        Server.run("CREATE TABLE kept (id int PRIMARY KEY)", "INSERT INTO kept VALUES (1)");
        Capture capture = new Capture(
                        "kept", Map.of(CaptureConfig.TABLES, "public.kept", CaptureConfig.ON_DELETE, "keep"))
                .start();
        capture.take("kept.public.kept", 1);
        capture.stop().delete();
        assertThat(slots("kept")).hasSize(1);
        Server.run("INSERT INTO kept VALUES (2)");
        try (Capture again = capture.with(Map.of(CaptureConfig.ON_DELETE, "")).start()) {
            assertThat(again.take("kept.public.kept", 1))
                    .singleElement()
                    .satisfies(record -> assertThat(record.value().toString()).contains("after=Struct{id=2}"));
        }
        assertThat(slots("kept")).isEmpty();
    }

    private static List<String> slots(String connector) {
        try {
            return Server.column(
                    "SELECT slot_name FROM pg_replication_slots WHERE slot_name LIKE 'millrace_" + connector + "%'");
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
