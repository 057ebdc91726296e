package io.millrace.itest.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.Millrace;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the REST proxy. The expected statuses, error codes and offsets are those of confluentinc/kafka-rest. */
class RestProxyIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String CONSUMER = "/consumers/readers/instances/";
    private static final int BODY_LIMIT = 50_000;

    private static Millrace millrace;
    private static String topics;

    private record Response(int status, String body) {

        JsonNode json() throws IOException {
            return JSON.readTree(body);
        }

        void assertError(int code, String messagePart) throws IOException {
            assertThat(json().path("error_code").asInt()).as(body).isEqualTo(code);
            assertThat(status).as(body).isEqualTo(code > 999 ? code / 100 : code);
            assertThat(json().path("message").asText()).contains(messagePart);
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        millrace = Millrace.start(
                directory.resolve("data"),
                "--set",
                "http.body.max.bytes=" + BODY_LIMIT,
                "--set",
                "group.initial.rebalance.delay.ms=0");
        millrace.await("the proxy", TIMEOUT, () -> millrace.answers("/v3/clusters"));
        topics = "/v3/clusters/"
                + millrace.get("/v3/clusters").at("/data/0/cluster_id").asText() + "/topics";
    }

    @AfterAll
    static void stop() {
        millrace.close();
    }

    /** @param body JSON with single quotes in place of double quotes */
    private static Response send(String method, String path, String body) throws IOException, InterruptedException {
        String type = path.startsWith("/v3") ? "application/json" : "application/vnd.kafka.json.v2+json";
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create(millrace.url() + path))
                        .timeout(TIMEOUT)
                        .header("Content-Type", type)
                        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return new Response(response.statusCode(), response.body());
    }

    private static long endOffset(String topic) throws IOException, InterruptedException {
        return millrace.get("/topics/" + topic + "/partitions/0/offsets")
                .path("end_offset")
                .asLong();
    }

    @Test
    void aNewHttpConsumerResumesFromTheGroupsOffset() throws Exception {
        JsonNode sent = millrace.send(
                "POST",
                topics + "/orders/records",
                "{\"key\": {\"type\": \"STRING\", \"data\": \"k1\"}, \"value\": {\"type\": \"JSON\", \"data\":"
                        + " {\"id\": 9007199254740993}}}");
        assertThat(sent.path("error_code").asInt()).isEqualTo(200);
        assertThat(sent.path("offset").asInt(-1)).isZero();

        join("one");
        List<JsonNode> first = read(CONSUMER + "one", "", 1);
        assertThat(first.getFirst().path("key").asText()).isEqualTo("k1");
        assertThat(first.getFirst().path("value").path("id").asLong()).isEqualTo(9007199254740993L);
        millrace.send("DELETE", CONSUMER + "one", null);

        JsonNode offsets = millrace.send(
                        "POST", "/topics/orders", "{\"records\": [{\"value\": \"Mg==\"}, {\"value\": \"Mw==\"}]}")
                .path("offsets");
        assertThat(offsets.findValuesAsText("offset")).containsExactly("1", "2");
        join("two");
        assertThat(read(CONSUMER + "two", "", 2))
                .extracting(record -> record.path("value").asInt())
                .containsExactly(2, 3);
    }

    @Test
    void aConsumerCommitsTheLastRecordThatItNamesAndSeeksByTime() throws Exception {
        send(
                "POST",
                topics + "/ledger/records",
                "{'timestamp': '2026-01-01T00:00:00Z', 'value': {'data': 1}}"
                        + " {'timestamp': '2026-01-02T00:00:00Z', 'value': {'data': 2}} {'value': {'data': 3}}");
        String consumer = "/consumers/ledger/instances/a";
        String partition = "{'topic': 'ledger', 'partition': 0";
        send("POST", "/consumers/ledger", "{'name': 'a', 'format': 'json', 'auto.commit.enable': 'false'}");
        send("POST", consumer + "/assignments", "{'partitions': [" + partition + "}]}");

        send("POST", consumer + "/offsets", "{'offsets': [" + partition + ", 'offset': 1, 'metadata': 'file-7'}]}");
        JsonNode committed = send("GET", consumer + "/offsets", "{'partitions': [" + partition + "}]}")
                .json();
        assertThat(committed.at("/offsets/0/offset").asInt()).isEqualTo(2);
        assertThat(committed.at("/offsets/0/metadata").asText()).isEqualTo("file-7");

        send(
                "POST",
                consumer + "/positions",
                "{'timestamps': [" + partition + ", 'timestamp': '2026-01-01T12:00:00Z'}]}");
        assertThat(read(consumer, "&max_bytes=1", 1).getFirst().path("offset").asInt())
                .isEqualTo(1);
        // A record that was fetched but not yet returned survives a new assignment.
        send("POST", consumer + "/assignments", "{'partitions': [" + partition + "}]}");
        assertThat(read(consumer, "", 1).getFirst().path("offset").asInt()).isEqualTo(2);

        send("POST", consumer + "/positions/beginning", "{'partitions': [" + partition + "}]}");
        send("POST", consumer + "/offsets", "");
        assertThat(send("GET", consumer + "/offsets", "{'partitions': [" + partition + "}]}")
                        .json()
                        .at("/offsets/0/offset")
                        .asInt(-1))
                .isZero();
    }

    @Test
    void eachRecordOfARequestSucceedsOrFailsIndependently() throws Exception {
        send("POST", topics, "{'topic_name': 'small', 'configs': [{'name': 'max.message.bytes', 'value': 1000}]}");
        Response v2 = send(
                "POST",
                "/topics/small",
                "{'records': [{'value': '" + "x".repeat(20_000) + "'}, {'value': 1}, {'partition': 9}, {'value': 2}]}");
        assertThat(v2.status()).isEqualTo(200);
        assertThat(v2.json().findValuesAsText("error_code")).containsExactly("50002", "null", "40402", "null");
        assertThat(v2.json().at("/offsets/0/error").asText()).contains("20002 bytes", "max.message.bytes is 1000");

        Response v3 = send(
                "POST",
                topics + "/small/records",
                "{'value': {'data': 3}} {'headers': [{'key': 'a'}]} {'value': {'data': 4}} {'value': ");
        assertThat(v3.body().lines().map(RestProxyIT::code)).containsExactly(200, 400, 200, 400);
        assertThat(endOffset("small")).isEqualTo(4);
    }

    @Test
    void aStreamGetsResponsesWhileOpenAndOnlyItsRecordsHaveASizeLimit() throws Exception {
        URI url = URI.create(millrace.url());
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            OutputStream out = socket.getOutputStream();
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            out.write(("POST " + topics + "/stream/records HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked"
                            + "\r\nContent-Type: application/json\r\n\r\n")
                    .getBytes(UTF_8));
            for (int size : List.of(BODY_LIMIT / 2, BODY_LIMIT / 2, BODY_LIMIT / 2, BODY_LIMIT * 3 / 2)) {
                String record = "{\"value\": {\"data\": \"" + "x".repeat(size) + "\"}}";
                out.write((Integer.toHexString(record.length()) + "\r\n" + record + "\r\n").getBytes(UTF_8));
                String report = in.lines()
                        .filter(line -> line.startsWith("{"))
                        .findFirst()
                        .orElseThrow();
                assertThat(code(report)).as(report).isEqualTo(size < BODY_LIMIT ? 200 : 413);
            }
        }
        assertThat(endOffset("stream")).isEqualTo(3);
    }

    @Test
    void unsupportedRequestsAreRejectedWithTheStatusThatClientsExpect() throws Exception {
        assertThat(send("POST", topics, "{'topic_name': 'dry', 'validate_only': true}")
                        .status())
                .isEqualTo(200);
        send("GET", topics + "/dry", "").assertError(40403, "");
        send("GET", "/topics/dry", "").assertError(40401, "");
        send("POST", topics + "?validate_only=true", "{'topic_name': 'dry'}").assertError(400, "validate_only");
        send("DELETE", topics + "/dry", "{'validate_only': true}").assertError(422, "validate_only");
        send("POST", topics, "{'topic_name': 'dry', 'replication_factor': 7}").assertError(40002, "replication factor");
        send("POST", topics, "{'topic_name': 'dry', 'configs': [{'name': 'x', 'value': ''}]}")
                .assertError(40002, "x");
        send("POST", topics + "/dry/records", "{'value': {'name': 'x'}}").assertError(400, "name");
        send("POST", "/v3/clusters/other/topics/dry/records", "{'value': {'data': 1}}")
                .assertError(404, "other");
        send("GET", topics.replace("topics", "consumer-groups/nobody"), "").assertError(404, "nobody");
        assertThat(millrace.get("/topics").toString()).doesNotContain("dry");
    }

    @Test
    void internalTopicsAreHiddenAndCannotBeDeleted() throws Exception {
        assertThat(millrace.get("/topics").toString() + millrace.get(topics)).doesNotContain("connect-");
        assertThat(millrace.get("/topics?internal=true").toString())
                .contains("connect-configs", "connect-offsets", "connect-status");
        send("DELETE", topics + "/connect-configs", "").assertError(40002, "internal");
    }

    private static int code(String report) {
        return Integer.parseInt(report.replaceFirst("\\{\"error_code\":(\\d+).*", "$1"));
    }

    private static void join(String name) throws IOException, InterruptedException {
        millrace.send(
                "POST",
                "/consumers/readers",
                "{\"name\": \"" + name + "\", \"format\": \"json\", \"auto.offset.reset\": \"earliest\"}");
        millrace.send("POST", CONSUMER + name + "/subscription", "{\"topics\": [\"orders\"]}");
    }

    private static List<JsonNode> read(String consumer, String parameters, int count) {
        List<JsonNode> records = new ArrayList<>();
        millrace.await(count + " records", TIMEOUT, () -> {
            try {
                millrace.get(consumer + "/records?timeout=1000" + parameters).forEach(records::add);
                return records.size() >= count;
            } catch (IOException | InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        return records;
    }
}
