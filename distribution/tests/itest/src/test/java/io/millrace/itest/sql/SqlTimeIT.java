package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Views that depend on the clock, on the time of processing, or on a time zone. */
@Tag(Suite.E2E)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SqlTimeIT {

    private final int port = Millrace.freePort();
    private Path data;
    private SqlShop shop;
    private Millrace node;
    private SqlConnection sql;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        data = directory.resolve("data");
        shop = new SqlShop(directory);
        startNode();
        sql.run("CREATE SOURCE shop FROM '" + shop.url("shop") + "'");
    }

    private void startNode() throws SQLException {
        node = Millrace.start(data, "--set", "sql.listen=127.0.0.1:" + port);
        sql = SqlConnection.to(node, port);
    }

    @AfterAll
    void stop() throws SQLException {
        try (SqlShop _ = shop;
                Millrace _ = node) {
            sql.close();
        }
    }

    @Test
    void rowsEnterAndLeaveWithoutInputAndAcrossAKill() throws Exception {
        String recent = "SELECT customer, count(*) FROM shop.orders WHERE id > 1000"
                + " AND created BETWEEN now() - interval '1 hour' AND now() GROUP BY 1";
        sql.run("CREATE MATERIALIZED VIEW recent WITH (partitions = 2) AS " + recent);
        sql.run("CREATE SINK report FROM recent INTO '" + shop.url("reports") + "' TABLE recent");
        shop.source.run("INSERT INTO orders VALUES (1001, 1, 1, now()), (1002, 2, 1, now() - interval '2 hours')");
        sql.run("FLUSH");
        assertThat(sql.run("TABLE recent")).containsExactly("1|1");

        shop.source.run("INSERT INTO orders VALUES (1003, 3, 1, now() + interval '3 s'),"
                + " (1004, 4, 1, now() - interval '59 min 57 s')");
        sql.run("FLUSH");
        node.kill();
        sql.close();
        startNode();
        shop.reports.await("SELECT customer, count FROM recent", List.of("1|1", "3|1"));
        assertThat(sql.run("TABLE recent")).isEqualTo(shop.source.run(recent));
        sql.run("DROP MATERIALIZED VIEW recent CASCADE");
    }

    @Test
    void aTimeFromAWrongClockIsAFindingUntilTheViewIsCreatedAgain() throws Exception {
        String create = "CREATE MATERIALIZED VIEW due AS SELECT id FROM bills WHERE at < now()";
        sql.run("CREATE TABLE bills (id int, at date)");
        sql.run("INSERT INTO bills VALUES (1, '2001-01-01'), (2, '2099-01-01')");
        sql.run(create);
        String tick = """
            {"version": 1, "record": {"type": "Commit", "origin": "clock", "position": 0, "ends": {"clock": 4102444800000}}}\
            """;
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.bootstrap()), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("_sql_epochs", "clock", tick)).get();
        }
        node.await(
                "the finding",
                SqlConnection.LIMIT,
                () -> assertDoesNotThrow(() -> node.get("/status")).toString().contains("now() stays at 2100-01-01"));

        sql.run("DROP MATERIALIZED VIEW due");
        sql.run(create);
        assertThat(sql.run("TABLE due")).containsExactly("1");
        assertThat(sql.notices("TABLE due")).isEmpty();
        sql.run("DROP TABLE bills CASCADE");
    }

    @Test
    void aStreamIsEnrichedWithTheRowsOfItsMoment() throws SQLException {
        sql.run("CREATE TABLE visits (id int, customer int, at timestamptz DEFAULT now()) APPEND ONLY");
        sql.run("INSERT INTO visits VALUES (1, 0), (2, 7)");
        sql.run("CREATE MATERIALIZED VIEW enriched AS SELECT v.id, c.region FROM visits v"
                + " LEFT JOIN shop.customers FOR SYSTEM_TIME AS OF now() c ON c.id = v.customer WHERE v.at <= now()");
        shop.source.run("UPDATE customers SET region = 'east' WHERE id = 0; INSERT INTO customers VALUES (7, 'west')");
        sql.run("FLUSH");
        sql.run("INSERT INTO visits VALUES (3, 0)");
        sql.run("FLUSH");

        assertThat(sql.run("SELECT id, coalesce(region, '') FROM enriched")).containsExactly("1|north", "2|", "3|east");
    }

    @Test
    void daysInATimeZoneArePostgresDaysAndCloseWhenTheSourceIsIdle() throws SQLException {
        String times = "generate_series(timestamptz '2025-03-28Z', '2025-10-28Z', '5 hours') AS t(at)";
        String days = "SELECT extract(epoch FROM window_start), extract(epoch FROM window_end), count(*) n"
                + " FROM tumble(readings, at, interval '1 day', 'Europe/Berlin') GROUP BY window_start, window_end";
        sql.run("CREATE TABLE readings (at timestamptz, WATERMARK FOR at AS at) APPEND ONLY");
        sql.run("INSERT INTO readings SELECT at FROM " + times + " ORDER BY 1");
        sql.run("CREATE MATERIALIZED VIEW days (first, last, n) WITH (idle_advance = true, idle_timeout_ms = 100) AS "
                + days + " EMIT ON WINDOW CLOSE");
        shop.source.run("SET TIME ZONE 'Europe/Berlin'");
        List<String> expected = shop.source.run("SELECT extract(epoch FROM day), extract(epoch FROM day + '1 day'),"
                + " count(*) FROM " + times + ", date_trunc('day', at) day GROUP BY day");

        assertThat(sql.run(days)).isEqualTo(expected);
        sql.await("TABLE days", expected);
    }
}
