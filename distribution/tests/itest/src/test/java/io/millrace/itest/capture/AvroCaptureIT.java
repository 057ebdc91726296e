package io.millrace.itest.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.CopiedDatabase;
import io.millrace.itest.support.CopiedTypes;
import io.millrace.itest.support.Millrace;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Captured PostgreSQL rows of many types reach the JDBC sink through Avro and Protobuf as they do through JSON. */
@Tag(Suite.COMPAT)
class AvroCaptureIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(8);
    private static final int ROWS = 4;

    @Test
    void avroAndProtobufChangeNoValue(@TempDir Path directory) throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                Millrace node = Millrace.start(directory.resolve("data"))) {
            String address = "127.0.0.1:" + postgres.port();
            CopiedDatabase shop = CopiedDatabase.create(CopiedDatabase.POSTGRESQL, address, "shop");
            createTable(shop);
            node.awaitPlugin("cdc");
            node.awaitPlugin("jdbc");

            copy(node, shop, "json", "org.apache.kafka.connect.json.JsonConverter");
            copy(node, shop, "avro", "io.confluent.connect.avro.AvroConverter");
            copy(node, shop, "protobuf", "io.confluent.connect.protobuf.ProtobufConverter");
            node.await(
                    "all copies",
                    TIMEOUT,
                    () -> rows(shop, "json").size() == ROWS
                                    && rows(shop, "avro").size() == ROWS
                                    && rows(shop, "protobuf").size() == ROWS
                            || node.output().contains("-0 failed"));

            List<String> avro = rows(shop, "avro");
            assertThat(avro).as(node.output()).hasSize(ROWS).first().asString().contains(",NaN,-0,", "(NaN,-0)");
            assertThat(avro).isEqualTo(rows(shop, "json"));
            assertThat(rows(shop, "protobuf")).as(node.output()).isEqualTo(avro);
            assertThat(node.get("/subjects").toString()).contains("avro.public.every-key", "avro.public.every-value");
        }
    }

    private static void createTable(CopiedDatabase shop) {
        List<CopiedTypes.Type> types = CopiedTypes.of(shop, shop);
        shop.run(IntStream.range(0, types.size())
                .mapToObj(i -> "c" + i + " " + types.get(i).sql())
                .collect(Collectors.joining(
                        ", ", "CREATE TABLE every (id int PRIMARY KEY, defaulted int DEFAULT 5, ", ")")));
        shop.run(IntStream.range(0, ROWS)
                .mapToObj(row -> types.stream()
                        .map(type -> row < type.values().size() ? type.values().get(row) : "NULL")
                        .collect(Collectors.joining(", ", "INSERT INTO every VALUES (" + row + ", NULL, ", ")")))
                .toArray(String[]::new));
    }

    private static void copy(Millrace node, CopiedDatabase shop, String name, String converter)
            throws IOException, InterruptedException {
        shop.run("CREATE TABLE copy_" + name + " (LIKE every INCLUDING ALL)");
        String converters = "\"key.converter\": \"%1$s\", \"value.converter\": \"%1$s\"".formatted(converter);
        node.send("PUT", "/connectors/capture-" + name + "/config", """
            {"connector.class": "io.millrace.cdc.CdcSourceConnector", "database.url": "%s", "tables": "public.every",
             "topic.prefix": "%s", %s}\
            """.formatted(shop.url(), name, converters));
        node.send("PUT", "/connectors/sink-" + name + "/config", """
            {"connector.class": "io.millrace.jdbc.JdbcSinkConnector", "connection.url": "jdbc:postgresql://%s/shop",
             "connection.user": "postgres", "topics": "%2$s.public.every", "table.name.format": "copy_%2$s",
             "insert.mode": "upsert", "pk.mode": "record_key", %3$s}\
            """.formatted(shop.address(), name, converters));
    }

    private static List<String> rows(CopiedDatabase shop, String name) {
        return shop.rows("SELECT t::text FROM copy_" + name + " t ORDER BY id");
    }
}
