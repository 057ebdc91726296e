package io.millrace.broker.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.jose4j.json.JsonUtil;
import org.jose4j.lang.JoseException;

/**
 * Marks a topic that is being filled with records that keep their offsets. The mark is created with the topic. While it
 * exists, the topic is incomplete and nothing else may take an offset in it.
 *
 * @param source where the records come from, for people; only an import from the same source may continue
 */
public record TopicImport(String topic, String source) {

    public static final String KIND = "topic-import";

    public static boolean isOpen(ClusterImage image, String topic) {
        return image.values().get(KIND, topic) != null;
    }

    public static Optional<TopicImport> of(ClusterImage image, String topic) {
        return Optional.ofNullable(image.values().get(KIND, topic)).map(value -> decode(topic, value));
    }

    public static List<TopicImport> all(ClusterImage image) {
        return image.values().of(KIND).entrySet().stream()
                .map(value -> decode(value.getKey(), value.getValue()))
                .toList();
    }

    /** @throws PolicyViolationException if the topic is being imported */
    public static void checkWritable(ClusterImage image, String topic) {
        if (isOpen(image, topic)) {
            throw new PolicyViolationException("topic " + topic
                    + " is being restored, and accepts records when that is complete; see 'millrace status'");
        }
    }

    /** Returns the records that remove the topic's mark; none if it has none. */
    public static List<MetadataRecord> end(ClusterImage image, String topic) {
        return isOpen(image, topic) ? List.of(new MetadataRecord.ValueSet(KIND, topic, null)) : List.of();
    }

    public MetadataRecord begin() {
        return new MetadataRecord.ValueSet(
                KIND,
                topic,
                JsonUtil.toJson(Map.of("version", 1, "source", source)).getBytes(UTF_8));
    }

    private static TopicImport decode(String topic, byte[] value) {
        try {
            return new TopicImport(
                    topic, (String) JsonUtil.parseJson(new String(value, UTF_8)).get("source"));
        } catch (JoseException e) {
            throw new IllegalStateException("the import of topic " + topic + " has unreadable metadata", e);
        }
    }
}
