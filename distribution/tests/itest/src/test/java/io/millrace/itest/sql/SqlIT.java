package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.LiveFiles;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pipelines in SQL on a real node, with PostgreSQL at both ends and as the judge. */
@Tag(Suite.SEEDED)
class SqlIT {

    @TempDir
    Path directory;

    private final int sqlPort = Millrace.freePort();
    private SqlShop shop;

    @BeforeEach
    void createShop() throws Exception {
        shop = new SqlShop(directory);
    }

    @AfterEach
    void stopPostgres() throws SQLException {
        shop.close();
    }

    private Millrace start() {
        return start(Map.of());
    }

    private Millrace start(Map<String, String> environment) {
        return Millrace.startWith(environment, directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + sqlPort);
    }

    private SqlConnection connect(Millrace node) throws SQLException {
        return SqlConnection.to(node, sqlPort);
    }

    @Test
    void aViewFollowsADatabaseIntoATableAndLeavesNothingBehind() throws Exception {
        try (Millrace node = start();
                SqlConnection sql = connect(node)) {
            shop.createPipeline(sql);
            shop.source.run(
                    "UPDATE customers SET region = 'west' WHERE id = 1; DELETE FROM orders WHERE id % 3 = 0; UPDATE"
                            + " orders SET id = -id WHERE id < 9");
            shop.assertRevenueIsExact(sql);
            shop.source.run("TRUNCATE orders; INSERT INTO orders VALUES (1, 2, 0.10, now())");
            shop.assertRevenueIsExact(sql);
            checkSubscription(node);

            SqlShop.assertPasswordIsHidden(node);
            assertThat(sql.run("SHOW CREATE SOURCE shop") + " " + sql.run("SELECT _value FROM _sql_catalog"))
                    .contains("postgresql://postgres:")
                    .doesNotContain(SqlShop.PASSWORD);
            sql.assertFails("DROP SOURCE shop", "2BP01");
            shop.assertDropLeavesNothing(sql);
            assertThat(sql.run("SHOW TOPICS")).allMatch(topic -> topic.startsWith("connect-") || topic.startsWith("_"));
            assertThat(node.get("/jobs")).isEmpty();
            assertThat(node.get("/connectors")).isEmpty();
        }
    }

