package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The tables, columns and history of a database source, with PostgreSQL as the judge. */
@Tag(Suite.E2E)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SqlSourceIT {

    private static final String PG_CLASS = "1259";

    private Path log;
    private SqlShop shop;
    private Millrace node;
    private SqlConnection sql;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        int port = Millrace.freePort();
        log = directory.resolve("data/logs/millrace.log");
        shop = new SqlShop(directory);
        node = Millrace.startWith(
                Map.of("SHOP_URL", shop.url("shop"), "REPORTS_PASSWORD", SqlShop.PASSWORD),
                directory.resolve("data"),
                "--set",
                "sql.listen=127.0.0.1:" + port);
        sql = SqlConnection.to(node, port);
    }

    @AfterEach
    void dropSource() throws SQLException {
        sql.run("DROP SOURCE IF EXISTS db CASCADE");
    }

    @AfterAll
    void stop() throws SQLException {
        try (SqlShop _ = shop;
                Millrace _ = node) {
            sql.close();
        }
    }

    private void createSource(String tables) throws SQLException {
        sql.run("CREATE SOURCE db FROM '${env:SHOP_URL}' WITH (tables = '" + tables + "')");
    }

    private void assertExact(String query) throws SQLException {
        assertExact(query, query);
    }

    private void assertExact(String query, String oracle) throws SQLException {
        sql.run("FLUSH");
        assertThat(sql.run(query)).as(query).isEqualTo(shop.source.run(oracle.replace("db.", "")));
    }

    @Test
    void tablesAreAddedAndDroppedAndSecretsStayReferences() throws Exception {
        createSource("customers");
        assertThat(sql.run("SHOW SOURCES").getFirst()).endsWith("|7 days");
        sql.run("CREATE SINK regions FROM db.customers INTO '"
                + shop.url("reports").replace(SqlShop.PASSWORD, "${env:REPORTS_PASSWORD}") + "'");
        sql.run("ALTER SOURCE db ADD TABLE orders");
        assertExact("TABLE db.orders");
        sql.assertFails("ALTER SOURCE db ADD TABLE orders", "42P07");
        sql.assertFails("ALTER SOURCE db ADD TABLE nothing", "42P01");
        sql.assertFails("ALTER SOURCE db SET (history = '7')", "22023");
        sql.assertFails("ALTER SOURCE db ADD TABLE a, b", "0A000");
        sql.assertFails("ALTER SOURCE db RESET (history)", "0A000");
        sql.assertFails("ALTER SINK regions SET (wait = false)", "0A000");
        sql.assertFails("CREATE OR REPLACE SINK regions FROM db.orders INTO TOPIC 'other'", "0A000");
        sql.run("CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM db.orders");
        sql.assertFails("ALTER SOURCE db DROP TABLE orders", "2BP01");
        sql.run("ALTER SOURCE db DROP TABLE orders CASCADE");
        shop.source.run("UPDATE customers SET region = 'west'; DELETE FROM orders WHERE id = 1");
        shop.reports.await("TABLE customers", shop.source.run("TABLE customers"));
        assertThat(sql.run("SHOW TOPICS")).noneMatch(topic -> topic.contains("orders"));
        assertThat(shop.source.run("SELECT tablename FROM pg_publication_tables"))
                .containsExactly("customers");
        assertThat(sql.run("SELECT _value FROM \"connect-configs\"") + node.output())
                .contains("${env:SHOP_URL}")
                .doesNotContain(SqlShop.PASSWORD);
    }

    @Test
    void addedColumnsHaveTheirValuesAndOlderViewsKeepTheirColumns() throws Exception {
        shop.source.run("""
            CREATE TABLE parts (id int PRIMARY KEY, name text) PARTITION BY RANGE (id);
            CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (10);
            CREATE TABLE high PARTITION OF parts DEFAULT;
            INSERT INTO parts VALUES (1, 'a'), (11, 'b')\
            """);
        createSource("parts");
        sql.run("CREATE VIEW plain AS SELECT * FROM db.parts WHERE name <> ''");
        assertExact("TABLE db.parts");
        for (String change : List.of(
                "ALTER TABLE parts ADD a int, ADD b numeric(5, 2) DEFAULT 1.5, ADD c timestamptz NOT NULL DEFAULT now(), ADD d int[] DEFAULT '{1,2}', ADD e jsonb DEFAULT '{}', ADD f bool DEFAULT true",
                "ALTER TABLE parts RENAME name TO title; INSERT INTO parts VALUES (2, 'c')",
                "ALTER TABLE parts ADD g uuid DEFAULT gen_random_uuid()",
                "ALTER TABLE parts DETACH PARTITION high; UPDATE high SET a = 1; ALTER TABLE parts ATTACH PARTITION high DEFAULT",
                "TRUNCATE high",
                "DROP TABLE low")) {
            shop.source.run(change);
            assertExact("TABLE db.parts");
        }
        shop.source.run("CREATE TABLE loaded (LIKE parts); INSERT INTO loaded (id, title, c) VALUES (3, 'd', now())");
        shop.source.run("ALTER TABLE parts ATTACH PARTITION loaded FOR VALUES FROM (0) TO (10)");
        sql.await("TABLE db.parts", shop.source.run("TABLE parts"));
        assertExact("SELECT id, name FROM plain", "SELECT id, title FROM parts");
    }

    @Test
    void enumsKeepTheirOrder() throws Exception {
        shop.source.run("""
            CREATE TYPE level AS ENUM ('low', 'medium', 'high', 'a (b), c');
            CREATE TABLE tickets (id int PRIMARY KEY, v level);
            INSERT INTO tickets VALUES (1, 'low'), (2, 'medium'), (3, 'high'), (4, NULL), (5, 'a (b), c'), (6, 'low')\
            """);
        createSource("tickets");
        String view =
                "SELECT id % 2 AS k, min(v) AS least, max(v) AS most, count(*) FILTER (WHERE v >= 'medium') AS n FROM db.tickets GROUP BY 1";
        sql.run("CREATE MATERIALIZED VIEW levels AS " + view);
        for (String query : List.of(
                "SELECT id, v BETWEEN 'low' AND 'high', greatest(v, 'medium'), v::text > 'low', coalesce(v, 'low') < 'high', CASE WHEN id > 1 THEN v END > 'low' FROM db.tickets",
                "SELECT id, rank() OVER (ORDER BY v), lag(v) OVER (ORDER BY id) < v, max(v) OVER (), nullif(v, 'low') > 'medium' FROM db.tickets",
                "SELECT string_agg(v::text, '' ORDER BY v DESC), array_agg(DISTINCT v ORDER BY v), percentile_disc(0.5) WITHIN GROUP (ORDER BY v) FROM db.tickets",
                "SELECT v FROM db.tickets UNION SELECT 'high' ORDER BY 1 LIMIT 2",
                "SELECT DISTINCT ON (id % 2) v FROM db.tickets ORDER BY id % 2, v",
                "SELECT v, count(*) FROM db.tickets GROUP BY v ORDER BY v LIMIT 2",
                "SELECT id FROM db.tickets WHERE v > ALL (SELECT v FROM db.tickets WHERE id < 3) OR v IN ('low', 'medium')",
                "SELECT a.id, b.id FROM db.tickets a JOIN db.tickets b ON a.v < b.v")) {
            assertExact(query);
        }
        for (String change : List.of(
                "ALTER TYPE level ADD VALUE 'none' BEFORE 'low'",
                "UPDATE tickets SET v = 'none' WHERE id = 4",
                "ALTER TYPE level RENAME VALUE 'low' TO 'minor'")) {
            shop.source.run(change);
            assertExact("SELECT *, least < most FROM levels", "SELECT *, least < most FROM (" + view + ") t");
        }
        shop.source.run("ALTER TYPE level RENAME VALUE 'medium' TO 'normal'");
        assertThatThrownBy(() -> sql.run("FLUSH")).hasMessageContaining("has other labels");
    }

    @Test
    void oldChangesAreDeletedAndNewViewsStillHaveAllRows() throws Exception {
        shop.source.run("""
            CREATE TABLE documents (id int PRIMARY KEY, n int, price numeric(6, 2), body text, image bytea, tags text[]);
            ALTER TABLE documents ALTER body SET STORAGE EXTERNAL, ALTER image SET STORAGE EXTERNAL, ALTER tags SET STORAGE EXTERNAL;
            INSERT INTO documents SELECT i, 0, i, repeat(i::text, 9000), repeat('x', 9000)::bytea, ARRAY[repeat('y', 9000)] FROM generate_series(1, 20) i\
            """);
        createSource("documents");
        String query = "SELECT id, n, price, md5(body) AS a, md5(image) AS b, md5(tags[1]) AS c FROM db.documents";
        sql.run("CREATE MATERIALIZED VIEW older AS " + query);
        shop.source.run("DELETE FROM documents WHERE id = 1; ALTER TABLE documents ADD later int;"
                + "UPDATE documents SET n = n + 1 WHERE id < 15;".repeat(100));
        sql.run("ALTER SOURCE db SET (history = '0 seconds')");
        awaitCompaction("db.public.documents");
        shop.source.run("UPDATE documents SET n = -1 WHERE id IN (2, 20)");
        sql.run("CREATE MATERIALIZED VIEW newer AS " + query);
        assertExact("TABLE older", query);
        assertExact("TABLE newer", query);
        assertExact("TABLE db.documents");
    }

    @Test
    void aTableWithoutAKeyCountsEachCopyOnceAcrossSnapshotsAndRestarts() throws Exception {
        shop.source.run("""
     CREATE TABLE visits (page int, note text); ALTER TABLE visits REPLICA IDENTITY FULL;
     CREATE TABLE unidentified (page int);
     INSERT INTO visits VALUES (1, 'a'), (1, 'a'), (2, NULL)\
     """);
        createSource("visits");
        sql.assertFails("ALTER SOURCE db ADD TABLE unidentified", "0A000");
        String query = "SELECT page, count(*) FROM db.visits GROUP BY 1";
        sql.run("CREATE MATERIALIZED VIEW pages AS " + query);
        Future<?> refreshes =
                ForkJoinPool.commonPool().submit(() -> sql.run("ALTER SOURCE db REFRESH TABLE visits;".repeat(2)));
        while (!refreshes.isDone()) {
            shop.source.run(
                    "INSERT INTO visits VALUES (1, 'a'), (3, 'b'); UPDATE visits SET page = 4 WHERE page = 3; DELETE FROM visits WHERE ctid = (SELECT min(ctid) FROM visits)");
            Pause.aMoment();
        }
        refreshes.get();
        assertExact("TABLE db.visits");
        // The rows of a COPY share their positions in the WAL.
        shop.source.run("COPY visits (page) FROM PROGRAM 'yes 7 | head -100000'");
        String task = "/connectors/" + node.get("/connectors").get(0).asText() + "/tasks/0/restart";
        sql.run("SET consistent_reads = off");
        sql.await("SELECT count(*) > 0 FROM db.visits WHERE page = 7", List.of("t"));
        sql.run("RESET consistent_reads");
        node.send("POST", task, null);
        assertExact("TABLE pages", query);
        shop.source.run("TRUNCATE visits; INSERT INTO visits VALUES (5), (5)");
        assertExact("TABLE pages", query);
    }

    @Test
    void theHistoryOfATableWithoutAKeyIsReplacedByASnapshot() throws Exception {
        shop.source.run("""
            CREATE TABLE hits (page int, n int); ALTER TABLE hits REPLICA IDENTITY FULL;
            INSERT INTO hits SELECT i % 5, 0 FROM generate_series(1, 20) i\
            """);
        createSource("hits");
        String query = "SELECT page, n, count(*) FROM db.hits GROUP BY 1, 2";
        sql.run("CREATE MATERIALIZED VIEW older AS " + query);
        shop.source.run("UPDATE hits SET n = n + 1 WHERE page > 0;".repeat(100));
        sql.run("ALTER SOURCE db SET (history = '0 seconds')");
        awaitCompaction("db.public.hits");
        shop.source.run("DELETE FROM hits WHERE ctid = (SELECT min(ctid) FROM hits)");
        sql.run("CREATE MATERIALIZED VIEW newer AS " + query);
        assertExact("TABLE older", query);
        assertExact("TABLE newer", query);
        assertExact("TABLE db.hits");
    }

    @Test
    void aSnapshotCompletesWhileVacuumFullWaitsForItsLocksOnTheCatalog() throws Exception {
        shop.source.run("CREATE TABLE large (id int PRIMARY KEY)");
        createSource("large");
        // More rows than the connector buffers, so the snapshot must wait for it.
        shop.source.run("INSERT INTO large SELECT generate_series(1, 30000)");
        sql.run("FLUSH");
        String waiting = "SELECT relation FROM pg_locks WHERE NOT granted";
        try (SqlConnection gate = shop.connect();
                SqlConnection maintenance = shop.connect();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            String table = shop.source.run("SELECT 'large'::regclass::oid").getFirst();
            gate.run("BEGIN; LOCK large");
            Future<?> snapshot = threads.submit(() -> sql.run("ALTER SOURCE db REFRESH TABLE large"));
            shop.source.await(
                    "SELECT DISTINCT w.relation FROM pg_locks w JOIN pg_locks h USING (pid)"
                            + " WHERE NOT w.granted AND h.relation = " + PG_CLASS,
                    List.of(table));
            Future<?> vacuum = threads.submit(() -> maintenance.run("VACUUM FULL pg_class"));
            shop.source.await(waiting + " AND mode = 'AccessExclusiveLock'", List.of(PG_CLASS));
            gate.run("COMMIT");
            snapshot.get();
            vacuum.get();
        }
        assertExact("SELECT count(*), sum(id) FROM db.large");
    }

    @Test
    void oddNamesAndValuesArriveAsTheyAre() throws Exception {
        String text = "__debezium_unavailable_value";
        shop.source.run("CREATE TABLE \"padded \" (id int PRIMARY KEY, v text); INSERT INTO \"padded \" VALUES (1, '"
                + text + "')");
        createSource("customers");
        sql.run("ALTER SOURCE db ADD TABLE \"padded \"");
        sql.run("CREATE SINK \"<b>\" FROM db.\"padded \" INTO '" + shop.url("reports") + "'");
        shop.reports.await("TABLE \"padded \"", List.of("1|" + text));

        shop.source.run("CREATE TABLE \"two\nlines\" (id int PRIMARY KEY)");
        sql.run("ALTER SOURCE db ADD TABLE \"two\nlines\"");
        assertThat(Files.readString(log)).contains("two\n  lines").doesNotContain("\nlines");
    }

    @Test
    void aTableWhosePoliciesHideRowsIsRejected() throws Exception {
        shop.source.run("""
     CREATE ROLE tenant LOGIN REPLICATION; GRANT CREATE ON DATABASE shop TO tenant;
     CREATE TABLE guarded (id int PRIMARY KEY); INSERT INTO guarded VALUES (1), (2);
     ALTER TABLE guarded OWNER TO tenant, ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
     CREATE POLICY one ON guarded USING (id = 1); CREATE POLICY nothing ON guarded USING (false)\
     """);
        String create = "CREATE SOURCE db FROM '" + shop.url("shop").replaceFirst("//.*@", "//tenant@")
                + "' WITH (tables = 'guarded')";
        assertThatThrownBy(() -> sql.run(create)).hasMessageContaining("BYPASSRLS");
        shop.source.run("CREATE POLICY everything ON guarded TO tenant USING (true)");
        sql.run(create);
        assertExact("TABLE db.guarded");
    }

    @Test
    void aPublicationThatLeavesChangesOutIsAFindingOrIsMadeUpFor() throws Exception {
        createSource("customers");
        assertExact("TABLE db.customers");
        String publish = "ALTER PUBLICATION "
                + shop.source.run("SELECT pubname FROM pg_publication").getFirst() + " SET (publish = '%s');";
        shop.source.run(publish.formatted("insert"));
        shop.source.run("DELETE FROM customers WHERE id = 2");
        shop.source.run(publish.formatted("insert, update, delete, truncate"));
        sql.await("TABLE db.customers", shop.source.run("TABLE customers"));
        shop.source.run(publish.formatted("insert"));
        node.await("the finding", SqlConnection.LIMIT, () -> findings().contains("leaves changes out"));
    }

    private void awaitCompaction(String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", node.bootstrap()), new StringDeserializer(), new StringDeserializer())) {
            node.await(
                    "compaction",
                    SqlConnection.LIMIT,
                    () -> consumer.beginningOffsets(List.of(partition)).get(partition) > 1000);
        }
    }

    private String findings() {
        return assertDoesNotThrow(() -> node.get("/status")).get("health").toString();
    }
}
