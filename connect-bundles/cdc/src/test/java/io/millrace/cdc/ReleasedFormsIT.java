package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected values are those that a node with Debezium 3.6.1 wrote. */
@ExtendWith(Server.class)
class ReleasedFormsIT {

    private static final ObjectMapper JSON = new ObjectMapper();

    @ParameterizedTest
    @CsvSource({
        "adaptive, date, -2147472692, -2147472691",
        "connect, date, -2147472692, -2147472691",
        "isostring, date, -5877611-06-21Z, -5877611-06-22Z",
        "adaptive, timestamp, 9223372036825200000, -9223372036832400000",
        "adaptive, timestamp(3), 9223372036825200, -9223372036832400",
        "connect, timestamp, 9223372036825200, -9223372036832400",
        "nanoseconds, timestamp, 9223372036854775807, -9223372036854775808",
        "isostring, timestamp, +294247-01-10T04:00:25.2Z, -290308-12-21T19:59:27.6Z"
    })
    void infinityKeepsItsValueInKeysAndRows(String mode, String type, String positive, String negative)
            throws Exception {
        String name = mode + "_" + type.replaceAll("\\W", "");
        String insert = "INSERT INTO " + name + " VALUES (%d, 'infinity', '-infinity')";
        String topic = name + ".public." + name;
        Server.run(
                "CREATE TABLE %s (id int, until %s, since %2$s, PRIMARY KEY (id, until))".formatted(name, type),
                insert.formatted(1));
        try (Capture capture = Capture.of(name, "public." + name)
                .with(Map.of("time.precision.mode", mode))
                .start()) {
            SourceRecord snapshot = capture.take(topic, 1).getFirst();
            Server.run(insert.formatted(2));

            for (SourceRecord record : List.of(snapshot, capture.take(topic, 1).getFirst())) {
                JsonNode row = json(record.valueSchema(), record.value()).get("after");
                assertThat(json(record.keySchema(), record.key()).get("until").asText())
                        .isEqualTo(positive);
                assertThat(row.get("until").asText()).isEqualTo(positive);
                assertThat(row.get("since").asText()).isEqualTo(negative);
            }
        }
    }

    @Test
    void arraysKeepTheirElements() throws Exception {
        Server.run(
                "CREATE TYPE weather AS ENUM ('sun', 'rain')",
                "CREATE TABLE forecasts (id int PRIMARY KEY, days weather[], ends timestamp[])",
                "INSERT INTO forecasts VALUES (1, '{rain}', '{infinity}')");
        try (Capture capture = Capture.of("forecasts", "public.forecasts").start()) {
            SourceRecord record = capture.take("forecasts.public.forecasts", 1).getFirst();
            Struct row = ((Struct) record.value()).getStruct("after");
            Schema element = row.schema().field("days").schema().valueSchema();

            assertThat(element.isOptional()).isFalse();
            assertThat(element.parameters()).containsEntry("allowed", "sun,rain");
            assertThat(row.getArray("days")).containsExactly("rain");
            assertThat(row.getArray("ends")).containsExactly(9_223_372_036_825_200_000L);
        }
    }

    private static JsonNode json(Schema schema, Object value) throws IOException {
        try (JsonConverter converter = new JsonConverter()) {
            converter.configure(Map.of("schemas.enable", "false"), false);
            return JSON.readTree(converter.fromConnectData("topic", schema, value));
        }
    }
}