    /** JDBC returns rows before the end of a statement only with a fetch size, inside a transaction. */
    private void checkSubscription(Millrace node) throws SQLException {
        try (SqlConnection subscriber = connect(node);
                Statement statement = subscriber.jdbc().createStatement()) {
            subscriber.jdbc().setAutoCommit(false);
            statement.setFetchSize(1);
            ResultSet changes = statement.executeQuery(shop.subscription());
            shop.source.run("UPDATE orders SET amount = 7");
            for (String change : List.of("+0.10", "-0.10", "+7.00")) {
                assertThat(changes.next()).isTrue();
                assertThat(changes.getString("_change") + changes.getString("total"))
                        .isEqualTo(change);
            }
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void everySupportedTypeArrivesUnchangedInAViewAndInASink() throws Exception {
        shop.source.run("""
            CREATE TABLE typed (id int PRIMARY KEY, b bool, i2 int2, f4 float4, f8 float8, n numeric, v varchar(9), y bytea, u uuid, d date, t time(3),
              ts timestamp, t3 timestamp(3), tz timestamptz, i interval, j jsonb, a int[], ta text[], na numeric[], da date[], large text);
            ALTER TABLE typed ALTER large SET STORAGE EXTERNAL\
            """);
        String rows = """
            INSERT INTO typed VALUES (@1, true, -3, 1.1, 1e300, 1.500, 'é"', '\\x00ff', gen_random_uuid(), '1969-12-31', '23:59:59.123', '1900-01-01 00:00:00.000001',
              '2026-01-01 10:00:00.5', now(), '1 year -2 days 03:00:00.5', '{"a": [1.0, null]}', '{1,NULL}', '{"a,b",""}', '{1.10}', '{2026-01-01}', repeat('x', 20000)),
              (@2, NULL, NULL, 'NaN', '-0', -1e-20, '', '', NULL, NULL, NULL, 'infinity', '-infinity', 'infinity', '-1 second', 'null', '{}', NULL, NULL, NULL, NULL)\
            """;
        shop.source.run(rows.replace("@", ""));
        try (Millrace node = start();
                SqlConnection sql = connect(node)) {
            sql.run("CREATE SOURCE shop FROM '" + shop.url("shop") + "' WITH (tables = 'typed')");
            sql.run("CREATE MATERIALIZED VIEW copy AS SELECT * FROM shop.typed");
            sql.run("CREATE SINK report FROM copy INTO '" + shop.url("reports") + "'");
            shop.source.run(rows.replace("@", "1") + "; UPDATE typed SET i2 = 4");
            sql.run("FLUSH");

            List<String> expected = shop.source.run("TABLE typed");
            assertThat(sql.run("SELECT * FROM shop.typed")).isEqualTo(expected);
            assertThat(sql.run("SELECT * FROM copy")).isEqualTo(expected);
            shop.reports.await("TABLE copy", expected);
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void tablesChangeAsInPostgres() throws Exception {
        try (Millrace node = start();
                SqlConnection sql = connect(node)) {
            for (String statement : List.of(
                    "CREATE TABLE keyed (id int PRIMARY KEY, v text NOT NULL DEFAULT 'x')",
                    "CREATE TABLE bag (id int)",
                    "INSERT INTO keyed (id) SELECT generate_series(1, 9)",
                    "INSERT INTO bag SELECT id % 3 FROM keyed",
                    "UPDATE bag SET id = id + 1 WHERE id < 2",
                    "UPDATE keyed SET id = -id, v = 'y' WHERE id > 6",
                    "DELETE FROM bag WHERE id = 1",
                    "INSERT INTO bag VALUES (2), (NULL)")) {
                shop.source.run(statement);
                sql.run(statement);
            }
            sql.assertFails("INSERT INTO keyed VALUES (20, 'a'), (1, 'b')", "23505");
            sql.assertFails("UPDATE keyed SET v = NULL", "23502");
            sql.assertFails("CREATE TABLE bag (id int)", "42P07");
            sql.assertFails("CREATE TABLE _schemas (id int)", "42939");
            sql.assertFails("CREATE SINK s FROM bag INTO TOPIC 'connect-configs'", "42P17");
            String query = "SELECT b.id, k.v FROM bag b FULL JOIN keyed k USING (id)";
            sql.run("CREATE MATERIALIZED VIEW joined AS " + query);

            assertThat(sql.run(query)).isEqualTo(shop.source.run(query));
            assertThat(sql.run("SELECT * FROM joined")).isEqualTo(shop.source.run(query));
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void changeEventsInEveryFormatAreATableWithItsTypes() throws Exception {
        shop.source.run("""
            CREATE TABLE typed (id bigint PRIMARY KEY, i int, n numeric(8, 2), f float8, b bool, s text, y bytea, d date, ts timestamp, a bigint[], unset bigint);
            INSERT INTO typed SELECT i, i, i * 1.25, i / 4.0, i > 9, 'é' || i, '\\x00ff', date '2026-01-01' + i, timestamp '2026-01-01' + i * interval '1.5 s', ARRAY[i]
            FROM generate_series(1, 20) i\
            """);
        Map<String, String> converters = Map.of(
                "json", "org.apache.kafka.connect.json.JsonConverter",
                "avro", "io.confluent.connect.avro.AvroConverter",
                "protobuf", "io.confluent.connect.protobuf.ProtobufConverter",
                "jsonschema", "io.confluent.connect.json.JsonSchemaConverter");
        String query = "SELECT id + 1, i + 1, n * 2, f * 2, NOT b, s, d + 1, ts + interval '1 s', unset + 1 FROM ";
        try (Millrace node = start();
                SqlConnection sql = connect(node)) {
            node.awaitPlugin("cdc");
            for (Map.Entry<String, String> format : converters.entrySet()) {
                node.send("PUT", "/connectors/" + format.getKey() + "/config", """
                    {"connector.class": "io.millrace.cdc.CdcSourceConnector", "database.url": "%s", "tables": "public.typed",
                     "topic.prefix": "%s", "key.converter": "%3$s", "value.converter": "%3$s"}\
                    """.formatted(
                                shop.url("shop"), format.getKey(), format.getValue()));
            }
            for (String format : converters.keySet()) {
                String topic = format + ".public.typed";
                node.await(topic, SqlConnection.LIMIT, () -> node.answers("/topics/" + topic));
                sql.await("SELECT count(*) FROM \"" + topic + "\"", List.of("20"));
                sql.run("CREATE MATERIALIZED VIEW " + format + "_view (a, b, c, d, e, f, g, h, i) AS "
                        + query.replace("f * 2", "f::float8 * 2") + '"' + topic + '"');
            }
            shop.source.run("UPDATE typed SET n = -n, unset = 1 WHERE id < 5; DELETE FROM typed WHERE id % 3 = 0");
            for (String format : converters.keySet()) {
                sql.await("TABLE " + format + "_view", shop.source.run(query + "typed"));
            }
            assertThat(sql.run("TABLE \"avro.public.typed\"")).isEqualTo(shop.source.run("TABLE typed"));
            assertThat(sql.run("SELECT y FROM \"protobuf.public.typed\""))
                    .isEqualTo(shop.source.run("SELECT y FROM typed"));
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void viewsAndSinksAreExactAfterKills() throws Exception {
        Random random = new Random(Seed.get());
        SqlViews views = new SqlViews(shop.reports);
        Millrace node = start();
        try {
            try (SqlConnection sql = connect(node)) {
                shop.createPipeline(sql);
                sql.run("CREATE MATERIALIZED VIEW top WITH (partitions = 6) AS " + SqlShop.TOP);
                views.create(sql);
            }
            for (int kill = 0; kill < Integer.getInteger("millrace.sql.kills", 5); kill++) {
                try (SqlConnection sql = connect(node)) {
                    shop.change(random, 100 + random.nextInt(300));
                    views.change(sql);
                }
                node.kill();
                node = start();
                try (SqlConnection sql = connect(node)) {
                    shop.assertRevenueIsExact(sql);
                    assertThat(sql.run("TABLE top")).isEqualTo(shop.source.run(SqlShop.TOP));
                    views.assertExact(sql);
                }
            }
        } finally {
            node.close();
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void stateLargerThanTheHeapIsOnDiskAndSurvivesAKill() throws Exception {
        Map<String, String> smallHeap = Map.of("MILLRACE_OPTS", "-Xmx128m -XX:TieredStopAtLevel=1");
        String query = "SELECT c.region, count(*) AS n, sum(length(d.body)) AS bytes, sum(d.id) AS ids FROM"
                + " shop.documents d JOIN shop.customers c ON c.id = d.customer AND d.body <> coalesce(c.region, '') GROUP"
                + " BY 1";
        // The view keeps these 100 MB twice: as the last row of each key, and in the join.
        shop.source.run("""
            CREATE TABLE documents (id int PRIMARY KEY, customer int, body text);
            CREATE VIEW shop.documents AS TABLE documents;
            INSERT INTO customers SELECT i, 'r' || i % 7 FROM generate_series(3, 999) i;
            INSERT INTO documents SELECT i, i % 1000, repeat(md5(i::text), 32) FROM generate_series(1, 100000) i\
            """);
        try (Millrace node = start(smallHeap);
                SqlConnection sql = connect(node)) {
            sql.run("CREATE SOURCE shop FROM '" + shop.url("shop") + "'");
            assertThat(sql.notices("CREATE MATERIALIZED VIEW sizes AS " + query))
                    .as(node::output)
                    .isEmpty();
            assertThat(sql.run("TABLE sizes")).isEqualTo(shop.source.run(query));
            assertThat(LiveFiles.under(directory.resolve("data/sql/state")))
                    .anyMatch(file -> file.toString().endsWith(".sst"));
            shop.source.run("UPDATE customers SET region = 'moved' WHERE id % 50 = 0");
            node.kill();
        }
        shop.source.run("DELETE FROM documents WHERE id % 100 = 1; DELETE FROM customers WHERE id % 70 = 2");
        try (Millrace node = start(smallHeap);
                SqlConnection sql = connect(node)) {
            sql.run("FLUSH");
            assertThat(sql.run("TABLE sizes")).isEqualTo(shop.source.run(query));
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void aTransactionLargerThanTheHeapAppearsWholeAlsoAfterAKillInItsMiddle() throws Exception {
        Map<String, String> smallHeap = Map.of("MILLRACE_OPTS", "-Xmx128m -XX:TieredStopAtLevel=1");
        String count = "SELECT count(*) FROM copied";
        shop.source.run("CREATE TABLE documents (id int PRIMARY KEY, body text)");
        try (Millrace node = start(smallHeap);
                SqlConnection sql = connect(node)) {
            sql.run("CREATE SOURCE shop FROM '" + shop.url("shop") + "'");
            sql.run(
                    "CREATE MATERIALIZED VIEW copied WITH (partitions = 2) AS SELECT id, body, region FROM shop.documents LEFT JOIN shop.customers USING (id)");
            sql.run("CREATE SINK report FROM copied INTO '" + shop.url("reports") + "'");
            shop.source.run(
                    "INSERT INTO documents SELECT i, repeat(md5(i::text), 32) FROM generate_series(1, 150000) i");
            sql.await("SELECT count(*) > 0 FROM \"shop.public.documents\"", List.of("t"));
            node.kill();
        }
        try (Millrace node = start(smallHeap);
                SqlConnection sql = connect(node)) {
            long deadline = System.nanoTime() + 3 * SqlConnection.LIMIT.toNanos();
            List<String> written = List.of("0");
            while (written.equals(List.of("0")) && System.nanoTime() < deadline) {
                assertThat(sql.run(count)).isSubsetOf("0", "150000");
                written = shop.reports.run(count);
                Pause.betweenStatusRequests();
            }
            assertThat(written).as(node::output).containsExactly("150000");
        }
    }
}
