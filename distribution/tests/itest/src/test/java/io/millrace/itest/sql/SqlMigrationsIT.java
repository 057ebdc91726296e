package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Migrations that leave no trace in the catalog, and their effect on readers that have no job. */
@Tag(Suite.E2E)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SqlMigrationsIT {

    private final int port = Millrace.freePort();
    private SqlShop shop;
    private Millrace node;
    private SqlConnection sql;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        shop = new SqlShop(directory);
        node = Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + port);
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
        sql.run("CREATE SOURCE db FROM '" + shop.url("shop") + "' WITH (tables = '" + tables + "'); FLUSH");
    }

    private void assertExact(String query) throws SQLException {
        sql.run("FLUSH");
        assertThat(sql.run(query)).as(query).isEqualTo(shop.source.run(query.replace("db.", "")));
    }

    @Test
    void aChangeThatIsUndoneInItsTransactionLeavesNoWrongRow() throws SQLException {
        List<String> tables = List.of("renumbered", "indexed", "keyless", "parted");
        shop.source.run("""
            CREATE TABLE renumbered (id int PRIMARY KEY, u int NOT NULL);
            CREATE TABLE indexed (id int PRIMARY KEY, u int NOT NULL UNIQUE);
            CREATE TABLE keyless (id int, u int NOT NULL UNIQUE);
            ALTER TABLE keyless REPLICA IDENTITY FULL;
            CREATE TABLE parted (id int PRIMARY KEY, u int) PARTITION BY RANGE (id);
            CREATE TABLE lasting PARTITION OF parted FOR VALUES FROM (0) TO (10)\
            """);
        for (String table : tables) {
            shop.source.run("INSERT INTO " + table + " VALUES (1, 10), (2, 20)");
        }
        createSource(String.join(", ", tables));
        String all = "TABLE db." + String.join(" UNION ALL TABLE db.", tables);
        sql.run("CREATE MATERIALIZED VIEW everything AS " + all);

        shop.source.run("""
            BEGIN;
            ALTER TABLE renumbered REPLICA IDENTITY FULL, DROP CONSTRAINT renumbered_pkey;
            UPDATE renumbered SET id = id + 1;
            ALTER TABLE renumbered ADD PRIMARY KEY (id);
            ALTER TABLE indexed REPLICA IDENTITY USING INDEX indexed_u_key;
            UPDATE indexed SET id = 6 WHERE id = 2;
            DELETE FROM indexed WHERE id = 1;
            ALTER TABLE indexed REPLICA IDENTITY DEFAULT;
            ALTER TABLE keyless REPLICA IDENTITY USING INDEX keyless_u_key;
            UPDATE keyless SET id = 6 WHERE id = 2;
            DELETE FROM keyless WHERE id = 1;
            ALTER TABLE keyless REPLICA IDENTITY FULL;
            CREATE TABLE brief PARTITION OF parted DEFAULT;
            INSERT INTO parted VALUES (11, 110);
            DROP TABLE brief;
            COMMIT\
            """);

        for (String table : tables) {
            assertExact("TABLE db." + table);
        }
        assertThat(sql.run("TABLE everything")).isEqualTo(shop.source.run(all.replace("db.", "")));

        shop.source.run("""
            BEGIN;
            ALTER TABLE lasting ALTER u SET NOT NULL, ADD UNIQUE (u);
            ALTER TABLE lasting REPLICA IDENTITY USING INDEX lasting_u_key;
            UPDATE parted SET id = 3 WHERE id = 2;
            ALTER TABLE lasting REPLICA IDENTITY DEFAULT;
            COMMIT\
            """);
        assertExact(all);

        String offsets = "SELECT _offset FROM db.parted WHERE id = 1 UNION ALL SELECT _offset FROM db.indexed";
        List<String> before = sql.run(offsets);
        shop.source.run("REINDEX TABLE CONCURRENTLY indexed");
        shop.source.run("ANALYZE; UPDATE parted SET u = 0 WHERE id = 3");
        assertExact(all);
        assertThat(sql.run(offsets)).as("maintenance takes no snapshot").isEqualTo(before);
    }

    @Test
    void theRowsOfAnAttachedPartitionArriveWithTheirTransaction() throws SQLException {
        shop.source.run("""
            CREATE TABLE pending (id int PRIMARY KEY);
            CREATE TABLE booked (id int PRIMARY KEY) PARTITION BY RANGE (id);
            CREATE TABLE later PARTITION OF booked FOR VALUES FROM (10) TO (99) PARTITION BY RANGE (id);
            CREATE TABLE latest PARTITION OF later FOR VALUES FROM (50) TO (99);
            INSERT INTO pending VALUES (1), (11)\
            """);
        createSource("pending, booked");
        String move = """
            BEGIN;
            CREATE TABLE part_%1$d (id int PRIMARY KEY);
            INSERT INTO part_%1$d VALUES (%1$d);
            DELETE FROM pending WHERE id = %1$d;
            ALTER TABLE %2$s ATTACH PARTITION part_%1$d FOR VALUES FROM (%1$d) TO (%1$d + 1);
            COMMIT\
            """;
        for (String transaction : List.of(move.formatted(1, "booked"), move.formatted(11, "later"))) {
            shop.source.run(transaction);
            assertExact("TABLE db.pending UNION ALL TABLE db.booked");
        }
    }

    @Test
    void domainsOverEnumsAreReadAndARenamedLabelIsReported() throws SQLException {
        shop.source.run("""
            CREATE TYPE unused AS ENUM ();
            CREATE TYPE mood AS ENUM ('sad', 'glad');
            CREATE DOMAIN known_mood AS mood;
            CREATE TABLE people (id int PRIMARY KEY, plain mood, known known_mood DEFAULT 'sad');
            INSERT INTO people VALUES (1, 'glad', 'glad')\
            """);
        createSource("people");
        shop.source.run("CREATE DOMAIN later_mood AS mood; ALTER TABLE people ADD later later_mood");
        shop.source.run("INSERT INTO people VALUES (2, 'sad', 'sad', 'glad'), (3, NULL, NULL, NULL)");
        assertExact("TABLE db.people");
        sql.run("CREATE VIEW glad AS SELECT id FROM db.people WHERE plain = 'glad'");
        assertThat(sql.notices("TABLE glad")).doesNotContain("labels");

        shop.source.run("ALTER TYPE mood RENAME VALUE 'glad' TO 'happy'");
        assertExact("TABLE db.people");

        assertThat(sql.notices("TABLE glad")).contains("view \"glad\"", "none of its labels [sad, happy]");
        assertThat(sql.notices("SELECT id FROM db.people WHERE plain IN ('sad', 'glad')"))
                .contains("none of its labels");
    }

    @Test
    void aPlainViewDoesNotReadTheColumnThatTookAName() throws SQLException {
        shop.source.run("CREATE TABLE fees (id int PRIMARY KEY, fee int); INSERT INTO fees VALUES (1, 5)");
        createSource("fees");
        sql.run("CREATE VIEW named AS SELECT fee FROM db.fees; CREATE VIEW starred AS TABLE db.fees;"
                + " CREATE VIEW unaffected AS SELECT id FROM db.fees");

        shop.source.run("ALTER TABLE fees RENAME fee TO old_fee; ALTER TABLE fees ADD fee int");
        assertExact("TABLE db.fees");

        assertThatThrownBy(() -> sql.run("TABLE named")).hasMessageContainingAll("\"fee\"", "create it again");
        assertThatThrownBy(() -> sql.run("TABLE starred")).hasMessageContaining("create it again");
        assertThat(sql.run("TABLE unaffected")).containsExactly("1");
    }

    @Test
    void aSubscriptionRoundsNoValueOfAWidenedColumn() throws SQLException {
        shop.source.run("CREATE TABLE rates (id int PRIMARY KEY, exact numeric(4, 2), whole int, rough real)");
        createSource("rates");
        try (SqlConnection exact = subscribe("exact");
                SqlConnection whole = subscribe("whole");
                SqlConnection rough = subscribe("rough")) {
            shop.source.run(
                    "ALTER TABLE rates ALTER exact TYPE numeric(9, 4), ALTER whole TYPE bigint, ALTER rough TYPE float8");
            shop.source.run("INSERT INTO rates VALUES (1, 2.0045, 5e9, 0.123456789012)");

            assertThat(exact.run("FETCH changes")).containsExactly("+|2.0045");
            assertThatThrownBy(() -> whole.run("FETCH changes")).hasMessageContaining("is now bigint; subscribe again");
            assertThatThrownBy(() -> rough.run("FETCH changes"))
                    .hasMessageContaining("is now double precision; subscribe again");
        }
    }

    @Test
    void aQueryOnATableAndItsViewWaitsForTheRebuild() throws SQLException {
        shop.source.run("CREATE TABLE dues (id int PRIMARY KEY, n int); INSERT INTO dues VALUES (1, 1)");
        createSource("dues");
        sql.run("CREATE MATERIALIZED VIEW due AS SELECT sum(n) FROM db.dues");
        String query = "SELECT n::text, sum::text FROM db.dues, due";

        // The lock keeps the new snapshot from starting.
        sql.run("ALTER SOURCE db PAUSE");
        shop.source.run("ALTER TABLE dues ALTER n TYPE numeric USING 1.5");
        shop.source.run("BEGIN; LOCK TABLE dues");
        try {
            sql.run("ALTER SOURCE db RESUME");
            node.await(
                    "the view to wait",
                    SqlConnection.LIMIT,
                    () -> assertDoesNotThrow(() -> sql.run("SHOW MATERIALIZED VIEWS"))
                            .toString()
                            .contains("is now numeric"));
            sql.run("SET statement_timeout = '6s'");
            sql.assertFails(query, "57014");
            node.await(
                    "the finding",
                    SqlConnection.LIMIT,
                    () -> assertDoesNotThrow(() -> node.get("/status"))
                            .toString()
                            .contains("its snapshot waits for a lock on table dues"));
        } finally {
            shop.source.run("COMMIT");
            sql.run("RESET statement_timeout");
        }
        sql.await(query, List.of("1.5|1.5"));
    }

    private SqlConnection subscribe(String column) throws SQLException {
        sql.run("CREATE MATERIALIZED VIEW %s AS SELECT %1$s FROM db.rates".formatted(column));
        SqlConnection session = SqlConnection.to(node, port);
        session.run("BEGIN; DECLARE changes CURSOR FOR SUBSCRIBE " + column + " WITH (progress = true); FETCH changes");
        return session;
    }
}
