package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Views are replaced, objects are renamed, and parts of a pipeline are paused, while the rest runs. */
@Tag(Suite.SEEDED)
class SqlChangesIT {

    private static final int PORT = Millrace.freePort();

    @TempDir
    static Path directory;

    private static Millrace node;
    private static SqlConnection sql;
    private static SqlShop shop;

    @BeforeAll
    static void startAll() throws Exception {
        shop = new SqlShop(directory);
        start();
    }

    private static void start() throws SQLException {
        node = Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + PORT);
        sql = SqlConnection.to(node, PORT);
    }

    @AfterAll
    static void stop() throws SQLException {
        node.close();
        shop.close();
    }

    @Test
    @Tag(Suite.E2E)
    void readersOfAReplacedViewReceiveOnlyTheDifferences() throws Exception {
        sql.run("CREATE TABLE prices (id int PRIMARY KEY, cents int NOT NULL)");
        sql.run("INSERT INTO prices VALUES (1, 100), (2, 200), (3, 300)");
        String replace = "CREATE OR REPLACE MATERIALIZED VIEW offers AS SELECT ";
        sql.run(replace + "id, cents FROM prices WHERE id < 3");
        sql.run("CREATE MATERIALIZED VIEW copied AS SELECT * FROM offers");
        sql.run("CREATE VIEW listed AS SELECT * FROM offers; CREATE INDEX by_cents ON offers (cents)");

        sql.assertFails(replace + "cents, id FROM prices", "42P16");
        sql.assertFails(replace + "id, cents * 1.1 AS cents FROM prices", "42P16");
        sql.assertFails(replace + "id / 2 AS id, cents FROM prices", "42P16");
        sql.assertFails(replace + "id, cents FROM copied", "42P17");
        sql.assertFails(replace + "id, cents / (id - 2) AS cents FROM prices", "55000");
        assertThat(sql.run("SHOW MATERIALIZED VIEWS"))
                .allMatch(row -> row.matches(".*\\|RUNNING\\|.*\\|null\\|transactional"));

        try (SqlConnection subscriber = SqlConnection.to(node, PORT);
                Statement statement = subscriber.jdbc().createStatement()) {
            subscriber.jdbc().setAutoCommit(false);
            statement.setFetchSize(1);
            ResultSet changes = statement.executeQuery("SUBSCRIBE offers WITH (progress = true)");
            assertThat(batch(changes)).containsExactly("+1:100", "+2:200");
            sql.run(replace + "id, cents FROM prices WHERE id > 1");
            assertThat(batch(changes)).containsExactly("+3:300", "-1:100");
        }
        assertThat(sql.run("TABLE copied")).containsExactly("2|200", "3|300");

        sql.run(replace + "id, nullif(cents, 200) AS cents, cents / 100 AS euros FROM prices");
        assertThat(sql.run("TABLE offers")).containsExactly("1|100|1", "2|null|2", "3|300|3");
        assertThat(sql.run("TABLE copied")).containsExactly("1|100", "2|null", "3|300");
        assertThat(sql.run("TABLE listed")).isEqualTo(sql.run("TABLE copied"));
        assertThat(sql.run("SELECT id FROM offers WHERE cents = 300")).containsExactly("3");
        sql.run("DROP INDEX by_cents");
        assertThat(node.get("/jobs")).hasSize(2);
        sql.run("DROP TABLE prices CASCADE");
        assertNothingIsLeft();
    }

    @Test
    @Tag(Suite.E2E)
    void dependentsAndIndexesFollowARenameAndTheOldNameIsFree() throws Exception {
        sql.run("CREATE TABLE a (id int PRIMARY KEY, n int); CREATE INDEX by_n ON a (n); INSERT INTO a VALUES (1, 10)");
        sql.run("CREATE VIEW plain AS SELECT a.n FROM a; CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM plain");
        sql.assertFails("ALTER TABLE a RENAME TO total", "42P07");
        sql.assertFails("ALTER TABLE a RENAME TO by_n", "42P07");
        sql.assertFails("ALTER VIEW a RENAME TO b", "42809");
        assertThat(sql.notices("ALTER TABLE IF EXISTS absent RENAME TO b")).contains("skipping");

        sql.run("ALTER TABLE a RENAME TO b; ALTER VIEW plain RENAME TO p; ALTER MATERIALIZED VIEW total RENAME TO t");
        sql.assertFails("TABLE a", "42P01");
        assertThatThrownBy(() -> sql.run("INSERT INTO b VALUES (1, 0)")).hasMessageContaining("\"b\"");
        assertThat(sql.notices("CREATE TABLE a (id int PRIMARY KEY, n int)")).contains("a-2");
        sql.run("INSERT INTO a VALUES (1, 1); INSERT INTO b VALUES (2, 20)");
        sql.run("CREATE MATERIALIZED VIEW total AS SELECT sum(n) FROM a; FLUSH");
        assertThat(sql.run("SELECT * FROM t, total")).containsExactly("30|1");
        assertThat(sql.run("SELECT id FROM b WHERE n = 20")).containsExactly("2");

        sql.run("CREATE OR REPLACE MATERIALIZED VIEW t AS SELECT sum(2 * n) FROM p");
        assertThat(sql.run("TABLE t")).containsExactly("60");
        sql.run("DROP INDEX by_n; DROP TABLE a, b CASCADE");
        assertNothingIsLeft();
    }

    @Test
    @Tag(Suite.E2E)
    void aPausedPipelineSaysSoAndCatchesUpUnderItsNewNames() throws Exception {
        Random random = new Random(Seed.get());
        shop.createPipeline(sql);
        shop.assertRevenueIsExact(sql);
        List<String> before = sql.run("TABLE revenue");
        sql.run("ALTER MATERIALIZED VIEW revenue PAUSE; ALTER SINK report PAUSE");
        shop.change(random, 10);
        assertThat(sql.notices("FLUSH")).contains("revenue, which is paused");
        assertThat(sql.notices("TABLE revenue")).contains("stale", "ALTER MATERIALIZED VIEW revenue RESUME");
        assertThat(sql.run("TABLE revenue")).isEqualTo(before);
        sql.run("ALTER SOURCE shop PAUSE; ALTER SOURCE shop RENAME TO store; ALTER SINK report RENAME TO export");
        shop.change(random, 10);

        node.kill();
        start();
        for (String kind : List.of("SOURCES", "MATERIALIZED VIEWS", "SINKS")) {
            assertThat(sql.run("SHOW " + kind)).singleElement().asString().contains("|PAUSED|");
        }
        assertThat(sql.notices("TABLE store.orders")).contains("ALTER SOURCE store RESUME");
        node.await("the finding", SqlConnection.LIMIT, () -> status().contains("ALTER SINK export RESUME"));
        sql.run("ALTER SOURCE store RESUME; ALTER MATERIALIZED VIEW revenue RESUME; ALTER SINK export RESUME");
        shop.assertRevenueIsExact(sql);

        sql.run("ALTER SOURCE store RENAME TO shop");
        shop.source.run("ALTER TABLE customers ADD note text");
        shop.change(random, 10);
        shop.assertRevenueIsExact(sql);
        sql.run("ALTER SOURCE shop PAUSE");
        shop.assertDropLeavesNothing(sql);
    }

    @Test
    void aViewWithTheCurrentTimeIsReplacedWhileADependentIsPaused() throws Exception {
        sql.run("CREATE TABLE events (id int PRIMARY KEY, at timestamptz NOT NULL)");
        sql.run("INSERT INTO events VALUES (1, now() - interval '1 hour'), (2, now() - interval '3 days')");
        String replace = "CREATE OR REPLACE MATERIALIZED VIEW recent AS SELECT id FROM events WHERE ";
        sql.run(replace + "id = 0");
        sql.run("CREATE MATERIALIZED VIEW counted AS SELECT count(*) FROM recent");
        sql.run(replace + "at > now() - interval '1 day'");
        assertThat(sql.run("SELECT * FROM recent, counted")).containsExactly("1|1");

        sql.run("ALTER MATERIALIZED VIEW counted PAUSE");
        assertThat(sql.notices(replace + "at > now() - interval '7 days'")).contains("counted, which is paused");
        assertThat(sql.run("TABLE recent")).containsExactly("1", "2");
        assertThat(sql.run("TABLE counted")).containsExactly("1");
        sql.run("ALTER MATERIALIZED VIEW counted RESUME; FLUSH");
        assertThat(sql.run("TABLE counted")).containsExactly("2");

        sql.run("INSERT INTO events VALUES (3, now() - interval '7 days' + interval '1 second'); FLUSH");
        sql.await("TABLE counted", List.of("2"));
        sql.run(replace + "id = 3");
        assertThat(sql.run("SELECT * FROM recent, counted")).containsExactly("3|1");
        sql.run("DROP TABLE events CASCADE");
        assertNothingIsLeft();
    }

    private static String status() {
        try {
            return node.get("/status").toString();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static List<String> batch(ResultSet changes) throws SQLException {
        List<String> rows = new ArrayList<>();
        while (changes.next() && !changes.getString(1).equals("=")) {
            rows.add(changes.getString(1) + changes.getString(2) + ":" + changes.getString(3));
        }
        return rows.stream().sorted().toList();
    }

    private static void assertNothingIsLeft() throws Exception {
        assertThat(node.get("/jobs")).isEmpty();
        assertThat(sql.run("SHOW TOPICS")).noneMatch(topic -> topic.startsWith("sql-"));
    }

    @Test
    @Tag(Suite.E2E)
    void aSwapUnderLoadWithAKillLeavesTheSinkExact() throws Exception {
        swapAndKill(new Random(Seed.get()), 1);
    }

    @Test
    @Tag(Suite.SEARCH)
    @Timeout(value = 3, unit = TimeUnit.HOURS)
    void killsInEveryPhaseOfASwap() throws Exception {
        swapAndKill(new Random(Seed.get()), Integer.getInteger("swaps", 50));
    }

    private static void swapAndKill(Random random, int swaps) throws Exception {
        try (SqlLedger ledger = new SqlLedger(shop, sql, PORT, 2)) {
            for (int i = 0; i < swaps; i++) {
                ledger.run(random, 10);
                ledger.beginSwap(sql);
                ledger.transact(random, random.nextInt(30));
                if (random.nextBoolean()) {
                    ledger.transactUntilSwitch(sql, random);
                }
                node.kill();
                ledger.transact(random, 5);
                start();
                ledger.transactUntilSwitch(sql, random);
                ledger.awaitReaders(node);
            }
            ledger.drop(sql);
        }
        assertNothingIsLeft();
    }
}
