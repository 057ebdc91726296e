package io.millrace.connect.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.connect.json.JsonConverter;
import org.junit.jupiter.api.Test;

class SourceOffsetsTest {

    @Test
    void aStoredOffsetHasKafkaConnectsForm() {
        ProducerRecord<byte[], byte[]> record = InternalTopics.BUILT_IN.offset("files", new TreeMap<>(Map.of("b", 1, "a", "x")), Map.of("position", 8L));
        assertThat(new String(record.key(), StandardCharsets.UTF_8)).isEqualTo("[\"files\",{\"a\":\"x\",\"b\":1}]");
        assertThat(new String(record.value(), StandardCharsets.UTF_8)).isEqualTo("{\"position\":8}");
        assertThat(InternalTopics.BUILT_IN.offset("files", Map.of("a", 1), null).value()).isNull();
    }

    @Test
    void equalPartitionsHaveEqualKeysWhateverTheirOrder() {
        Map<String, Object> one = new java.util.LinkedHashMap<>();
        one.put("a", 1);
        one.put("b", 2);
        Map<String, Object> other = new java.util.LinkedHashMap<>();
        other.put("b", 2);
        other.put("a", 1);
        assertThat(InternalTopics.BUILT_IN.offset("c", one, Map.of()).key()).isEqualTo(InternalTopics.BUILT_IN.offset("c", other, Map.of()).key());
    }

    @Test
    void onAClusterOfOthersTheKeyHasTheBytesThatAKafkaConnectWorkerLooksFor() {
        InternalTopics theirs = new InternalTopics(InternalTopics.BUILT_IN.configs(), new InternalTopic("offsets", 25, (short) 3, "offset.storage.topic"),
                InternalTopics.BUILT_IN.statuses(), "workers");
        Map<String, Object> given = new java.util.LinkedHashMap<>();
        given.put("topic", "t");
        given.put("cluster", "b");
        try (JsonConverter json = new JsonConverter()) {
            json.configure(Map.of("schemas.enable", "false"), true);
            ProducerRecord<byte[], byte[]> record = theirs.offset("c", given, Map.of("at", 1L));
            assertThat(record.key()).isEqualTo(json.fromConnectData("offsets", null, java.util.List.of("c", given)));
            assertThat(record.partition()).isNull();
        }
    }

    @Test
    void whatIsReadEqualsWhatAPluginAsksFor() {
        Map<String, Object> asked = Map.of("table", "t", "shard", 3);
        assertThat(PlainJson.read(PlainJson.write(asked))).isEqualTo(PlainJson.normalMap(asked));
        assertThat(PlainJson.normalMap(asked)).containsEntry("shard", 3L);
    }
}
