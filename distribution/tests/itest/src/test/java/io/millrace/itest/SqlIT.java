package io.millrace.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pipelines in SQL on real nodes, with PostgreSQL at both ends and as the judge. */
@Tag(Suite.SEEDED)
class SqlIT {

    private static final String REVENUE = """
        SELECT c.region, date_trunc('minute', o.created) AS minute, count(*) AS orders, sum(o.amount) AS total
        FROM shop.orders o JOIN shop.customers c ON c.id = o.customer GROUP BY 1, 2\
        """;
    private static final Duration LIMIT = Duration.ofSeconds(180);

    @TempDir
    Path directory;

    private EmbeddedPostgres server;
    private Connection shop;
    private Connection reports;
    private final int sqlPort = Millrace.freePort();

    @BeforeEach
    void createShop() throws Exception {
        server = EmbeddedPostgres.start(directory.resolve("postgres"));
        try (Connection admin = postgres("postgres")) {
            run(admin, "CREATE DATABASE shop");
            run(admin, "CREATE DATABASE reports");
        }
        shop = postgres("shop");
        reports = postgres("reports");
        // The tables have the same qualified names in the database as in Millrace.
        run(shop, """
            CREATE TABLE customers (id int PRIMARY KEY, region text);
            CREATE TABLE orders (id bigint PRIMARY KEY, customer int, amount numeric(10, 2), created timestamptz NOT NULL);
            CREATE SCHEMA shop;
            CREATE VIEW shop.customers AS TABLE customers;
            CREATE VIEW shop.orders AS TABLE orders;
            INSERT INTO customers VALUES (0, 'north'), (1, 'south'), (2, NULL);
            INSERT INTO orders SELECT i, i % 4, i * 1.25, timestamptz '2026-01-01Z' + i * interval '7 s' FROM generate_series(1, 200) i\
            """);
    }

    @AfterEach
    void stopPostgres() throws SQLException {
        shop.close();
        reports.close();
        server.close();
    }

