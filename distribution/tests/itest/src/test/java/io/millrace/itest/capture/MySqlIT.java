package io.millrace.itest.capture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.MySqlServer;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Copies a table with every MySQL type through the CDC connector and through the JDBC source, on a real server. The
 * server itself compares the copies.
 */
@Tag(Suite.COMPAT)
class MySqlIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String TABLE = """
        CREATE TABLE shop.types (id bigint unsigned AUTO_INCREMENT PRIMARY KEY, tiny tinyint, tiny_u tinyint unsigned, flag boolean, small_u smallint unsigned, medium mediumint,
         int_u int unsigned, big_u bigint unsigned, price decimal(20,5), f float, dbl double, b bit(1), bits bit(12), c char(5), v varchar(40), txt longtext, bin varbinary(20), bl blob,
         dt date, dtm datetime(6), ts timestamp(6) NULL, tm time(6), y year, e enum('a','b'), s set('x','y','z'), j json, kept int GENERATED ALWAYS AS (tiny + 1) STORED,
         computed int GENERATED ALWAYS AS (tiny * 2) VIRTUAL, must varchar(10) NOT NULL DEFAULT 'x')\
        """;
    private static final String ROWS = """
        INSERT INTO shop.types (tiny, tiny_u, flag, small_u, medium, int_u, big_u, price, f, dbl, b, bits, c, v, txt, bin, bl, dt, dtm, ts, tm, y, e, s, j) VALUES
         (-128, 255, true, 65535, -8388608, 4294967295, 9223372036854775807, 123456789012345.12345, 1.1, 1e300, 1, b'101010101010', 'abc', 'ü€😀', repeat('long', 5000), x'0001', x'ff00',
          '2026-03-01', '2026-03-01 10:11:12.123456', '2026-03-01 10:11:12.654321', '838:59:59', 2026, 'b', 'x,z', '{"a": [1, 2.50, null], "ü": "x"}'),
         (0, 0, false, 0, 0, 0, 0, 0, 0, 0.1, 0, 0, '', '', '', '', '', '9999-12-31', '1000-01-01', '1970-01-01 00:00:01', '00:00:00', 1901, 'a', '', 'null'),
         (NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL)\
        """;

    @TempDir
    private Path directory;

    @Test
    void everyColumnTypeArrivesThroughCdcAndThroughTheJdbcSource() throws Exception {
        try (MySqlServer server = MySqlServer.start(directory)) {
            server.run(
                    "CREATE DATABASE shop",
                    TABLE,
                    "CREATE DATABASE captured",
                    "CREATE TABLE captured.types LIKE shop.types",
                    "CREATE DATABASE polled",
                    "CREATE TABLE polled.types LIKE shop.types",
                    "CREATE USER app@'%' IDENTIFIED WITH caching_sha2_password BY 'p@ss/word'",
                    "GRANT ALL ON *.* TO app@'%'",
                    ROWS);
            try (Millrace millrace = Millrace.start(directory.resolve("data"))) {
                millrace.awaitPlugin("jdbc");
                millrace.awaitPlugin("cdc");
                millrace.sendFile(
                        "POST",
                        "/plugins?filename=debezium-connector-mysql-plugin.tar.gz",
                        Path.of("target", "plugins", "debezium-connector-mysql-plugin.tar.gz"));
                assertMissingServerSettingIsReported(server, millrace);
                create(millrace, server);
                millrace.await(
                        "the rows from the CDC connector",
                        TIMEOUT,
                        () -> differences(server, "captured").isEmpty());
                millrace.await(
                        "the rows from the JDBC source",
                        TIMEOUT,
                        () -> differences(server, "polled").isEmpty());
                server.run(
                        "UPDATE shop.types SET tiny = 5, txt = 'short', dtm = now(6) WHERE id = 1",
                        "DELETE FROM shop.types WHERE id = 2",
                        "UPDATE shop.types SET id = 20 WHERE id = 3",
                        "INSERT INTO shop.types (tiny) VALUES (9)");
                millrace.await(
                        "the changes from the CDC connector",
                        TIMEOUT,
                        () -> differences(server, "captured").isEmpty());
                millrace.await(
                        "the new row from the JDBC source",
                        TIMEOUT,
                        () -> !server.column("SELECT id FROM polled.types WHERE tiny = 9")
                                .isEmpty());
                server.run("DELETE FROM captured.types");
                millrace.send("POST", "/connectors/capture/signals?type=execute-snapshot", null);
                millrace.await(
                        "the rows of the requested snapshot",
                        TIMEOUT,
                        () -> differences(server, "captured").isEmpty());
                assertDeletesDuringAnInterruptedSnapshotAreCaptured(server, millrace);
            }
        }
    }

    private static void assertDeletesDuringAnInterruptedSnapshotAreCaptured(MySqlServer server, Millrace millrace)
            throws Exception {
        server.run(
                "CREATE TABLE shop.many (id int PRIMARY KEY)",
                "INSERT INTO shop.many WITH RECURSIVE n AS (SELECT 1 i UNION ALL SELECT i + 1 FROM n WHERE i < 1000)"
                        + " SELECT i FROM n",
                "INSERT INTO shop.many SELECT a.id + b.id * 1000 FROM shop.many a, shop.many b WHERE b.id < 20",
                "CREATE TABLE captured.many LIKE shop.many");
        String config = cdcConfig(server)
                .replace("\"types\"", "\"many\"")
                .replace("\"my\"", "\"cut\"")
                .replace("\"capture\"", "\"cut\"");
        millrace.send(
                "PUT",
                "/connectors/cut/config",
                config.replaceFirst("\\{", "{\"max.batch.size\": \"1\", \"max.queue.size\": \"2\", "));
        millrace.send("PUT", "/connectors/to-many/config", sink(server, "captured", "cut.shop.many", "many"));
        millrace.await(
                "the first row",
                TIMEOUT,
                () -> !server.column("SELECT id FROM captured.many WHERE id = 1")
                        .isEmpty());
        millrace.send("PUT", "/connectors/cut/stop", null);
        assertThat(millrace.send("GET", "/connectors/cut/offsets", null).toString())
                .as("the offset of an incomplete snapshot")
                .contains("INITIAL");
        // ALTER TABLE fails if the snapshot left its transaction open. innodb_trx cannot show that: the server does not
        // refresh it while it is polled frequently.
        server.run(
                "DELETE FROM shop.many WHERE id = 1",
                "SET lock_wait_timeout = 60",
                "ALTER TABLE shop.many MODIFY id bigint");
        millrace.send("PUT", "/connectors/cut/config", config);
        millrace.send("PUT", "/connectors/cut/resume", null);
        millrace.await(
                "the rows and the deletion",
                TIMEOUT,
                () -> server.column("SELECT group_concat(id) FROM captured.many WHERE id < 4 OR id = 1000")
                        .equals(List.of("2,3,1000")));
    }

    private static void assertMissingServerSettingIsReported(MySqlServer server, Millrace millrace) throws Exception {
        server.run("SET GLOBAL binlog_row_image = 'MINIMAL'");
        JsonNode response =
                millrace.send("PUT", "/connector-plugins/BinlogSourceConnector/config/validate", cdcConfig(server));
        assertThat(response.toString()).contains("SET GLOBAL binlog_row_image = 'FULL'");
        server.run("SET GLOBAL binlog_row_image = 'FULL'");
    }

    private static String cdcConfig(MySqlServer server) {
        return """
            {"connector.class": "io.millrace.cdc.binlog.BinlogSourceConnector", "name": "capture", "topic.prefix": "my", "tables": "types",
             "database.url": "mysql://app:p%%40ss%%2Fword@%s/shop"}\
            """.formatted(server.address());
    }

    private static void create(Millrace millrace, MySqlServer server) throws Exception {
        server.run("CREATE TABLE shop.signals (id varchar(42) PRIMARY KEY, type varchar(32) NOT NULL, data"
                + " varchar(2048))");
        millrace.send(
                "PUT",
                "/connectors/capture/config",
                cdcConfig(server).replaceFirst("\\{", "{\"signal.data.collection\": \"shop.signals\", "));
        millrace.send("PUT", "/connectors/poll/config", """
            {"connector.class": "io.millrace.jdbc.JdbcSourceConnector", %sshop", "table.whitelist": "types", "mode": "incrementing", "topic.prefix": "polled-",
             "commit.delay.interval.ms": "200"}\
            """.formatted(connectionSettings(server)));
        for (String[] sink : new String[][] {{"captured", "my.shop.types"}, {"polled", "polled-types"}}) {
            millrace.send("PUT", "/connectors/to-" + sink[0] + "/config", sink(server, sink[0], sink[1], "types"));
        }
    }

    private static String connectionSettings(MySqlServer server) {
        return "\"connection.user\": \"app\", \"connection.password\": \"p@ss/word\", \"connection.url\":"
                + " \"jdbc:mysql://"
                + server.address() + "/";
    }

    private static String sink(MySqlServer server, String database, String topic, String table) {
        return """
            {"connector.class": "io.millrace.jdbc.JdbcSinkConnector", %s%s", "topics": "%s", "table.name.format": "%s.%s", "insert.mode": "upsert", "pk.mode": "record_key",
             "delete.enabled": "true"}\
            """.formatted(connectionSettings(server), database, topic, database, table);
    }

    /** Returns the columns that differ according to the server, and {@code rows} if the row counts differ. */
    private static List<String> differences(MySqlServer server, String copy) {
        List<String> differences = new ArrayList<>(
                server.column("SELECT 'rows' FROM (SELECT count(*) n FROM shop.types) a, (SELECT count(*) n FROM "
                        + copy + ".types) b WHERE a.n <> b.n"));
        for (String column : server.column(
                "SELECT column_name FROM information_schema.columns WHERE table_schema = 'shop' AND table_name ="
                        + " 'types' ORDER BY ordinal_position")) {
            differences.addAll(server.column("SELECT DISTINCT '" + column + "' FROM shop.types a LEFT JOIN " + copy
                    + ".types b USING (id) WHERE NOT (a." + column + " <=> b." + column + ")"));
        }
        return differences;
    }
}
