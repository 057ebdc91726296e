package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SqlConnection;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The language on a secured node. WorkloadTest covers its breadth in a simulation. */
@Tag(Suite.E2E)
class SqlLanguageIT {

    private static final int PORT = Millrace.freePort();
    private static final String TABLES = """
            CREATE TABLE customers (id int PRIMARY KEY, name text, born date);
            CREATE TABLE orders (id int PRIMARY KEY, customer int, total numeric(8, 2), took interval, items jsonb);
            INSERT INTO customers VALUES (1, 'Ann', '1990-02-03'), (2, 'Bob', NULL), (3, 'Cy', '2001-12-31');
            INSERT INTO orders VALUES (1, 1, 1200.5, '1 day 02:03', '[{"sku": "a", "n": 1}, {"sku": "b", "n": 3}]'),
              (2, 1, 7, '-00:05', '[]'), (3, 2, 7, '3 hours', '[{"sku": "a", "n": 2}]'), (4, 9, 5, NULL, NULL)
            """;
    private static final String CHANGES = """
            INSERT INTO orders VALUES (5, 3, 7, '2 days', '[{"sku": "c", "n": 5}]');
            UPDATE orders SET customer = 2, total = 8 WHERE id = 2;
            UPDATE customers SET name = 'Anna' WHERE id = 1;
            DELETE FROM orders WHERE id = 1
            """;
    private static final List<String> QUERIES =
            List.of("""
            SELECT id, (SELECT name FROM customers c WHERE c.id = o.customer), to_char(total, 'FM9,990.00') AS total,
              to_char(took, 'DD HH24:MI') AS took, took + make_interval(days => 1) AS due,
              jsonb_path_query_array(items, '$[*] ? (@.n > 1).sku') AS skus, i.*
            FROM orders o LEFT JOIN jsonb_to_recordset(items) AS i(sku text, n int) ON true
            """, """
            SELECT name, latest.total, ARRAY(SELECT id FROM orders WHERE customer = c.id ORDER BY id) AS ids,
              (SELECT took FROM orders WHERE customer = c.id ORDER BY id LIMIT 1), age(born) > '20 years' AS adult
            FROM customers c
              LEFT JOIN LATERAL (SELECT total FROM orders WHERE customer = c.id ORDER BY id DESC LIMIT 1) latest ON true
            """, """
            SELECT json_agg(o ORDER BY id), count(DISTINCT (customer, total)), corr(total, id)::real,
              percentile_cont(0.5) WITHIN GROUP (ORDER BY took) AS median,
              percentile_disc(ARRAY[0.1, 0.9]) WITHIN GROUP (ORDER BY total) AS range
            FROM orders o
            """, "SELECT id FROM orders ORDER BY total FETCH FIRST 2 ROWS WITH TIES");

    @TempDir
    static Path directory;

    private static SecuredNode node;

    @BeforeAll
    static void start() throws Exception {
        node = SecuredNode.start(directory, Map.of(), "--set", "sql.listen=127.0.0.1:" + PORT);
        node.addUser("ann", ", \"read\": [\"salary\", \"sales\", \"sale\"]");
        node.await(
                "SQL", () -> node.send("ann", "POST", "/sql", "{\"sql\": \"\"}").statusCode() == 200);
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    private static SqlConnection connect(String user) throws Exception {
        return SqlConnection.to(PORT, "millrace?sslmode=require&user=" + user + "&password=" + node.password(user));
    }

    @Test
    void everydayViewsEqualPostgresUnderChanges() throws Exception {
        try (EmbeddedPostgres server = EmbeddedPostgres.start(directory.resolve("postgres"));
                SqlConnection postgres = SqlConnection.to(server, "postgres");
                SqlConnection sql = connect(SecuredNode.ADMIN)) {
            run(TABLES, postgres, sql);
            for (int i = 0; i < QUERIES.size(); i++) {
                sql.run("CREATE MATERIALIZED VIEW v" + i + " AS " + QUERIES.get(i));
            }
            compare(postgres, sql);
            run(CHANGES, postgres, sql);
            compare(postgres, sql);
            sql.assertFails("ALTER TABLE orders ADD note text", "0A000");
        }
    }

    private static void run(String statements, SqlConnection postgres, SqlConnection sql) throws SQLException {
        for (String statement : statements.split(";")) {
            postgres.run(statement);
            sql.run(statement);
        }
    }

    private static void compare(SqlConnection postgres, SqlConnection sql) throws SQLException {
        sql.run("FLUSH");
        for (int i = 0; i < QUERIES.size(); i++) {
            assertThat(postgres.run(QUERIES.get(i)))
                    .as(QUERIES.get(i))
                    .isEqualTo(sql.run(QUERIES.get(i)))
                    .isEqualTo(sql.run("TABLE v" + i));
        }
    }

    @Test
    void onlyNamesThatTheUserMayDescribeAreSuggested() throws Exception {
        try (SqlConnection admin = connect(SecuredNode.ADMIN);
                SqlConnection ann = connect("ann")) {
            admin.run("CREATE TABLE salary2 (id int PRIMARY KEY)");
            admin.run("CREATE TABLE sales (id int PRIMARY KEY)");
            for (String statement : List.of("TABLE ", "SHOW CREATE TABLE ")) {
                assertThatThrownBy(() -> admin.run(statement + "salary")).hasMessageContaining("mean \"salary2\"?");
                assertThatThrownBy(() -> ann.run(statement + "sale")).hasMessageContaining("mean \"sales\"?");
                assertThatThrownBy(() -> ann.run(statement + "salary"))
                        .hasMessageContaining("does not exist")
                        .hasMessageNotContaining("salary2");
            }
            assertThatThrownBy(() -> admin.run("DROP TABLE slaes")).hasMessageContaining("mean \"sales\"?");
            assertThatThrownBy(() -> admin.run("CREATE TABLE t (id int) WITH (retension_ms = 2)"))
                    .hasMessageContaining("mean \"retention_ms\"?");
        }
    }
}
