package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Capture of a real PostgreSQL; the test plays the Connect runtime. */
@ExtendWith(Server.class)
class CdcSourceIT {

    @Test
    void rowsAndTheirChangesArriveOnceAcrossRestarts() throws Exception {
        Server.run("CREATE TABLE orders (id bigint PRIMARY KEY, amount bigint)", "ALTER TABLE orders REPLICA IDENTITY FULL",
                "INSERT INTO orders VALUES (1, 10), (2, 20)");
        try (Capture shop = Capture.of("shop", "public.orders").start()) {
            List<String> seen = new ArrayList<>(changes(shop, 2));
            Server.run("UPDATE orders SET amount = 11 WHERE id = 1", "DELETE FROM orders WHERE id = 2");
            seen.addAll(changes(shop, 3));
            shop.stop();
            Server.run("INSERT INTO orders VALUES (3, 30)");
            shop.start();
            Server.run("INSERT INTO orders VALUES (4, 40)");
            seen.addAll(changes(shop, 2));
            assertThat(seen).containsExactly("r null->1:10", "r null->2:20", "u 1:10->1:11", "d 2:20->null", "tombstone 2", "c null->3:30", "c null->4:40");
        }
    }

    /** Debezium starts again by itself then, and with it what makes its forms ours. */
    @Test
    void valuesKeepTheirFormsAfterALostConnection() throws Exception {
        Server.run("CREATE TABLE spans (id int PRIMARY KEY, span int4multirange, large numeric[])", "INSERT INTO spans SELECT 1, '{[1,5)}', array_agg(random()) FROM generate_series(1, 5000)");
        try (Capture cut = Capture.of("cut", "public.spans").start()) {
            cut.take("cut.public.spans", 1);
            String reader = "SELECT active_pid FROM pg_replication_slots WHERE active AND slot_name LIKE 'millrace_cut%'";
            Server.await("the changes to be read", () -> Server.has(reader));
            Server.run("SELECT pg_terminate_backend(active_pid) FROM (" + reader + ") r", "UPDATE spans SET span = '{[1,7)}'");
            SourceRecord change = cut.take("cut.public.spans", 1).getFirst();
            assertThat(((Struct) change.value()).getStruct("after").get("span")).isEqualTo("{[1,7)}");
            assertThat(change.headers().lastWithName("millrace.values").value()).isEqualTo("large=__debezium_unavailable_value");

            Server.run("UPDATE spans SET id = 2");
            Struct moved = ((Struct) cut.take("cut.public.spans", 3).getLast().value()).getStruct("after");
            assertThat(moved.getInt32("id")).isEqualTo(2);
            assertThat(moved.getArray("large")).hasSize(5000);
        }
    }

    /** Debezium's own thread for signals would send some rows of one table as those of the other. */
    @Test
    void rowsThatAreAskedForWhileOthersComeAreThoseOfTheirTables() throws Exception {
        Server.run("CREATE TABLE evens (id int PRIMARY KEY)", "CREATE TABLE odds (id int PRIMARY KEY)", "INSERT INTO evens SELECT 2 * n FROM generate_series(1, 100) n",
                "INSERT INTO odds SELECT 2 * n + 1 FROM generate_series(1, 100) n");
        try (Capture mixed = Capture.of("mixed", "public.evens,public.odds").start()) {
            List<SourceRecord> evens = new ArrayList<>(mixed.take("mixed.public.evens", 100));
            List<SourceRecord> odds = new ArrayList<>(mixed.take("mixed.public.odds", 100));
            Server.await("the changes to be read", () -> Server.has("SELECT 1 FROM pg_replication_slots WHERE active AND slot_name LIKE 'millrace_mixed%'"));
            for (int i = 1; i <= 6; i++) {
                mixed.signal(Map.of("data", Map.of("data-collections", List.of("public.evens"))));
                Server.run("INSERT INTO evens VALUES (" + -2 * i + ")", "INSERT INTO odds VALUES (" + (-2 * i - 1) + ")");
                mixed.signal(Map.of("data", Map.of("data-collections", List.of("public.odds"))));
                evens.addAll(mixed.take("mixed.public.evens", 100 + i));
                odds.addAll(mixed.take("mixed.public.odds", 100 + i));
            }
            Server.run("ALTER TABLE evens ADD COLUMN more int DEFAULT 7");
            mixed.signal(Map.of("data", Map.of("data-collections", List.of("public.evens"))));
            mixed.runUntil(() -> mixed.rest().stream().filter(record -> String.valueOf(record.value()).contains("more=7")).count() == 106);
            assertThat(evens).allMatch(record -> ((Struct) record.key()).getInt32("id") % 2 == 0);
            assertThat(odds).allMatch(record -> ((Struct) record.key()).getInt32("id") % 2 != 0);
        }
    }

    @Test
    void whatCannotBeCapturedIsNamedWithTheMend() {
        assertThat(Capture.of("absent", "public.absent").problems()).contains("table public.absent does not exist");
        assertThat(new Capture("away", Map.of(CaptureConfig.URL, "postgresql://postgres@127.0.0.1:1/postgres")).problems())
                .startsWith("database.url: cannot connect to 127.0.0.1:1/postgres as postgres: ").doesNotContain("database.hostname");
        assertThat(new Capture("away", Map.of(CaptureConfig.URL, "", "database.hostname", "127.0.0.1", "database.port", "1", "database.dbname", "shop", "database.user", "ann")).problems())
                .startsWith("database.hostname: cannot connect to 127.0.0.1:1/shop as ann: ").doesNotContain("database.url");
        assertThat(new Capture("mysql", Map.of(CaptureConfig.URL, "mysql://host")).problems()).contains("postgresql://user:password@host:port/database");
    }

    private static List<String> changes(Capture shop, int count) throws InterruptedException {
        return shop.take("shop.public.orders", count).stream().map(CdcSourceIT::change).toList();
    }

    private static String change(SourceRecord record) {
        if (record.value() == null) {
            return "tombstone " + ((Struct) record.key()).getInt64("id");
        }
        Struct value = (Struct) record.value();
        return value.getString("op") + " " + row(value.getStruct("before")) + "->" + row(value.getStruct("after"));
    }

    private static String row(Struct row) {
        return row == null ? "null" : row.getInt64("id") + ":" + row.getInt64("amount");
    }
}
