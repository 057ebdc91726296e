package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SqlConnection;
import io.millrace.postgres.EmbeddedPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** The two databases of the README's first example, and that example. PostgreSQL is also the judge. */
final class SqlShop implements AutoCloseable {

    static final String PASSWORD = "secret-word";
    static final String TOP = "SELECT c.region, o.id, o.amount FROM shop.orders o"
            + " LEFT JOIN shop.customers c ON c.id = o.customer ORDER BY o.amount DESC, o.id LIMIT 20";

    final SqlConnection source;
    final SqlConnection reports;
    private final EmbeddedPostgres server;
    private final List<String> example;

    SqlShop(Path directory) throws IOException, InterruptedException, SQLException {
        server = EmbeddedPostgres.start(directory.resolve("postgres"));
        try (SqlConnection admin = SqlConnection.to(server, "postgres")) {
            admin.run("CREATE DATABASE shop");
            admin.run("CREATE DATABASE reports");
        }
        source = SqlConnection.to(server, "shop");
        reports = SqlConnection.to(server, "reports");
        // The tables have the same qualified names in the database as in Millrace.
        source.run("""
            CREATE TABLE customers (id int PRIMARY KEY, region text);
            CREATE TABLE orders (id bigint PRIMARY KEY, customer int, amount numeric(10, 2), created timestamptz NOT NULL);
            CREATE SCHEMA shop;
            CREATE VIEW shop.customers AS TABLE customers;
            CREATE VIEW shop.orders AS TABLE orders;
            INSERT INTO customers VALUES (0, 'north'), (1, 'south'), (2, NULL);
            INSERT INTO orders SELECT i, i % 4, i * 1.25, timestamptz '2026-01-01Z' + i * interval '7 s' FROM generate_series(1, 200) i\
            """);
        String readme = Files.readString(Path.of("..", "..", "..", "README.md"));
        example = Stream.of(
                        readme.split("```")[1].replaceFirst("sql", "").strip().split(";"))
                .map(statement -> statement.strip().replace("postgresql://user:password@localhost:5432/", url("")))
                .toList();
        source.run(example.get(1).replace("MATERIALIZED ", ""));
    }

    int port() {
        return server.port();
    }

    String url(String database) {
        return "postgresql://postgres:" + PASSWORD + "@127.0.0.1:" + server.port() + "/" + database;
    }

    /** Stops the server. The sessions of this object end with it. */
    void stopServer() {
        server.stop();
    }

    /** Opens another session on the source database. */
    SqlConnection connect() throws SQLException {
        return SqlConnection.to(server, "shop");
    }

    /** Runs the example up to its subscription. */
    void createPipeline(SqlConnection sql) throws SQLException {
        for (String statement : example.subList(0, 3)) {
            sql.run(statement);
        }
        assertThat(sql.run(example.get(3))).hasSize(10).isEqualTo(source.run(example.get(3)));
    }

    String subscription() {
        return example.get(4);
    }

    void change(Random random, int changes) throws SQLException {
        for (int change = changes; change > 0; change--) {
            int id = random.nextInt(1000);
            source.run(
                    switch (random.nextInt(100)) {
                        case 0 -> change > 80 ? "TRUNCATE orders" : "DELETE FROM orders WHERE id > " + id;
                        case 1, 2, 3 ->
                            "UPDATE customers SET region = nullif('r" + id % 4 + "', 'r0') WHERE id = " + id % 3;
                        default ->
                            "INSERT INTO orders SELECT i, i % 4, " + id + " * 0.25, now() FROM generate_series(" + id
                                    + ", " + id + " + 20) i ON CONFLICT (id) DO UPDATE SET amount = excluded.amount";
                    });
        }
    }

    void assertRevenueIsExact(SqlConnection sql) throws SQLException {
        sql.run("FLUSH");
        List<String> expected = source.run("TABLE revenue");
        assertThat(sql.run("TABLE revenue")).isEqualTo(expected);
        reports.await("SELECT region, minute, orders, total FROM revenue", expected);
    }

    void assertDropLeavesNothing(SqlConnection sql) throws SQLException {
        sql.run("DROP SOURCE shop CASCADE");
        assertThat(source.run(
                        "SELECT slot_name FROM pg_replication_slots UNION ALL SELECT pubname FROM pg_publication"))
                .isEmpty();
        assertThat(sql.run("SHOW TOPICS")).noneMatch(topic -> topic.matches("(sql-)?(shop|revenue|report|top)\\W.*"));
    }

    /** Asks every route that returns the settings of a connector. */
    static void assertPasswordIsHidden(Millrace node) throws IOException, InterruptedException {
        StringBuilder shown = new StringBuilder()
                .append(node.get("/connectors?expand=info&expand=status"))
                .append(node.get("/jobs"));
        for (String connector : node.get("/connectors")
                .valueStream()
                .map(name -> "/connectors/" + name.asText())
                .toList()) {
            String config = node.get(connector + "/config").toString();
            shown.append(config).append(node.get(connector)).append(node.get(connector + "/tasks"));
            shown.append(node.send("PUT", connector + "/config/diff", config.replace("[hidden]", "other")));
            shown.append(node.send(
                    "PUT",
                    "/connector-plugins/"
                            + node.get(connector + "/config")
                                    .get("connector.class")
                                    .asText() + "/config/validate",
                    config));
            assertThat(node.send("PUT", connector + "/config/diff", config)
                            .get("effect")
                            .asText())
                    .isEqualTo("NONE");
        }
        assertThat(shown + node.output()).contains("postgres:[hidden]@").doesNotContain(PASSWORD);
    }

    @Override
    public void close() throws SQLException {
        try (server;
                source;
                reports) {
            // Closes all three.
        }
    }
}
