package io.millrace.itest.workload;

import static io.millrace.itest.workload.SecuredCluster.JSON;
import static io.millrace.itest.workload.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.SecuredNode;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Writes Avro through the REST proxy of each node in turn, with a schema that keeps evolving. */
final class SchemaLoad implements Load {

    private static final String TOPIC = "notes";
    private static final String SCHEMA = """
        {"type":"record","name":"Note","fields":[{"name":"text","type":"string"},{"name":"v%d","type":"null","default":null}]}""";

    private final SecuredCluster cluster;
    private final String route;
    private final Map<Integer, String> schemas = new HashMap<>();
    /** The values in Confluent's wire format, by partition and offset. */
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

    private int attempts;

    SchemaLoad(SecuredCluster cluster) throws Exception {
        this.cluster = cluster;
        cluster.createTopic(TOPIC, Map.of());
        route = "/v3/clusters/" + cluster.admin().describeCluster().clusterId().get() + "/topics/" + TOPIC + "/records";
    }

    @Override
    public void step(int number) throws Exception {
        write(cluster.nodes().get(number % 3));
    }

    /** Returns whether the record was acknowledged. */
    private boolean write(SecuredNode node) throws Exception {
        String schema = SCHEMA.formatted(attempts / 30);
        String text = "note " + attempts++;
        try {
            int id = post(node, "/subjects/" + TOPIC + "-value/versions", Map.of("schema", schema))
                    .get("id")
                    .asInt();
            assertThat(schemas.computeIfAbsent(id, _ -> schema))
                    .as("schema %d", id)
                    .isEqualTo(schema);
            JsonNode at = post(
                    node,
                    route,
                    Map.of("value", Map.of("type", "AVRO", "schema_id", id, "data", Map.of("text", text))));
            String header = new String(
                    ByteBuffer.allocate(6)
                            .put((byte) 0)
                            .putInt(id)
                            .put((byte) (2 * text.length()))
                            .array(),
                    StandardCharsets.ISO_8859_1);
            assertThat(acknowledged.put(at.get("partition_id") + "@" + at.get("offset"), header + text))
                    .isNull();
            return true;
        } catch (IOException _) {
            // The node is down or unavailable, and has promised nothing.
            return false;
        }
    }

    private static JsonNode post(SecuredNode node, String target, Map<String, Object> body) throws Exception {
        HttpResponse<String> response = node.send(SecuredCluster.USER, "POST", target, JSON.writeValueAsString(body));
        // Earlier releases respond with 404 while they stop.
        if (response.statusCode() >= 500 || (response.statusCode() == 404 && node.runsEarlierRelease())) {
            throw new IOException(response.body());
        }
        assertThat(response.statusCode())
                .as("%s%s: %s", node.url(), target, response.body())
                .isEqualTo(200);
        return JSON.readTree(response.body());
    }

    @Override
    public long progress() {
        return acknowledged.size();
    }

    @Override
    public String verify() throws Exception {
        for (SecuredNode node : cluster.nodes()) {
            eventually(() ->
                    assertThat(write(node)).as("%s takes a record", node.url()).isTrue());
        }
        Map<String, String> found = new HashMap<>();
        cluster.read(TOPIC).forEach(record -> found.put(record.partition() + "@" + record.offset(), record.value()));
        assertThat(found).containsAllEntriesOf(acknowledged);
        assertThat(found.values()).doesNotHaveDuplicates();
        assertThat(schemas.values()).doesNotHaveDuplicates();
        for (SecuredNode node : cluster.nodes()) {
            for (Map.Entry<Integer, String> schema : schemas.entrySet()) {
                assertThat(JSON.readTree(node.succeed("GET", "/schemas/ids/" + schema.getKey() + "/schema", "")))
                        .isEqualTo(JSON.readTree(schema.getValue()));
            }
        }
        return acknowledged.size() + " records with " + schemas.size() + " schemas";
    }
}
