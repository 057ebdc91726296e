package io.millrace.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.caller.Json;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class RequestsTest {

    private static final List<String> SCALARS = List.of(
            "2500.00",
            "3.0",
            "-0.0",
            "-0",
            "1e3",
            "1E+400",
            "0.10",
            "123456789012345678901234567890",
            "true",
            "\"Zürich \\\"a b\\\"\"",
            "\"\"");

    private static InputStream body(String json) {
        return new ByteArrayInputStream(json.getBytes(UTF_8));
    }

    private static JsonNode json(String json) throws IOException {
        return RequestParser.single(body(json), "data");
    }

    private static ProducerRecord<byte[], byte[]> v3(String json) throws IOException {
        return RecordV3.of("t", json(json), null).record();
    }

    private static ProducerRecord<byte[], byte[]> v2(String json) throws IOException {
        return RecordsV2.parse(body(json), Format.JSON, "t", null, null)
                .records()
                .getFirst();
    }

    private static void assertRejected(int code, String named, ThrowingCallable request) {
        assertThatThrownBy(request)
                .hasMessageContaining(named)
                .isInstanceOfSatisfying(
                        ProxyError.class, error -> assertThat(error.code()).isEqualTo(code));
    }

    /** Compact JSON, with a tab wherever whitespace is allowed. */
    private static String value(Random random, int depth) {
        int kind = random.nextInt(depth == 0 ? 1 : 3);
        if (kind == 0) {
            return SCALARS.get(random.nextInt(SCALARS.size()));
        }
        List<String> names = List.of("data", "value", "key");
        return IntStream.range(0, random.nextInt(4))
                .mapToObj(_ -> (kind == 1 ? "" : "\"" + names.get(random.nextInt(3)) + "\"\t:\t")
                        + (random.nextInt(8) == 0 ? "null" : value(random, depth - 1)))
                .collect(Collectors.joining(",\t", kind == 1 ? "[\t" : "{\t", kind == 1 ? "]" : "}"));
    }

    @Test
    void dataLosesOnlyItsWhiteSpaceOnTheWayInAndNothingOnTheWayOut() throws IOException {
        Random random = new Random(Seed.get());
        for (int i = 0; i < 500; i++) {
            String sent = value(random, 3);
            byte[] compact = sent.replace("\t", "").getBytes(UTF_8);
            assertThat(v3("{\"value\": {\"data\": " + sent + "}}").value())
                    .as(sent)
                    .isEqualTo(compact);
            assertThat(v2("{\"records\": [{\"key\": " + sent + "}]}").key())
                    .as(sent)
                    .isEqualTo(compact);
            assertThat(Json.bytes(Format.JSON.read(sent.getBytes(UTF_8), "")))
                    .asString(UTF_8)
                    .isEqualTo(sent);
        }
    }

    @Test
    void aCorruptRequestIsAcceptedOrRejectedAndNeverCrashes() throws IOException {
        Random random = new Random(Seed.get());
        String whole = "{\"partition_id\":1,\"timestamp\":\"2026-02-05T19:14:42Z\",\"headers\":[{\"name\":\"a\","
                + "\"value\":\"YQ==\"}],\"key\":{\"type\":\"STRING\",\"data\":\"k\"},\"value\":{\"data\":[1.5,{}]}}";
        int rejected = 0;
        for (int i = 0; i < 1000; i++) {
            int from = random.nextInt(whole.length());
            int to = Math.min(whole.length(), from + random.nextInt(12));
            try {
                v3(whole.substring(0, from) + (random.nextBoolean() ? value(random, 1) : "") + whole.substring(to));
            } catch (ProxyError error) {
                assertThat(ProxyError.status(error.code())).isBetween(400, 422);
                rejected++;
            }
        }
        assertThat(rejected).isBetween(1, 999);
    }

    @Test
    void textThatIsNotJsonIsReadAsAString() {
        for (String text : List.of("", " ", "k1", "1 2", "{\"a\":", "\"\\x\"", "1],[2")) {
            assertThat(Format.JSON.read(text.getBytes(UTF_8), "").textValue()).isEqualTo(text);
        }
    }

    @Test
    void aMalformedRecordIsRejectedByFieldName() {
        Map.of(
                        "{\"value\": {\"name\": \"x\"}}",
                        "\"name\" in value",
                        "{\"key\": \"k\", \"value\": \"text\"}",
                        "key must be a JSON object",
                        "{\"records\": [{\"value\": 1}]}",
                        "Unrecognized field \"records\"",
                        "{\"value\": {\"type\": \"JSON\"}}",
                        "value.data is missing",
                        "{\"value\": {\"type\": \"JSON\", \"schema_id\": 7, \"data\": 1}}",
                        "value.schema_id requires the type AVRO",
                        "{\"value\": {\"type\": \"BINARY\", \"data\": 1234}}",
                        "value.data must be a string in base64",
                        "{\"value\": {\"data\": 1}, \"value\": null}",
                        "\"value\" occurs twice",
                        "{\"headers\": {\"a\": \"YQ==\"}}",
                        "headers must be a list",
                        "{\"partition_id\": 4294967296}",
                        "partition_id",
                        "{\"timestamp\": 1.5}",
                        "timestamp")
                .forEach((request, named) -> assertRejected(400, named, () -> v3(request)));
        assertRejected(422, "\"vlaue\" in records[0]", () -> v2("{\"records\": [{\"key\": 1, \"vlaue\": 2}]}"));
        assertRejected(422, "value_schema_id", () -> v2("{\"value_schema_id\": 7, \"records\": [{\"value\": 2}]}"));
    }

    @Test
    void aTombstoneCanBeProduced() throws IOException {
        assertThat(v3("{\"key\": {\"data\": 1}, \"value\": {\"type\": \"JSON\", \"data\": null}}")
                        .value())
                .isNull();
        assertThat(v3("{\"key\": {\"data\": 1, \"subject\": null}}").value()).isNull();
        assertThat(v2("{\"key_schema\": null, \"records\": [{\"key\": 1, \"value\": null}]}")
                        .value())
                .isNull();
    }

    @Test
    void consumerSettingsAreHonouredOrRejected() throws IOException {
        ConsumerSettings settings = ConsumerSettings.of(
                json("{\"name\": null, \"fetch.min.bytes\": -1, \"consumer.request.timeout.ms\": \"300\"}"));
        assertThat(settings)
                .isEqualTo(new ConsumerSettings(null, Format.BINARY, true, Duration.ofMillis(300), Map.of()));
        assertRejected(
                42204, "auto.commit.enable", () -> ConsumerSettings.of(json("{\"auto.commit.enable\": \"no\"}")));
    }

    @Test
    void newTopicFieldsAreHonouredOrRejected() throws IOException {
        for (String assignments : List.of("{\"0\": [2, 1]}", "[{\"partition_id\": 0, \"broker_ids\": [2, 1]}]")) {
            assertThat(NewTopicV3.of(json("{\"topic_name\": \"t\", \"replicas_assignments\": " + assignments + "}"))
                            .topic()
                            .replicasAssignments())
                    .isEqualTo(Map.of(0, List.of(2, 1)));
        }
        assertRejected(
                422,
                "replication_factor",
                () -> NewTopicV3.of(json("{\"topic_name\": \"t\", \"replication_factor\": 65537}")));
        assertRejected(422, "\"partitions\"", () -> NewTopicV3.of(json("{\"topic_name\": \"t\", \"partitions\": 3}")));
    }
}