    private Connection postgres(String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database, "postgres", "");
    }

    private String url(String database) {
        return "'postgresql://postgres:secret-word@127.0.0.1:" + server.port() + "/" + database + "'";
    }

    private Millrace start() {
        Millrace node = Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + sqlPort);
        node.await("the SQL listener", LIMIT, () -> {
            try (Connection _ = millrace()) {
                return true;
            } catch (SQLException _) {
                return false;
            }
        });
        return node;
    }

    private Connection millrace() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + sqlPort + "/millrace?socketTimeout=" + LIMIT.toSeconds(), "test", "");
    }

    /** Returns the sorted rows of the first statement, with the values of each joined by bars. */
    private static List<String> run(Connection connection, String sql) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet result = statement.getResultSet();
                while (result.next()) {
                    List<String> values = new ArrayList<>();
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        values.add(result.getString(i));
                    }
                    rows.add(String.join("|", values));
                }
            }
        }
        return rows.stream().sorted().toList();
    }

    private void createPipeline(Connection sql) throws SQLException {
        run(sql, "CREATE SOURCE shop FROM " + url("shop"));
        run(sql, "CREATE MATERIALIZED VIEW revenue AS " + REVENUE);
        run(sql, "CREATE SINK report FROM revenue INTO " + url("reports") + " TABLE revenue");
    }

    private void assertRevenueIsExact(Millrace node, Connection sql) throws SQLException {
        run(sql, "FLUSH");
        List<String> expected = run(shop, REVENUE);
        assertThat(run(sql, "SELECT * FROM revenue")).isEqualTo(expected);
        node.await("the sink's table", LIMIT, () -> {
            try {
                return run(reports, "SELECT region, minute, orders, total FROM revenue")
                        .equals(expected);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private static void assertFails(Connection sql, String statement, String state) {
        assertThatThrownBy(() -> run(sql, statement))
                .isInstanceOfSatisfying(
                        SQLException.class,
                        e -> assertThat(e.getSQLState()).as(e.getMessage()).isEqualTo(state));
    }

    @Test
    void aViewFollowsADatabaseIntoATableAndLeavesNothingBehind() throws Exception {
        try (Millrace node = start();
                Connection sql = millrace()) {
            createPipeline(sql);
            assertThat(run(sql, "SELECT * FROM revenue")).hasSizeGreaterThan(50).isEqualTo(run(shop, REVENUE));
            run(
                    shop,
                    "UPDATE customers SET region = 'west' WHERE id = 1; DELETE FROM orders WHERE id % 3 = 0; UPDATE"
                            + " orders SET id = -id WHERE id < 9");
            assertRevenueIsExact(node, sql);
            run(shop, "TRUNCATE orders; INSERT INTO orders VALUES (1, 2, 0.10, now())");
            assertRevenueIsExact(node, sql);

            assertThat(run(sql, "SHOW CREATE SOURCE shop")
                            + node.output()
                            + run(sql, "SELECT _value FROM _sql_catalog"))
                    .contains("postgresql://postgres:")
                    .doesNotContain("secret-word");
            assertFails(sql, "DROP SOURCE shop", "2BP01");
            run(sql, "DROP SOURCE shop CASCADE");
            assertThat(run(
                            shop,
                            "SELECT slot_name FROM pg_replication_slots UNION ALL SELECT pubname FROM pg_publication"))
                    .isEmpty();
            assertThat(run(sql, "SHOW TOPICS"))
                    .allMatch(topic -> topic.startsWith("connect-") || topic.startsWith("_"));
            assertThat(node.get("/jobs")).isEmpty();
            assertThat(node.get("/connectors")).isEmpty();
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void everySupportedTypeArrivesUnchangedInAViewAndInASink() throws Exception {
        run(shop, """
            CREATE TABLE typed (id int PRIMARY KEY, b bool, i2 int2, f4 float4, f8 float8, n numeric, v varchar(9), y bytea, u uuid, d date, t time(3),
              ts timestamp, t3 timestamp(3), tz timestamptz, i interval, j jsonb, a int[], ta text[], na numeric[], da date[], large text);
            ALTER TABLE typed ALTER large SET STORAGE EXTERNAL\
            """);
        String rows = """
            INSERT INTO typed VALUES (@1, true, -3, 1.1, 1e300, 1.500, 'é"', '\\x00ff', gen_random_uuid(), '1969-12-31', '23:59:59.123', '1900-01-01 00:00:00.000001',
              '2026-01-01 10:00:00.5', now(), '1 year -2 days 03:00:00.5', '{"a": [1.0, null]}', '{1,NULL}', '{"a,b",""}', '{1.10}', '{2026-01-01}', repeat('x', 20000)),
              (@2, NULL, NULL, 'NaN', '-0', -1e-20, '', '', NULL, NULL, NULL, 'infinity', '-infinity', 'infinity', '-1 second', 'null', '{}', NULL, NULL, NULL, NULL)\
            """;
        run(shop, rows.replace("@", ""));
        try (Millrace node = start();
                Connection sql = millrace()) {
            run(sql, "CREATE SOURCE shop FROM " + url("shop") + " WITH (tables = 'typed')");
            run(sql, "CREATE MATERIALIZED VIEW copy AS SELECT * FROM shop.typed");
            run(sql, "CREATE SINK report FROM copy INTO " + url("reports"));
            run(shop, rows.replace("@", "1") + "; UPDATE typed SET i2 = 4");
            run(sql, "FLUSH");

            List<String> expected = run(shop, "TABLE typed");
            assertThat(run(sql, "SELECT * FROM shop.typed")).isEqualTo(expected);
            assertThat(run(sql, "SELECT * FROM copy")).isEqualTo(expected);
            node.await("the sink's table", LIMIT, () -> {
                try {
                    return run(reports, "TABLE copy").equals(expected);
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            });
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void tablesChangeAsInPostgres() throws Exception {
        try (Millrace _ = start();
                Connection sql = millrace()) {
            for (String statement : List.of(
                    "CREATE TABLE keyed (id int PRIMARY KEY, v text NOT NULL DEFAULT 'x')",
                    "CREATE TABLE bag (id int)",
                    "INSERT INTO keyed (id) SELECT generate_series(1, 9)",
                    "INSERT INTO bag SELECT id % 3 FROM keyed",
                    "UPDATE bag SET id = id + 1 WHERE id < 2",
                    "UPDATE keyed SET id = -id, v = 'y' WHERE id > 6",
                    "DELETE FROM bag WHERE id = 1",
                    "INSERT INTO bag VALUES (2), (NULL)")) {
                run(shop, statement);
                run(sql, statement);
            }
            assertFails(sql, "INSERT INTO keyed VALUES (20, 'a'), (1, 'b')", "23505");
            assertFails(sql, "UPDATE keyed SET v = NULL", "23502");
            assertFails(sql, "CREATE TABLE bag (id int)", "42P07");
            assertFails(sql, "CREATE TABLE _schemas (id int)", "42939");
            assertFails(sql, "CREATE SINK s FROM bag INTO TOPIC 'connect-configs'", "42P17");
            String query = "SELECT b.id, k.v FROM bag b FULL JOIN keyed k USING (id)";
            run(sql, "CREATE MATERIALIZED VIEW joined AS " + query);

            assertThat(run(sql, query)).isEqualTo(run(shop, query));
            assertThat(run(sql, "SELECT * FROM joined")).isEqualTo(run(shop, query));
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void viewsAndSinksAreExactAfterKills() throws Exception {
        Random random = new Random(Seed.get());
        String top =
                "SELECT c.region, o.id, o.amount FROM shop.orders o LEFT JOIN shop.customers c ON c.id = o.customer"
                        + " ORDER BY o.amount DESC, o.id LIMIT 20";
        Millrace node = start();
        try {
            try (Connection sql = millrace()) {
                createPipeline(sql);
                run(sql, "CREATE MATERIALIZED VIEW top WITH (partitions = 6) AS " + top);
            }
            for (int kill = 0; kill < Integer.getInteger("millrace.sql.kills", 5); kill++) {
                for (int change = 100 + random.nextInt(300); change > 0; change--) {
                    int id = random.nextInt(1000);
                    run(
                            shop,
                            switch (random.nextInt(100)) {
                                case 0 -> change > 80 ? "TRUNCATE orders" : "DELETE FROM orders WHERE id > " + id;
                                case 1, 2, 3 ->
                                    "UPDATE customers SET region = nullif('r" + id % 4 + "', 'r0') WHERE id = "
                                            + id % 3;
                                default ->
                                    "INSERT INTO orders SELECT i, i % 4, " + id + " * 0.25, now() FROM generate_series("
                                            + id + ", " + id
                                            + " + 20) i ON CONFLICT (id) DO UPDATE SET amount = excluded.amount";
                            });
                }
                node.kill();
                node = start();
                try (Connection sql = millrace()) {
                    assertRevenueIsExact(node, sql);
                    assertThat(run(sql, "SELECT * FROM top")).isEqualTo(run(shop, top));
                }
            }
        } finally {
            node.close();
        }
    }
}
