package io.millrace.itest.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;

/**
 * The schema registry of {@link ThirdFormat}: two Avro versions of a subject with the level {@code FULL}, a Protobuf
 * schema, one that imports it, a JSON Schema, and a soft-deleted subject that has the highest id.
 */
record ThirdFormatSchemas(ArchivedCluster cluster) {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ID = "{\"name\":\"id\",\"type\":\"long\"}";
    private static final String NOTE = "{\"name\":\"note\",\"type\":\"string\",\"default\":\"\"}";
    private static final String MONEY = "syntax = \"proto3\";\n\nmessage Money {\n  int64 cents = 1;\n}\n";
    private static final String PRICE =
            "syntax = \"proto3\";\n\nimport \"money.proto\";\n\nmessage Price {\n  Money net = 1;\n}\n";

    /** In the order of their ids, which start at 1. */
    private static final List<Version> VERSIONS = List.of(
            new Version("invoices-value", 1, "AVRO", invoice(ID), List.of()),
            new Version("invoices-value", 2, "AVRO", invoice(ID, NOTE), List.of()),
            new Version("money", 1, "PROTOBUF", MONEY, List.of()),
            new Version(
                    "prices-value",
                    1,
                    "PROTOBUF",
                    PRICE,
                    List.of(Map.of("name", "money.proto", "subject", "money", "version", 1))),
            new Version("labels-value", 1, "JSON", "{\"type\":\"string\"}", List.of()));

    private static final Version DELETED = new Version("retired-value", 1, "AVRO", "\"int\"", List.of());

    private record Version(
            String subject, int number, String type, String schema, List<Map<String, Object>> references) {}

    private static String invoice(String... fields) {
        return "{\"type\":\"record\",\"name\":\"Invoice\",\"fields\":[" + String.join(",", fields) + "]}";
    }

    void write() throws Exception {
        cluster.await("the registry", () -> cluster.get(1, "/subjects").isArray());
        for (Version version : VERSIONS) {
            succeeded(register(1, version));
        }
        succeeded(cluster.send(1, "PUT", "/config/invoices-value", "{\"compatibility\": \"FULL\"}"));
        succeeded(register(1, DELETED));
        succeeded(cluster.send(1, "DELETE", "/subjects/" + DELETED.subject(), ""));
    }

    void verify(int node) throws Exception {
        cluster.await("the registry", () -> cluster.get(node, "/subjects").isArray());
        assertThat(cluster.get(node, "/subjects"))
                .map(JsonNode::asText)
                .containsExactlyInAnyOrder("invoices-value", "money", "prices-value", "labels-value");
        for (Version version : VERSIONS) {
            JsonNode stored = cluster.get(node, "/subjects/" + version.subject() + "/versions/" + version.number());
            assertThat(stored.path("id").asInt()).isEqualTo(VERSIONS.indexOf(version) + 1);
            assertThat(stored.path("schemaType").asText("AVRO")).isEqualTo(version.type());
            assertThat(stored.path("schema").asText()).isEqualTo(version.schema());
        }
        assertThat(cluster.get(node, "/subjects/money/versions/1/referencedby")).hasToString("[4]");
        assertThat(cluster.get(node, "/subjects/retired-value/versions?deleted=true"))
                .hasToString("[1]");

        // The default level, BACKWARD, would allow removing a field that has no default.
        assertThat(register(node, thirdInvoice(NOTE)).statusCode()).isEqualTo(409);
        String paid = "{\"name\":\"paid\",\"type\":\"boolean\",\"default\":false}";
        assertThat(succeeded(register(node, thirdInvoice(ID, NOTE, paid)))
                        .path("id")
                        .asInt())
                .as("the id after that of the deleted schema")
                .isEqualTo(7);
    }

    private static Version thirdInvoice(String... fields) {
        return new Version("invoices-value", 3, "AVRO", invoice(fields), List.of());
    }

    private HttpResponse<String> register(int node, Version version) throws Exception {
        String body = JSON.writeValueAsString(
                Map.of("schemaType", version.type(), "schema", version.schema(), "references", version.references()));
        return cluster.send(node, "POST", "/subjects/" + version.subject() + "/versions", body);
    }

    private static JsonNode succeeded(HttpResponse<String> response) throws Exception {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }
}
