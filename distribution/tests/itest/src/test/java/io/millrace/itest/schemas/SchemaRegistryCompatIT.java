package io.millrace.itest.schemas;

import static io.millrace.itest.schemas.RegistryClient.numbered;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
        installNodeClient();
        try (Millrace node = Millrace.start(directory.resolve("data"))) {
            RegistryClient.of(node);
            assertThat(run("node", directory.resolve("serializers.mjs").toString(), node.url()))
                    .contains("node-avro ok", "node-json ok", "node-protobuf ok");
        }
    }

    @Test
    void encryptedRecordsAreReadAfterAnImportAndATakeover() throws Exception {
        assumeTrue(isOnPath("npm"), "npm is not on PATH");
        installNodeClient();
        String script = directory.resolve("contracts.mjs").toString();
        String records = directory.resolve("records.json").toString();
        try (Millrace old = Millrace.start(directory.resolve("old"))) {
            RegistryClient.of(old);
            run("node", script, "write", old.url(), records);
            try (Millrace node = Millrace.start(directory.resolve("imported"))) {
                RegistryClient.of(node);
                run(
                        Millrace.home().resolve("bin/millrace").toString(),
                        "schema",
                        "import",
                        old.url(),
                        "--url",
                        node.url());
                assertThat(run("node", script, "read", node.url(), records)).contains("read 4");
            }
            try (Millrace node = Millrace.start(directory.resolve("taken-over"), "--set", "schemas.topic=_schemas")) {
                ConfluentTopics topics = new ConfluentTopics(node, "_dek_registry_keys");
                for (JsonNode version : old.get("/schemas")) {
                    topics.addVersion(((ObjectNode) version).without("guid"));
                }
                topics.addKey(old.get("/dek-registry/v1/keks/people"));
                for (JsonNode subject : old.get("/dek-registry/v1/keks/people/deks")) {
                    topics.addKey(old.get("/dek-registry/v1/keks/people/deks/" + subject.asText()));
                }
                RegistryClient.of(node);
                assertThat(run("node", script, "read", node.url(), records)).contains("read 4");
            }
        }
    }

    private void installNodeClient() throws IOException, InterruptedException {
        for (String file : List.of("package.json", "serializers.mjs", "contracts.mjs")) {
            Files.copy(CLIENTS.resolve(file), directory.resolve(file));
        }
        run("npm", "install", "--prefix", directory.toString(), "--no-audit", "--no-fund", "--no-package-lock");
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
                    .startsWith("{\"id\":2,");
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

            String keks = "/dek-registry/v1/keks";
            String kek = "{\"name\": \"pii\", \"kmsType\": \"local-kms\", \"kmsKeyId\": \"k\"}";
            String dek = "{\"encryptedKeyMaterial\": \"AAAA\"}";
            node.succeed("POST", keks, kek);
            node.succeed("POST", keks + "/pii/deks/salaries-value", dek);
            node.succeed("POST", "/subjects/:.eu:salaries-value/versions", order);
            node.succeed("PUT", "/config/orders", "{\"alias\": \"salaries-value\"}");
            assertThat(List.of(
                            node.send("reader", "GET", "/contexts/.eu/subjects/salaries-value/versions/1", ""),
                            node.send("reader", "GET", "/subjects/orders/versions/1", ""),
                            node.send("reader", "GET", keks + "/pii", ""),
                            node.send("reader", "GET", keks + "/pii/deks/salaries-value", ""),
                            node.send("reader", "POST", keks + "/pii/deks/orders-value", dek),
                            node.send("writer", "POST", keks, kek),
                            node.send("writer", "POST", "/schemas/import", "{}"),
                            node.send("writer", "POST", "/subjects/:.us:orders-value/versions", order),
                            node.send("writer", "PUT", "/contexts/.eu/config", "{\"compatibility\": \"NONE\"}")))
                    .allSatisfy(response -> assertThat(response.body()).contains("\"error_code\":40301"));
            node.succeed("PUT", "/config/:.us:", "{\"compatibility\": \"BACKWARD\"}");
            assertThat(List.of(
                            node.send("writer", "POST", "/subjects/:.us:orders-value/versions", order),
                            node.send("writer", "POST", "/contexts/.eu/subjects/orders-value/versions", order),
                            node.send("writer", "POST", keks + "/pii/deks/:.eu:orders-value", dek),
                            node.send("reader", "GET", keks + "/pii", ""),
                            node.send("reader", "GET", "/contexts/.eu" + keks + "/pii/deks/orders-value", "")))
                    .allSatisfy(response -> assertThat(response.statusCode())
                            .as(response.body())
                            .isEqualTo(200));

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
