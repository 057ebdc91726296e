package io.millrace.itest.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.Millrace;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The schema registry on one node. */
class SchemaRegistryIT {

    private static final String ORDER = "{'type':'record','name':'Order','fields':[{'name':'id','type':'long'}]}";
    private static final int SECOND_PORT = Millrace.freePort();

    @TempDir
    private static Path directory;

    private static Millrace node;
    private static RegistryClient registry;

    @BeforeAll
    static void start() throws Exception {
        node = Millrace.start(
                directory.resolve("data"),
                "--set",
                "schemas.listen=127.0.0.1:" + SECOND_PORT,
                "--set",
                "schemas.topic=_registry");
        registry = RegistryClient.of(node);
        assertThat(node.get("/subjects")).isEmpty();
        assertThat(node.get("/topics").toString())
                .as("the topics before the first write")
                .doesNotContain("_registry");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void storesSchemasOfAllFormatsInItsTopic() throws Exception {
        int avro = registry.register("avro-value", "AVRO", ORDER);
        int json = registry.register("json-value", "JSON", "{'type': 'integer'}");
        int protobuf = registry.register(
                "protobuf-value",
                "PROTOBUF",
                "syntax = 'proto3'; import 'google/type/money.proto'; message Order { google.type.Money total = 1; }");

        assertThat(registry.schema(avro)).isEqualTo(ORDER.replace('\'', '"'));
        assertThat(registry.schema(json)).isEqualTo("{\"type\":\"integer\"}");
        assertThat(registry.schema(protobuf)).contains("message Order");
        assertThat(node.get("/topics/_registry").at("/configs/cleanup.policy").asText())
                .isEqualTo("compact");
        assertThatThrownBy(() -> registry.register("avro-value", "AVRO", ORDER.replace("long", "string")))
                .hasMessageContainingAll("409", "field id");
    }

    @Test
    void twoFormsOfASchemaShareAnIdAndAChangedPackageIsRejected() throws Exception {
        String file = "syntax = 'proto3'; package crm; import 'confluent/meta.proto'; message Person { %s }";
        String tagged = file.formatted("string ssn = 1 [(confluent.field_meta).tags = 'PII'];");
        int id = registry.register("people-value", "PROTOBUF", tagged);
        String serialized = node.get("/schemas/ids/" + id + "?format=serialized")
                .get("schema")
                .asText();

        assertThat(registry.register("staff-value", "PROTOBUF", serialized)).isEqualTo(id);
        assertThat(registry.register("guests-value", "PROTOBUF", file.formatted("string ssn = 1;")))
                .isNotEqualTo(id);
        assertThatThrownBy(() -> registry.register("people-value", "PROTOBUF", tagged.replace("crm", "hr")))
                .hasMessageContainingAll("409", "the package");
        assertThat(registry.register("commented-value", "AVRO", "/* An order. */" + ORDER))
                .isEqualTo(registry.register("uncommented-value", "AVRO", ORDER));
    }

    @Test
    void theRestProxyEncodesAndTheConsoleDecodes() throws Exception {
        String cluster = node.get("/v3/clusters").at("/data/0/cluster_id").asText();
        node.send("POST", "/v3/clusters/" + cluster + "/topics", "{\"topic_name\": \"orders\"}");
        int id = registry.register("orders-value", "AVRO", ORDER);
        String records = "/v3/clusters/" + cluster + "/topics/orders/records";

        assertThat(node.send("POST", records, "{\"value\": {\"type\": \"AVRO\", \"data\": {\"id\": 7}}}")
                        .get("value"))
                .hasToString("{\"type\":\"AVRO\",\"size\":6,\"schema_id\":" + id + "}");
        assertThat(node.get("/console/data/topics/orders/records")
                        .at("/records/0/value")
                        .binaryValue())
                .asString(UTF_8)
                .isEqualTo("{\"id\":7}");
    }

    @Test
    void theBrokerAcceptsOnlyIdsOfTheSubjectThatTheStrategyNames() throws Exception {
        String nested = "syntax = 'proto3'; package shop; message Cart { message Item {} }";
        int byTopic = registry.register("Topic-value", "AVRO", RegistryClient.numbered(1));
        int ofKeys = registry.register("Topic-key", "AVRO", RegistryClient.numbered(2));
        int byRecord = registry.register("shop.Cart.Item", "PROTOBUF", nested);
        int byBoth = registry.register("TopicRecord-Refund", "JSON", "{'title': 'Refund'}");
        int misnamed = registry.register("TopicRecord-g", "AVRO", RegistryClient.numbered(3));
        List<Integer> ids = List.of(byTopic, ofKeys, byRecord, byBoth, misnamed, 999_999);

        Map<String, List<Integer>> accepted = new HashMap<>();
        for (String strategy : List.of("Topic", "Record", "TopicRecord")) {
            registry.createValidatedTopic(strategy, strategy + "NameStrategy");
            accepted.put(strategy, registry.acceptedIds(strategy, ids));
        }
        assertThat(accepted)
                .isEqualTo(
                        Map.of("Topic", List.of(byTopic), "Record", List.of(byRecord), "TopicRecord", List.of(byBoth)));
    }

    @Test
    void theSecondPortServesOnlyTheRegistry() throws Exception {
        Map<String, Integer> statuses = new HashMap<>();
        try (HttpClient http = HttpClient.newHttpClient()) {
            for (String path : List.of("/", "/config", "/plugins", "/subjects/../plugins")) {
                HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + SECOND_PORT + path))
                        .build();
                statuses.put(
                        path,
                        http.send(request, HttpResponse.BodyHandlers.discarding())
                                .statusCode());
            }
        }
        assertThat(statuses).isEqualTo(Map.of("/", 200, "/config", 200, "/plugins", 404, "/subjects/../plugins", 404));
    }
}
