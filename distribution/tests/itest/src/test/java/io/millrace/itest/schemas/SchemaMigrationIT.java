package io.millrace.itest.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that has taken over a registry with contexts, rules and keys. Single quotes stand for double quotes. */
class SchemaMigrationIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String KEK = "/dek-registry/v1/keks/pii";
    private static final String RULES = "'ruleSet':{'domainRules':[{'name':'hide','type':'ENCRYPT','tags':['PII']}]}";
    /** The Avro record whose only field is the number 7. */
    private static final byte[] SEVEN = {14};

    @TempDir
    private static Path directory;

    private static Millrace node;
    private static RegistryClient registry;

    @BeforeAll
    static void start() throws Exception {
        node = Millrace.start(
                directory.resolve("data"), "--set", "schemas.topic=_schemas", "--set", "schemas.keys.topic=_keys");
        ConfluentTopics topics = new ConfluentTopics(node, "_keys");
        topics.addVersion(version("prices-value", 1, "cents").setAll(json("{'metadata':{'properties':{'a':'b'}}}")));
        topics.addVersion(version(":.eu:stock-value", 1, "pieces"));
        topics.addVersion(version("people-value", 2, "ssn").setAll(json("{" + RULES + "}")));
        topics.addKey(json("{'name':'pii','kmsType':'local-kms','kmsKeyId':'key','shared':false}"));
        topics.addKey(
                json(
                        "{'kekName':'pii','subject':'people-value','algorithm':'AES256_GCM','version':1,'encryptedKeyMaterial':'AAAA'}"));
        registry = RegistryClient.of(node);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void everyReaderUsesTheRecordsContextOrItsGuid() throws Exception {
        registry.createValidatedTopic("stock", "TopicNameStrategy");
        send("stock", null, new byte[] {0, 0, 0, 0, 1, SEVEN[0]});
        send("stock", guidHeader(":.eu:stock-value"), SEVEN);
        byte[] otherSubject = guidHeader("prices-value");
        assertThatThrownBy(() -> send("stock", otherSubject, SEVEN)).hasCauseInstanceOf(InvalidRecordException.class);

        assertThat(run(node, "consume", "stock").output()).isEqualTo("{\"pieces\":7}\n".repeat(2));
        assertThat(run(node, "sql", "-c", "SELECT sum(pieces) FROM stock").output())
                .contains("14");
        node.send(
                "POST", "/consumers/g", "{\"name\": \"c\", \"format\": \"avro\", \"auto.offset.reset\": \"earliest\"}");
        node.send(
                "POST",
                "/consumers/g/instances/c/assignments",
                "{\"partitions\": [{\"topic\": \"stock\", \"partition\": 0}]}");
        assertThat(node.get("/consumers/g/instances/c/records?timeout=15000").findValuesAsText("pieces"))
                .containsExactly("7", "7");
    }

    @Test
    void aTakeoverKeepsRulesAndKeys() throws Exception {
        int id = registry.register("people-value", "AVRO", record("ssn").replace("long", "double"));

        assertThat(node.get("/schemas/ids/" + id)
                        .at("/ruleSet/domainRules/0/name")
                        .asText())
                .isEqualTo("hide");
        assertThat(node.get(KEK + "/deks/people-value")
                        .get("encryptedKeyMaterial")
                        .asText())
                .isEqualTo("AAAA");
        registry.createValidatedTopic("people", "TopicNameStrategy");
        assertThat(run(node, "produce", "people", "--schema", "latest", "{\"ssn\": 1}")
                        .output())
                .contains("the ENCRYPT rule hide");
    }

    @Test
    void aSchemaThatAWriterSendsDoesNotBypassTheRulesInAContext() throws Exception {
        String schema = record("ssn").replace('\'', '"');
        node.send(
                "POST",
                "/subjects/:.hr:staff-value/versions",
                json("{" + RULES + "}").put("schema", schema).toString());
        registry.createValidatedTopic("staff", "TopicNameStrategy");
        Path file = Files.writeString(directory.resolve("staff.avsc"), schema);
        ObjectNode request = json("{'value':{'type':'AVRO','data':{'ssn':1}}}");
        request.withObjectProperty("value").put("schema", schema);
        String cluster = node.get("/v3/clusters").at("/data/0/cluster_id").asText();

        assertThat(run(node, "produce", "staff", "--schema", file.toString(), "{\"ssn\": 1}")
                        .output())
                .contains("the ENCRYPT rule hide");
        assertThatThrownBy(() ->
                        node.send("POST", "/v3/clusters/" + cluster + "/topics/staff/records", request.toString()))
                .hasMessageContaining("the ENCRYPT rule hide");
        assertThat(node.get("/subjects?subjectPrefix=:*:staff").toString()).isEqualTo("[\":.hr:staff-value\"]");
    }

    @Test
    void anImportIsAllOrNothingAndRespectsTheSizeLimit() throws Exception {
        int large = registry.register("large", "AVRO", "{'type':'int','note':'" + "x".repeat(60_000) + "'}");
        node.send("PUT", "/config/old-name", "{\"alias\": \"prices-value\"}");
        node.send("PUT", "/contexts/.eu/mode", "{\"mode\": \"READONLY\"}");
        try (Millrace target = Millrace.start(directory.resolve("target"), "--set", "schemas.max.bytes=50000")) {
            RegistryClient imported = RegistryClient.of(target);

            assertThat(run(target, "schema", "import", node.url()).output())
                    .contains("nothing was imported", "schemas.max.bytes=50000");
            assertThat(target.get("/subjects")).isEmpty();
            assertThat(target.get("/status").toString()).contains("rejects new schemas");
            assertThat(imported.register("new", "AVRO", "'int'")).isGreaterThan(large);

            node.send("DELETE", "/subjects/large", null);
            node.send("DELETE", "/subjects/large?permanent=true", null);
            assertThat(run(target, "schema", "import", node.url()).output()).contains("imported", "2 encryption keys");
            for (String path : List.of(
                    "/schemas?subjectPrefix=p",
                    "/contexts/.eu/schemas",
                    "/contexts/.eu/mode",
                    "/config/old-name",
                    KEK,
                    KEK + "/deks/people-value")) {
                assertThat(target.get(path)).as(path).isEqualTo(node.get(path));
            }
        }
    }

    private static String record(String field) {
        return "{'type':'record','name':'R','fields':[{'name':'" + field + "','type':'long'}]}";
    }

    private static ObjectNode version(String subject, int id, String field) throws IOException {
        return json("{'version':1}")
                .put("subject", subject)
                .put("id", id)
                .put("schema", record(field).replace('\'', '"'));
    }

    private static ObjectNode json(String text) throws IOException {
        return (ObjectNode) new ObjectMapper().readTree(text.replace('\'', '"'));
    }

    private static byte[] guidHeader(String subject) throws IOException, InterruptedException {
        String guid =
                node.get("/subjects/" + subject + "/versions/1").get("guid").asText();
        return HexFormat.of().parseHex("01" + guid.replace("-", ""));
    }

    private static void send(String topic, byte[] header, byte[] value)
            throws ExecutionException, InterruptedException {
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, 0, null, value);
        record.headers().add("__value_schema_id", header);
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", node.bootstrap()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            producer.send(record).get();
        }
    }

    private static Result run(Millrace target, String... arguments) throws IOException, InterruptedException {
        return Millrace.commandWith(Map.of("MILLRACE_URL", target.url()), TIMEOUT, arguments);
    }
}
