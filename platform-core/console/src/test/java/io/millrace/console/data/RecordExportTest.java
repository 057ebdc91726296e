package io.millrace.console.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.caller.Json;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class RecordExportTest {

    @RepeatedTest(20)
    void chunksHaveEveryMatchOfTheRangeOnceAndInOrder(RepetitionInfo repetition) throws Exception {
        Random random = new Random(Seed.get() * 1000 + repetition.getCurrentRepetition());
        InMemoryLog log = InMemoryLog.random(random);
        Scan.Selection selection = random.nextBoolean() ? Scan.Selection.ALL : InMemoryLog.withKey("7");
        Map<TopicPartition, Long> until = new HashMap<>(log.endOffsets());
        until.replaceAll((partition, end) -> Math.max(log.startOffsets().get(partition), end - 5));
        int chars = 500 + random.nextInt(10_000);

        List<JsonNode> lines = new ArrayList<>();
        Map<TopicPartition, Long> cursor = new HashMap<>(log.startOffsets());
        JsonNode chunk;
        do {
            chunk = RecordExport.chunk(
                    log.consumer(),
                    selection,
                    cursor,
                    until,
                    chars,
                    System.nanoTime() + Duration.ofSeconds(30).toNanos());
            assertThat(chunk.path("lines").asText().length())
                    .as("at most one line over the limit")
                    .isLessThan(chars + 200);
            for (String line : chunk.path("lines").asText().lines().toList()) {
                lines.add(Json.MAPPER.readTree(line));
            }
            for (String entry : chunk.path("after").asText().split(",", -1)) {
                String[] parts = entry.split(":", 2);
                cursor.put(new TopicPartition(InMemoryLog.TOPIC, Integer.parseInt(parts[0])), Long.valueOf(parts[1]));
            }
        } while (chunk.path("more").asBoolean());

        for (TopicPartition partition : until.keySet()) {
            assertThat(lines.stream()
                            .filter(line -> line.path("partition").asInt() == partition.partition())
                            .map(line -> line.path("offset").asLong()))
                    .containsExactlyElementsOf(selection.filter(log.records().get(partition)).stream()
                            .map(ConsumerRecord::offset)
                            .filter(offset -> offset < until.get(partition))
                            .toList());
        }
    }

    @Test
    void aLineKeepsBinaryKeysTombstonesAndRepeatedHeaders() {
        ConsumerRecord<byte[], byte[]> record = new ConsumerRecord<>("orders", 2, 7, new byte[] {(byte) 0xff, 0}, null);
        record.headers()
                .add("h", "a\nb".getBytes(StandardCharsets.UTF_8))
                .add("h", null)
                .add("h", new byte[0])
                .add("h", new byte[] {(byte) 0xc3});
        assertThat(RecordJson.of(record)).hasToString("""
            {"topic":"orders","partition":2,"offset":7,"timestamp":-1,"key_base64":"/wA=","value":null,"headers":[{"name":"h","value":"a\\nb"},\
            {"name":"h","value":null},{"name":"h","value":""},{"name":"h","value_base64":"ww=="}]}\
            """);
    }
}
