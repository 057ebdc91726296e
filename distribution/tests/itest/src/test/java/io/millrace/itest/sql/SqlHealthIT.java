package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A view or sink is right, or it says that it is not. */
@Tag(Suite.E2E)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SqlHealthIT {
    /** @param reason why the view of the columns id and v stops; empty if it follows */
    private record Migration(String type, String statements, String reason) {}

    private static final List<Migration> MIGRATIONS = List.of(
            new Migration("int", "ALTER TABLE @ DROP v", "column v of db.@ was dropped"),
            new Migration("int", "ALTER TABLE @ ALTER v TYPE text USING 'x'", "column v of db.@ is now text"),
            new Migration(
                    "int",
                    "ALTER TABLE @ RENAME v TO w; ALTER TABLE @ ADD v int; UPDATE @ SET w = 2",
                    "another column took its name"),
            new Migration("int", "ALTER TABLE @ DROP CONSTRAINT @_pkey, ADD PRIMARY KEY (v)", "another primary key"),
            new Migration("int", "DROP TABLE @; CREATE TABLE @ (id int PRIMARY KEY, v int)", "was replaced"),
            new Migration("int", "DROP TABLE @", "table db.@ was dropped"),
            new Migration(
                    "numeric(4, 2) NOT NULL",
                    "ALTER TABLE @ RENAME v TO w; ALTER TABLE @ RENAME id TO k; UPDATE @ SET w = 2",
                    ""),
            new Migration("numeric(4, 2)", "ALTER TABLE @ ALTER v TYPE numeric(9, 4); UPDATE @ SET v = 2.004", ""),
            new Migration("real", "UPDATE @ SET v = 0.1; ALTER TABLE @ ALTER v TYPE float8", ""),
            new Migration(
                    "int",
                    "ALTER TABLE @ ALTER v TYPE bigint, ALTER id TYPE bigint USING id + 1e10; UPDATE @ SET v = 1e10",
                    ""),
            new Migration("varchar(2)", "ALTER TABLE @ ALTER v TYPE text; UPDATE @ SET v = 'long'", ""),
            new Migration("int NOT NULL", "ALTER TABLE @ ALTER v DROP NOT NULL; UPDATE @ SET v = NULL", ""),
            new Migration("int", "ALTER TABLE @ RENAME TO other; UPDATE other SET id = 2", ""),
            new Migration(
                    "int", "ALTER TABLE @ RENAME TO away; UPDATE away SET v = 2; ALTER TABLE away RENAME TO @", ""),
            new Migration("int", "ALTER TABLE @ ALTER v TYPE int USING 5", ""),
            new Migration("real", "ALTER TABLE @ RENAME unread TO w; UPDATE @ SET v = 0.1", ""),
            new Migration("numeric(5, -2)", "UPDATE @ SET v = 1234", ""),
            new Migration("int", "ALTER TABLE @ DROP v, ADD v int", ""));

    private SqlShop shop;
    private Millrace node;
    private SqlConnection sql;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        int port = Millrace.freePort();
        shop = new SqlShop(directory);
        node = Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + port);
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
    void aSchemaChangeIsFollowedOrStopsItsReadersWithTheirRows() throws Exception {
        Map<String, Migration> tables = new LinkedHashMap<>();
        for (Migration migration : MIGRATIONS) {
            String table = "t" + tables.size();
            tables.put(table, migration);
            shop.source.run(
                    "CREATE TABLE %s (id int PRIMARY KEY, unread int, v %s); INSERT INTO %1$s VALUES (1, 1, '1')"
                            .formatted(table, migration.type()));
        }
        sql.run("CREATE SOURCE db FROM '" + shop.url("shop") + "'");
        for (String table : tables.keySet()) {
            sql.run("CREATE MATERIALIZED VIEW %s AS SELECT id, v FROM db.%1$s".formatted(table));
        }
        sql.run("CREATE MATERIALIZED VIEW above AS SELECT count(*) FROM t0");
        sql.run("CREATE SINK kept FROM t0 INTO '" + shop.url("reports") + "' TABLE kept");
        shop.reports.await("TABLE kept", List.of("1|1"));

        sql.run("CREATE SINK widened FROM t7 INTO '" + shop.url("reports") + "' TABLE widened");
        shop.reports.await("TABLE widened", List.of("1|1.00"));
        Map<String, String> oids = new HashMap<>();
        for (String table : tables.keySet()) {
            oids.put(
                    table,
                    shop.source.run("SELECT '" + table + "'::regclass::oid").getFirst());
            shop.source.run(tables.get(table).statements().replace("@", table));
        }
        for (String table : tables.keySet()) {
            String reason = tables.get(table).reason().replace("@", table);
            if (reason.isEmpty()) {
                String name = shop.source
                        .run("SELECT " + oids.get(table) + "::regclass")
                        .getFirst();
                sql.await("TABLE " + table, shop.source.run("SELECT id, v FROM " + name + " t (id, unread, v)"));
                sql.await("TABLE db." + name, shop.source.run("TABLE " + name));
                await(() -> shown("MATERIALIZED VIEWS", table), "|0|0|0|null|transactional");
            } else {
                await(() -> shown("MATERIALIZED VIEWS", table), reason);
                await(this::findings, "materialized view " + table + ": ");
                assertThat(sql.run("SELECT id, v::float8 FROM " + table))
                        .as(table)
                        .containsExactly("1|1");
            }
        }
        assertThat(sql.notices("TABLE db.customers")).doesNotContain("table db.t");
        assertThat(sql.notices("TABLE above")).contains("materialized view t0");
        await(() -> shown("SINKS", "kept"), "kept|WAITING|");
        await(this::findings, "sink kept: its input, materialized view t0, does not advance");
        assertThat(shop.reports.run("TABLE kept")).containsExactly("1|1");
        shop.reports.await("TABLE widened", List.of("1|2.0040"));
        sql.assertFails("FLUSH", "55000");
        shop.source.run("INSERT INTO t4 VALUES (7, 7)");
        sql.run("ALTER SOURCE db REFRESH TABLE t4");
        sql.await("TABLE t4", List.of("7|7"));
        sql.run("DROP SOURCE db CASCADE");
    }

    @Test
    void aSinkRefillsItsTableAndCountsWhatItsConnectorLacks() throws Exception {
        sql.run("CREATE TABLE stock (id int PRIMARY KEY)");
        sql.run("INSERT INTO stock VALUES (1), (2)");
        sql.run("CREATE SINK copied FROM stock INTO '" + shop.url("reports") + "'");
        shop.reports.await("TABLE stock", List.of("1", "2"));
        String connector = "/connectors/" + shown("SINKS", "copied").split("\\|", -1)[2];
        assertThatThrownBy(() -> node.send("DELETE", connector, null)).hasMessageContaining("SQL sink copied");

        shop.reports.run("DROP TABLE stock; CREATE TABLE stock (id int PRIMARY KEY)");
        shop.reports.await("TABLE stock", List.of("1", "2"));
        await(() -> shown("SINKS", "copied"), "|0|0|0|null");

        shop.reports.run("DELETE FROM stock WHERE id = 1");
        shop.reports.await("TABLE stock", List.of("1", "2"));
        shop.source.run("ALTER DATABASE reports ALLOW_CONNECTIONS false");
        try {
            await(this::findings, "is not currently accepting connections");
        } finally {
            shop.source.run("ALTER DATABASE reports ALLOW_CONNECTIONS true");
        }
        await(() -> shown("SINKS", "copied"), "|0|0|0|null");

        node.send("PUT", connector + "/stop", null);
        await(this::findings, "sink copied: its connector");
        sql.run("INSERT INTO stock VALUES (3), (4), (5)");
        await(() -> shown("SINKS", "copied"), "|3|0|0|");
        sql.run("DROP TABLE stock CASCADE");
    }

    @Test
    void aSinkRepairsItsOwnRowsAndReportsThoseOfOthers() throws Exception {
        sql.run("""
            CREATE TABLE prices (id int PRIMARY KEY, amount numeric(6, 2), rate real, at timestamptz, term interval, tags text[], more jsonb, code bytea, open bool, day date, note text);
            INSERT INTO prices SELECT i, i * 1.5, 0.1, now(), '1 year -2 days 03:04', '{a,"b c",NULL}', '{"b": 1.0, "a": [null]}', 'x', true, 'infinity', NULL FROM generate_series(1, 3) i\
            """);
        sql.run("CREATE SINK priced FROM prices INTO '" + shop.url("reports") + "'");
        String query = "SELECT id, amount FROM prices WHERE id < 4";
        shop.reports.await(query, sql.run(query));

        shop.reports.run(
                "ALTER TABLE prices ALTER amount TYPE numeric(8, 2); UPDATE prices SET amount = 0 WHERE id = 1; UPDATE prices SET id = 9 WHERE id = 2");
        shop.reports.await(query, sql.run(query));
        await(this::findings, "sink priced: its table has 1 rows that it did not write");
        assertThat(shop.reports.run("DELETE FROM prices WHERE id = 9 RETURNING id"))
                .hasSize(1);
        await(() -> shown("SINKS", "priced"), "|0|0|0|null");
        shop.reports.run("ALTER TABLE prices DROP note");
        await(this::findings, "sink priced: its table has no column note");
        sql.run("DROP TABLE prices CASCADE");
    }

    @Test
    void aSinkReportsAColumnThatDropsAPartOfAValue() throws Exception {
        sql.run("""
            CREATE TABLE fees (id int PRIMARY KEY, amount numeric, due timestamp);
            INSERT INTO fees VALUES (1, 1.5, '2026-01-02 03:04')\
            """);
        sql.run("CREATE SINK charged FROM fees INTO '" + shop.url("reports") + "'");
        String query = "SELECT amount, due::text FROM fees";
        shop.reports.await(query, List.of("1.5|2026-01-02 03:04:00"));

        shop.reports.run("ALTER TABLE fees ALTER amount TYPE int, ALTER due TYPE date");
        await(this::findings, "sink charged: column amount of its table is integer");
        shop.reports.run("ALTER TABLE fees ALTER amount TYPE numeric");
        await(this::findings, "sink charged: column due of its table is date");
        shop.reports.run("ALTER TABLE fees ALTER due TYPE timestamp");
        shop.reports.await(query, List.of("1.5|2026-01-02 03:04:00"));
        await(() -> shown("SINKS", "charged"), "|0|0|0|null");
        sql.run("DROP TABLE fees CASCADE");
    }

    @Test
    void aSinkReportsAKeyColumnThatMergesRows() throws Exception {
        sql.run("CREATE TABLE rates (rate numeric(8,2) PRIMARY KEY, uses int)");
        sql.run("INSERT INTO rates VALUES (1, 1)");
        sql.run("CREATE SINK rated FROM rates INTO '" + shop.url("reports") + "'");
        String query = "SELECT rate::float8, uses FROM rates";
        shop.reports.await(query, List.of("1|1"));

        shop.reports.run("ALTER TABLE rates ALTER rate TYPE numeric(8,0)");
        sql.run("INSERT INTO rates VALUES (1.2, 2)");
        await(this::findings, "sink rated: column rate of its table is numeric(8,0)");

        shop.reports.run("ALTER TABLE rates ALTER rate TYPE numeric(8,2)");
        shop.reports.await(query, List.of("1.2|2", "1|1"));
        await(() -> shown("SINKS", "rated"), "|0|0|0|null");
        sql.run("DROP TABLE rates CASCADE");
    }

    @Test
    void badRowsAreReportedUntilTheyAreCorrected() throws Exception {
        sql.run("CREATE TABLE sales (units int)");
        sql.run("INSERT INTO sales VALUES (0), (1)");
        sql.run("CREATE MATERIALIZED VIEW prices AS SELECT 6 / units FROM sales");
        assertThat(sql.notices("SELECT * FROM prices a, prices b")).containsOnlyOnce("lacks 1 bad row");
        await(this::findings, "materialized view prices: it lacks 1 bad row");
        assertThat(node.meter("millrace_sql_bad_rows{kind=\"materialized view\",name=\"prices\"}"))
                .isOne();

        String healthy = "millrace_sql_healthy{kind=\"materialized view\",name=\"prices\"}";
        assertThat(node.meter(healthy)).isZero();

        assertThat(sql.run("TABLE information_schema.bad_rows")).containsExactly("prices|22012|division by zero|(0)|1");
        sql.run("UPDATE sales SET units = 2");
        await(() -> String.valueOf(node.meter(healthy)), "1.0");
        await(() -> "<" + sql.notices("TABLE prices") + ">", "<>");
        assertThat(sql.run("TABLE information_schema.bad_rows")).isEmpty();
        sql.run("DROP TABLE sales CASCADE");
    }

    @Test
    void aDeclarationIsCheckedAndMalformedRecordsCanBeSkipped() throws Exception {
        produce("logins", "{\"userId\": 7, \"at\": 1798235700, \"n\": \"many\", \"aB\": 1, \"Ab\": 2}");
        assertThat(sql.notices(
                        "CREATE SOURCE seen (userId int, at timestamptz, n int, ab int, typo int) FROM TOPIC 'logins'"))
                .contains("at has a time in early 1970", "n cannot be read", "\"aB\" or \"Ab\"", "typo is NULL")
                .doesNotContain("userid");
        produce("logins", "garbage", "{\"userid\": 8, \"USERID\": 0}", "{\"UserId\": 0, \"USERID\": 0}");

        sql.assertFails("SELECT userId FROM seen", "22P02");
        sql.run("SET skip_bad_rows = on");
        assertThat(sql.run("SELECT userId FROM seen")).containsExactly("7", "8");
        assertThat(sql.notices("SELECT userId FROM seen")).contains("logins-0@1");
        sql.run("RESET skip_bad_rows");
    }

    @Test
    void aViewWhoseInputLostRecordsStops() throws Exception {
        produce("ticks", "{}");
        sql.run("CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM ticks");
        Map<String, Object> settings = Map.of("bootstrap.servers", node.bootstrap(), "transactional.id", "ticks");
        // The open transaction keeps the view from reading the records.
        try (var open = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                Admin admin = Admin.create(settings)) {
            open.initTransactions();
            open.beginTransaction();
            open.send(new ProducerRecord<>("ticks", 0, null, "{}")).get();
            produce("ticks", "{}", "{}");
            admin.deleteRecords(Map.of(new TopicPartition("ticks", 0), RecordsToDelete.beforeOffset(3)))
                    .all()
                    .get();
            open.commitTransaction();
        }

        await(() -> shown("MATERIALIZED VIEWS", "counted"), "offsets 1 to 2 of ticks-0 were deleted");
        assertThat(sql.run("TABLE counted")).containsExactly("1");
        sql.run("DROP MATERIALIZED VIEW counted");
    }

    private void produce(String topic, String... values) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
            }
        }
    }

    private String shown(String kind, String name) throws SQLException {
        return sql.run("SHOW " + kind).stream()
                .filter(row -> row.startsWith(name + "|"))
                .findFirst()
                .orElseThrow();
    }

    private String findings() throws Exception {
        return node.get("/status")
                .get("health")
                .valueStream()
                .map(finding ->
                        finding.get("kind").asText() + " " + finding.get("name").asText() + ": "
                                + finding.get("detail").asText())
                .collect(Collectors.joining("\n"));
    }

    private static void await(Callable<String> actual, String expected) throws Exception {
        long deadline = System.nanoTime() + SqlConnection.LIMIT.toNanos();
        for (String text = actual.call(); !text.contains(expected); text = actual.call()) {
            if (System.nanoTime() > deadline) {
                assertThat(text).contains(expected);
            }
            Pause.betweenStatusRequests();
        }
    }
}
