package io.millrace.itest.capture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.capture.MySqlTypes.Sample;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.MySqlServer;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests every type that a real server lists, with extreme values. The records from the initial snapshot, the binlog
 * and a later snapshot must be equal. The server itself compares the table with the copies that the sink writes
 * from JSON and from Avro.
 */
@Tag(Suite.COMPAT)
class MySqlTypesIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final int ROWS = 8;
    private static final int FIRST_BINLOG_ID = 100;
    private static final String AVRO = ", \"key.converter\": \"AvroConverter\", \"value.converter\": \"AvroConverter\"";
    private static final String LISTED =
            "SELECT upper(t.name) FROM mysql.help_topic t JOIN mysql.help_category c USING (help_category_id) WHERE"
                    + " c.name = 'Data Types' UNION SELECT upper(plugin_name) FROM information_schema.plugins WHERE"
                    + " plugin_type = 'DATA TYPE'";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"mariadb", "mysql"})
    void everyTypeIsTheSameInSnapshotsTheBinlogAndTheCopy(String kind) throws Exception {
        boolean mariaDb = kind.equals("mariadb");
        List<Sample> samples = MySqlTypes.of(mariaDb);
        try (MySqlServer server = mariaDb ? MySqlServer.startMariaDb(directory) : MySqlServer.start(directory);
                Millrace millrace = Millrace.startWith(Map.of("TZ", "Europe/Berlin"), directory.resolve("data"))) {
            SoftAssertions softly = new SoftAssertions();
            server.run(
                    "CREATE DATABASE shop CHARACTER SET utf8mb4",
                    "CREATE DATABASE copy",
                    "CREATE USER app@'%' IDENTIFIED BY 'pw'",
                    "GRANT ALL ON *.* TO app@'%'",
                    IntStream.range(0, samples.size())
                            .mapToObj(i -> "c" + i + " " + samples.get(i).type() + " NULL")
                            .collect(Collectors.joining(", ", "CREATE TABLE shop.types (id int PRIMARY KEY, ", ")")),
                    "CREATE TABLE copy.my LIKE shop.types",
                    "CREATE TABLE copy.avro LIKE shop.types");
            softly.assertThat(typesOf(server, "shop"))
                    .as("the types with samples")
                    .containsAll(listedTypes(server));
            insert(server, samples, 0);
            install(millrace, mariaDb);
            millrace.send("PUT", "/connectors/capture/config", """
                {"connector.class": "io.millrace.cdc.binlog.BinlogSourceConnector", "topic.prefix": "my", "database.url": "%s://app:pw@%s/shop"}\
                """.formatted(kind, server.address()));
            millrace.send("PUT", "/connectors/capture-avro/config", """
                {"connector.class": "io.millrace.cdc.binlog.BinlogSourceConnector", "topic.prefix": "avro", "database.url": "%s://app:pw@%s/shop"%s}\
                """.formatted(kind, server.address(), AVRO));
            millrace.await(
                    "the snapshot in Avro",
                    TIMEOUT,
                    () -> millrace.answers("/subjects/avro.shop.types-value/versions"));
            try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                    Map.of(
                            "bootstrap.servers",
                            millrace.bootstrap(),
                            "isolation.level",
                            "read_committed",
                            "auto.offset.reset",
                            "earliest"),
                    new StringDeserializer(),
                    new StringDeserializer())) {
                consumer.assign(List.of(new TopicPartition("my.shop.types", 0)));
                List<JsonNode> snapshot = rows(millrace, consumer, ROWS);
                insert(server, samples, FIRST_BINLOG_ID);
                List<JsonNode> binlog = rows(millrace, consumer, ROWS);
                copy(millrace, server, kind, "my", "");
                copy(millrace, server, kind, "avro", AVRO);
                compare(softly, millrace, server, samples, "my");
                compare(softly, millrace, server, samples, "avro");
                millrace.send("POST", "/connectors/capture/signals?type=execute-snapshot", null);
                List<JsonNode> laterSnapshot = rows(millrace, consumer, 2 * ROWS);
                for (int row = 0; row < ROWS; row++) {
                    for (int i = 0; i < samples.size(); i++) {
                        JsonNode expected =
                                comparable(samples.get(i), snapshot.get(row).get("c" + i));
                        String description = samples.get(i).type() + " " + value(samples.get(i), row);
                        softly.assertThat((Object) comparable(
                                        samples.get(i), binlog.get(row).get("c" + i)))
                                .as("%s from the binlog", description)
                                .isEqualTo(expected);
                        softly.assertThat((Object) comparable(
                                        samples.get(i), laterSnapshot.get(row).get("c" + i)))
                                .as("%s from a later snapshot", description)
                                .isEqualTo(expected);
                    }
                }
            }
            softly.assertAll();
        }
    }

    /** The server's help also lists synonyms and other topics, so this declares a column of each and reads its type. */
    private static List<String> listedTypes(MySqlServer server) throws SQLException {
        server.run("CREATE DATABASE listed");
        List<String> names = server.column(LISTED).stream()
                .flatMap(name -> Stream.of("", "(2)", "('a')").map(name::concat))
                .toList();
        for (int i = 0; i < names.size(); i++) {
            try {
                server.run("CREATE TABLE listed.t" + i + " (c " + names.get(i) + ") ENGINE=MyISAM");
            } catch (SQLException _) {
                // Not a type.
                continue;
            }
        }
        List<String> types = typesOf(server, "listed");
        assertThat(types).hasSizeGreaterThan(25);
        return types;
    }

    private static List<String> typesOf(MySqlServer server, String database) {
        return server.column(
                "SELECT DISTINCT data_type FROM information_schema.columns WHERE table_schema = '" + database + "'");
    }

    /** MySQL stores JSON in binary form. Debezium prints binlog values without spaces, and doubles without exponent. */
    private static JsonNode comparable(Sample sample, JsonNode value) throws IOException {
        if (!sample.type().equals("JSON") || !value.isTextual()) {
            return value;
        }
        String text = Pattern.compile("\\d{25,}")
                .matcher(value.asText())
                .replaceAll(digits -> Double.valueOf(digits.group()).toString());
        return new ObjectMapper().createArrayNode().add(new ObjectMapper().readTree(text));
    }

    private void install(Millrace millrace, boolean mariaDb) throws Exception {
        millrace.awaitPlugin("jdbc");
        millrace.awaitPlugin("cdc");
        if (mariaDb) {
            Result installed = Millrace.command(
                    TIMEOUT,
                    "plugin",
                    "install",
                    "mvn:io.debezium:debezium-connector-mariadb:3.8.0.Final",
                    "--data",
                    directory.resolve("data").toString());
            assertThat(installed.output()).contains("ACTIVE");
        } else {
            millrace.sendFile(
                    "POST",
                    "/plugins?filename=debezium-connector-mysql-plugin.tar.gz",
                    Path.of("target", "plugins", "debezium-connector-mysql-plugin.tar.gz"));
        }
    }

    private static void copy(Millrace millrace, MySqlServer server, String kind, String prefix, String converters)
            throws Exception {
        millrace.send("PUT", "/connectors/sink-" + prefix + "/config", """
            {"connector.class": "io.millrace.jdbc.JdbcSinkConnector", "connection.url": "jdbc:%s://%s/copy", "connection.user": "app", "connection.password": "pw",
             "topics": "%3$s.shop.types", "table.name.format": "copy.%3$s", "insert.mode": "upsert", "pk.mode": "record_key"%4$s}\
            """.formatted(
                        kind, server.address(), prefix, converters));
    }

    private static void compare(
            SoftAssertions softly, Millrace millrace, MySqlServer server, List<Sample> samples, String prefix)
            throws Exception {
        millrace.await(
                "the copy",
                TIMEOUT,
                () -> server.column("SELECT id FROM copy." + prefix).size() == 2 * ROWS
                        || millrace.output().contains("sink-" + prefix + "-0 failed"));
        softly.assertThat(millrace.send("GET", "/connectors/sink-" + prefix + "/errors", null)
                        .findValuesAsText("message"))
                .isEmpty();
        for (int i = 0; i < samples.size(); i++) {
            String same = samples.get(i).type().equals("JSON")
                    ? "a.c%1$d <=> b.c%1$d"
                    : "a.c%1$d <=> b.c%1$d AND CAST(a.c%1$d AS BINARY) <=> CAST(b.c%1$d AS BINARY)";
            softly.assertThat(server.column("SELECT id FROM shop.types a JOIN copy." + prefix
                            + " b USING (id) WHERE NOT (" + same.formatted(i) + ")"))
                    .as("rows whose %s differs in copy.%s", samples.get(i).type(), prefix)
                    .isEmpty();
        }
    }

    private static void insert(MySqlServer server, List<Sample> samples, int firstId) throws SQLException {
        server.run(IntStream.range(0, ROWS)
                .mapToObj(row -> samples.stream()
                        .map(sample -> value(sample, row))
                        .collect(Collectors.joining(
                                ", ", "INSERT INTO shop.types VALUES (" + (firstId + row) + ", ", ")")))
                .toArray(String[]::new));
    }

    private static String value(Sample sample, int row) {
        return row < sample.values().size() ? sample.values().get(row) : "NULL";
    }

    private static List<JsonNode> rows(Millrace millrace, KafkaConsumer<String, String> consumer, int count)
            throws IOException {
        List<String> values = new ArrayList<>();
        millrace.await(count + " rows", TIMEOUT, () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.size() >= count;
        });
        List<JsonNode> rows = new ArrayList<>();
        for (String value : values) {
            JsonNode change = new ObjectMapper().readTree(value);
            rows.add((change.has("payload") ? change.get("payload") : change).get("after"));
        }
        return rows;
    }
}
