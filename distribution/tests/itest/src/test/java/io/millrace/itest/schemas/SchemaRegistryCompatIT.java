package io.millrace.itest.schemas;

import static io.millrace.itest.schemas.RegistryClient.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.CopiedDatabase;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The schema registry with Confluent's serializers, with ACLs, and on Apache Kafka. */
@Tag(Suite.COMPAT)
class SchemaRegistryCompatIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final Path CLIENTS =
            Path.of("src", "test", "clients", "schemas").toAbsolutePath();

    @TempDir
    private Path directory;

    @Test
    void confluentsPythonSerializersEvolveAllFormats() throws Exception {
        assumeTrue(
                isOnPath("python-confluent-kafka"),
                "python-confluent-kafka is not on PATH; .ci/install compat provides it");
        try (Millrace node = Millrace.start(directory.resolve("data"))) {
            RegistryClient.of(node);
            assertThat(run(
                            "python-confluent-kafka",
                            "-B",
                            CLIENTS.resolve("serializers.py").toString(),
                            node.bootstrap(),
                            node.url()))
                    .contains("python-avro ok", "python-json ok", "python-protobuf ok");
        }
    }

    @Test
    void confluentsPythonDeserializersReadWhatTheConvertersWrite() throws Exception {
        assumeTrue(
                isOnPath("python-confluent-kafka"),
                "python-confluent-kafka is not on PATH; .ci/install compat provides it");
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                Millrace node = Millrace.start(directory.resolve("data"))) {
            CopiedDatabase shop =
                    CopiedDatabase.create(CopiedDatabase.POSTGRESQL, "127.0.0.1:" + postgres.port(), "shop");
            shop.run(
                    "CREATE TABLE orders (id int PRIMARY KEY, name text, total numeric(9,2), note text, tags text[])",
                    "INSERT INTO orders VALUES (7, 'größe', -12.5, NULL, '{a,NULL}')");
            node.awaitPlugin("cdc");
            for (String converter :
                    List.of("avro.AvroConverter", "json.JsonSchemaConverter", "protobuf.ProtobufConverter")) {
                String format = converter.substring(0, converter.indexOf('.'));
                node.send("PUT", "/connectors/" + format + "/config", """
                    {"connector.class": "io.millrace.cdc.CdcSourceConnector", "database.url": "%s", "tables": "public.orders",
                     "topic.prefix": "%s", "value.converter": "io.confluent.connect.%s"}\
                    """.formatted(shop.url(), format, converter));
                node.await(
                        "the schema of " + format,
                        TIMEOUT,
                        () -> node.answers("/subjects/" + format + ".public.orders-value/versions")
                                && node.answers("/topics/" + format + ".public.orders"));
            }
            assertThat(run(
                            "python-confluent-kafka",
                            "-B",
                            CLIENTS.resolve("converters.py").toString(),
                            node.bootstrap(),
                            node.url()))
                    .contains("avro ok", "json ok", "protobuf ok");
        }
    }

    @Test
    void confluentsNodeSerializersEvolveAllFormats() throws Exception {
        assumeTrue(isOnPath("npm"), "npm is not on PATH");
        for (String file : List.of("package.json", "serializers.mjs")) {
            Files.copy(CLIENTS.resolve(file), directory.resolve(file));
        }
        run("npm", "install", "--prefix", directory.toString(), "--no-audit", "--no-fund", "--no-package-lock");
        try (Millrace node = Millrace.start(directory.resolve("data"))) {
            RegistryClient.of(node);
            assertThat(run("node", directory.resolve("serializers.mjs").toString(), node.url()))
                    .contains("node-avro ok", "node-json ok", "node-protobuf ok");
        }
    }

    @Test
    void aSubjectFollowsTheAclsOfItsTopic() throws Exception {
        try (SecuredNode node = SecuredNode.start(directory, Map.of())) {
            node.addUser("writer", ", \"write\": [\"orders\"]");
            node.addUser("reader", ", \"read\": [\"orders\"]");
            node.succeed("POST", "/subjects/salaries-value/versions", RegistryClient.body("AVRO", numbered(1)));
            String order = RegistryClient.body("AVRO", numbered(2));
            String referencing =
                    "{\"references\": [{\"name\": \"f\", \"subject\": \"salaries-value\", \"version\": 1}],"
                            + " \"schema\": \"[\\\"f\\\"]\"}";

            assertThat(node.send("writer", "POST", "/subjects/orders-value/versions", order)
                            .body())
                    .isEqualTo("{\"id\":2}");
            assertThat(node.send("reader", "GET", "/schemas/ids/2", "").statusCode())
                    .isEqualTo(200);
            assertThat(node.send("reader", "GET", "/subjects", "").body()).isEqualTo("[\"orders-value\"]");
            assertThat(node.send("reader", "GET", "/schemas", "").body())
                    .contains("orders")
                    .doesNotContain("salaries");
            assertThat(node.send("reader", "GET", "/associations/resources/-/orders", "")
                            .statusCode())
                    .isEqualTo(404);
            assertThat(node.send(SecuredNode.ANONYMOUS, "GET", "/schemas/ids/2", "")
                            .statusCode())
                    .isEqualTo(401);
            assertThat(List.of(
                            node.send("reader", "POST", "/subjects/orders-key/versions", order),
                            node.send("reader", "GET", "/schemas/ids/1", ""),
                            node.send("writer", "POST", "/subjects/orders-key/versions", referencing),
                            node.send("writer", "PUT", "/config/orders-value", "{\"compatibility\": \"NONE\"}"),
                            node.send("writer", "DELETE", "/subjects/orders-value", "")))
                    .allSatisfy(response -> assertThat(response.body()).contains("\"error_code\":40301"));

            node.succeed("PUT", "/mode/orders-key", "{\"mode\": \"IMPORT\"}");
            assertThat(node.send(
                                    "writer",
                                    "POST",
                                    "/subjects/orders-key/versions",
                                    "{\"id\": 99, " + order.substring(1))
                            .statusCode())
                    .isEqualTo(403);
        }
    }

    @Test
    void keepsItsStateInApacheKafka() throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            kafka.start();
            try (Millrace node = Millrace.start(directory.resolve("first"), "--kafka", kafka.bootstrap())) {
                assertThat(RegistryClient.of(node).register("a", "AVRO", numbered(1)))
                        .isEqualTo(1);
            }
            try (Millrace node = Millrace.start(directory.resolve("second"), "--kafka", kafka.bootstrap())) {
                assertThat(RegistryClient.of(node).schema(1)).isEqualTo(numbered(1));
                assertThat(RegistryClient.of(node).register("b", "AVRO", numbered(2)))
                        .isEqualTo(2);
            }
        }
    }

    private static boolean isOnPath(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(entry -> Files.isExecutable(Path.of(entry, program)));
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Result result = Result.of(TIMEOUT, List.of(command), Map.of());
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }
}
