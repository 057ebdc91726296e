package io.millrace.cli;

import io.millrace.cli.status.Sizes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.TopicDescription;

/** The sizes that {@code topic describe} adds for a tiered topic. Kafka's protocol has none, so they come by REST. */
final class TierColumns {

    static final List<String> FIELDS = List.of("local_bytes", "remote_bytes", "pending_bytes");
    static final Map<String, String> HEADERS =
            Map.of("local_bytes", "LOCAL", "remote_bytes", "REMOTE", "pending_bytes", "PENDING");

    private TierColumns() {}

    /**
     * @param rows the topic's partitions
     * @return false, after a warning, if the node cannot be asked or does not have this topic
     */
    static boolean addTo(List<Map<String, Object>> rows, TopicDescription topic, KafkaTarget target, boolean isJson) {
        Map<Integer, Map<?, ?>> sizes;
        try {
            sizes = fetch(target.node(), topic);
        } catch (IOException e) {
            System.err.println("warning: the local, remote and pending bytes are left out: " + e.getMessage());
            return false;
        }
        for (Map<String, Object> row : rows) {
            for (String field : FIELDS) {
                Object size = sizes.getOrDefault((Integer) row.get("partition"), Map.of())
                        .get(field);
                row.put(
                        field,
                        isJson ? size : size instanceof Number bytes ? Sizes.format(bytes.longValue()) : "unknown");
            }
        }
        return true;
    }

    private static Map<Integer, Map<?, ?>> fetch(Rest node, TopicDescription topic) throws IOException {
        Map<Integer, Map<?, ?>> sizes = new HashMap<>();
        if (node.get("/status/tiers") instanceof Map<?, ?> tiers && tiers.get("partitions") instanceof List<?> all) {
            for (Object item : all) {
                if (item instanceof Map<?, ?> row
                        && topic.topicId().toString().equals(row.get("topic_id"))
                        && row.get("partition") instanceof Number partition) {
                    sizes.put(partition.intValue(), row);
                }
            }
        }
        if (sizes.isEmpty()) {
            throw new IOException("the node's own broker does not have this topic");
        }
        return sizes;
    }
}
