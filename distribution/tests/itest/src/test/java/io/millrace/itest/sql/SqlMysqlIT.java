package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.MySqlServer;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A source and a sink on MariaDB and MySQL, which are also the judges. */
class SqlMysqlIT {

    private static final String COLUMNS =
            "id, flag, big, price, ratio, name, level, day, moment, instant, clock, image";

    @TempDir
    Path directory;

    @Test
    @Tag(Suite.E2E)
    void mariaDb() throws Exception {
        try (MySqlServer server = MySqlServer.startMariaDb(directory)) {
            exercise(server, "mariadb");
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void mySql() throws Exception {
        try (MySqlServer server = MySqlServer.start(directory)) {
            exercise(server, "mysql");
        }
    }

    private void exercise(MySqlServer server, String kind) throws Exception {
        String row =
                "INSERT INTO shop.items VALUES (%d, true, 18446744073709551615, 1.25, 0.5, 'é', 'high', '2026-01-02', '2026-01-02 03:04:05.123', '2026-01-02 03:04:05', '10:11:12', x'00ff')";
        server.run(
                "CREATE DATABASE shop CHARACTER SET utf8mb4",
                "CREATE DATABASE reports",
                """
            CREATE TABLE shop.items (id int PRIMARY KEY, flag boolean, big bigint unsigned, price decimal(6, 2), ratio float, name varchar(9),
              level enum('low', 'high'), day date, moment datetime(3), instant timestamp NULL, clock time, image blob)\
            """,
                "CREATE TABLE shop.later (id int PRIMARY KEY)",
                "INSERT INTO shop.later VALUES (1)",
                row.formatted(1));
        int port = Millrace.freePort();
        String url = kind + "://root@" + server.address();
        try (Millrace node = Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + port);
                SqlConnection sql = SqlConnection.to(node, port)) {
            installPlugin(node);
            sql.run("CREATE SOURCE shop FROM '" + url + "/shop' WITH (tables = 'items')");
            sql.run(
                    "CREATE MATERIALIZED VIEW total AS SELECT sum(price), max(level), count(*) > 0 AS filled FROM shop.items");
            sql.run("CREATE SINK copied FROM shop.items INTO '" + url + "/reports'");
            sql.run("CREATE SINK summed FROM total INTO '" + url + "/reports'");
            server.run(
                    row.formatted(2),
                    row.formatted(3),
                    "INSERT INTO shop.items (id, level) VALUES (4, 'low')",
                    "DELETE FROM shop.items WHERE id = 3",
                    "FLUSH BINARY LOGS");
            sql.run("FLUSH");
            assertThat(sql.run("TABLE total")).containsExactly("2.50|high|t");
            awaitCopy(node, server, 3);
            sql.run("ALTER SOURCE shop ADD TABLE later");
            assertThat(sql.run("TABLE shop.later")).containsExactly("1");
            if (kind.equals("mariadb")) {
                server.run("ALTER TABLE shop.later ADD a int DEFAULT 0", "INSERT INTO shop.later VALUES (2, 0)");
                sql.run("FLUSH");
                server.run("ALTER IGNORE TABLE shop.later ADD UNIQUE (a)");
                sql.await("TABLE shop.later", List.of("1|0"));
            }
            node.kill();
        }
        server.run(
                "ALTER TABLE shop.items MODIFY price decimal(9, 4), ADD extra boolean DEFAULT true",
                "UPDATE shop.items SET price = 0.0001 WHERE id = 1",
                "DROP TABLE shop.later");
        try (Millrace node = Millrace.start(directory.resolve("data"), "--set", "sql.listen=127.0.0.1:" + port);
                SqlConnection sql = SqlConnection.to(node, port)) {
            sql.await("TABLE total", List.of("1.2501|high|t"));
            server.run("INSERT INTO shop.items (id) VALUES (5)");
            sql.await("SELECT sum(extra) FROM shop.items", List.of("4"));
            awaitCopy(node, server, 4);
            node.await(
                    "the total",
                    SqlConnection.LIMIT,
                    () -> server.column("SELECT count(*) FROM reports.total WHERE filled AND `sum` = 1.2501")
                            .equals(List.of("1")));
            // The connector restarts without that table, and is reported instead if that takes long.
            node.await(
                    "the dropped table to be reported",
                    SqlConnection.LIMIT,
                    () -> assertDoesNotThrow(() -> sql.run("SHOW SOURCES"))
                            .getFirst()
                            .contains("table shop.later was dropped"));
            sql.run("DROP SOURCE shop CASCADE");
        }
    }

    private static void awaitCopy(Millrace node, MySqlServer server, int rows) {
        String same = Stream.of(COLUMNS.split(", "))
                .map(name -> "a.%s <=> b.%1$s".formatted(name))
                .collect(Collectors.joining(" AND "));
        node.await(
                "the copy",
                SqlConnection.LIMIT,
                () -> server.column(
                                "SELECT concat(count(*), ' ', count(b.id)) FROM reports.items a LEFT JOIN shop.items b ON "
                                        + same)
                        .equals(List.of(rows + " " + rows)));
    }

    /** Debezium's archive for MySQL has all that its MariaDB connector needs, except the driver. */
    private void installPlugin(Millrace node) throws Exception {
        assertThat(new ProcessBuilder(
                                "tar",
                                "xzf",
                                "target/plugins/debezium-connector-mysql-plugin.tar.gz",
                                "-C",
                                directory.toString())
                        .start()
                        .waitFor())
                .isZero();
        Path plugin = directory.resolve("debezium-connector-mysql");
        for (Path jar : List.of(
                Path.of("target/plugins/debezium-connector-mariadb.jar"),
                Path.of(org.mariadb.jdbc.Driver.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI()))) {
            Files.copy(jar, plugin.resolve(jar.getFileName()));
        }
        assertThat(Millrace.command(SqlConnection.LIMIT, "plugin", "install", plugin.toString(), "--url", node.url())
                        .output())
                .contains("ACTIVE");
    }
}
