package io.millrace.streams.checkpoint;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.streams.checkpoint.Checkpoint.Position;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A checkpoint as records of a compacted topic: one with the key {@code state}, and one per input partition with its name, {@code TOPIC-N}, as the
 * key. For one thread.
 */
public final class CheckpointRecords {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final byte[] STATE = "state".getBytes(StandardCharsets.UTF_8);

    private final Map<TopicPartition, Position> positions = new HashMap<>();
    private final Map<String, String> changelogs = new HashMap<>();
    private Shape shape;

    public static byte[] stateKey() {
        return STATE.clone();
    }

    /** @param changelogs ids by name */
    public static byte[] state(Shape shape, Map<String, String> changelogs) {
        try {
            return MAPPER.writeValueAsBytes(Map.of("shape", shape.parts(), "formats", shape.formats(), "changelogs", changelogs));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    public static byte[] key(TopicPartition partition) {
        return partition.toString().getBytes(StandardCharsets.UTF_8);
    }

    public static byte[] value(Position position) {
        String lastBatch = position.lastBatch()
                .map(batch -> ",\"last_batch\":{\"base_offset\":" + batch.baseOffset() + ",\"last_offset\":" + batch.lastOffset()
                        + ",\"producer_id\":" + batch.producerId() + ",\"crc\":" + batch.crc() + ",\"suspect\":" + batch.suspect() + "}")
                .orElse("");
        // An id needs no escapes.
        return ("{\"topic_id\":\"" + position.topicId() + "\",\"offset\":" + position.offset() + lastBatch + "}").getBytes(StandardCharsets.UTF_8);
    }

    /** Takes the next record of the topic. @throws IllegalArgumentException if it is none of a checkpoint */
    public void add(byte[] key, byte[] value) {
        String name = new String(key, StandardCharsets.UTF_8);
        try {
            JsonNode node = MAPPER.readTree(value);
            if (name.equals("state")) {
                shape = new Shape(texts(node.path("shape")), texts(node.path("formats")));
                changelogs.clear();
                changelogs.putAll(texts(node.path("changelogs")));
            } else {
                int dash = name.lastIndexOf('-');
                positions.put(new TopicPartition(name.substring(0, dash), Integer.parseInt(name.substring(dash + 1))),
                        new Position(node.path("topic_id").asText(), node.path("offset").longValue(), node.optional("last_batch").map(CheckpointRecords::batch)));
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException("\"" + name + "\" is not a valid checkpoint record: " + e.getMessage(), e);
        }
    }

    private static BatchIdentity batch(JsonNode node) {
        return new BatchIdentity(node.required("base_offset").longValue(), node.required("last_offset").longValue(),
                node.required("producer_id").longValue(), node.required("crc").longValue(), node.required("suspect").booleanValue());
    }

    private static Map<String, String> texts(JsonNode object) {
        Map<String, String> texts = new HashMap<>();
        object.properties().forEach(member -> texts.put(member.getKey(), member.getValue().asText()));
        return texts;
    }

    public Checkpoint checkpoint() {
        return new Checkpoint(Optional.ofNullable(shape), changelogs, positions);
    }
}
