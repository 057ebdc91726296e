package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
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
        sql.run("CREATE VIEW listed AS SELECT * FROM offers");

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
        assertThat(node.get("/jobs")).hasSize(2);
        sql.run("DROP TABLE prices CASCADE");
        assertNothingIsLeft();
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
    @Timeout(value = 1, unit = TimeUnit.HOURS)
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
