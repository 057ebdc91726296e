package io.millrace.console.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.broker.SharePartitions.Partition;
import io.millrace.caller.KafkaClients;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;

/** Adds a share group's locked, waiting and dead records to its description. An unknown value is null. */
record Queues(KafkaClients clients, Topics topics, QueuePartitions partitions) {

    /** @param group has only the partitions that the caller may see */
    void describe(String id, ObjectNode group) throws InterruptedException {
        Map<TopicPartition, Partition> known = new HashMap<>();
        partitions.all().stream()
                .filter(partition -> partition.group().equals(id))
                .forEach(partition ->
                        known.put(new TopicPartition(partition.topic(), partition.partition()), partition));
        for (JsonNode json : group.path("partitions")) {
            Optional<Partition> partition = Optional.ofNullable(known.get(new TopicPartition(
                    json.path("topic").asText(), json.path("partition").asInt())));
            ((ObjectNode) json)
                    .put("locked", partition.map(Partition::locked).orElse(null))
                    .put("waiting", partition.map(Partition::waiting).orElse(null))
                    .put("pending_dead", partition.map(Partition::pendingDead).orElse(null));
        }
        String topic = deadLetterTopics(clients.admin(), List.of(id)).get(id);
        group.put("dead_letter_topic", topic)
                .put("dead_letters", topic == null || topic.isEmpty() ? null : size(topic));
    }

    private Long size(String topic) throws InterruptedException {
        Topics.Snapshot snapshot = topics.snapshot(Set.of(topic));
        List<TopicPartition> all = snapshot.topics().stream()
                .filter(description -> description.name().equals(topic))
                .flatMap(description -> description.partitions().stream())
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
        if (all.isEmpty()
                || !snapshot.startOffsets().keySet().containsAll(all)
                || !snapshot.endOffsets().keySet().containsAll(all)) {
            return null;
        }
        return all.stream()
                .mapToLong(partition -> snapshot.endOffsets().get(partition)
                        - snapshot.startOffsets().get(partition))
                .sum();
    }

    /** Returns an empty name for a group that has none, and leaves out the groups whose settings cannot be read. */
    static Map<String, String> deadLetterTopics(Admin admin, Collection<String> groups) throws InterruptedException {
        Map<String, String> names = new HashMap<>();
        var configs = admin.describeConfigs(groups.stream()
                .map(group -> new ConfigResource(ConfigResource.Type.GROUP, group))
                .toList());
        for (var config : configs.values().entrySet()) {
            try {
                ConfigEntry entry = KafkaClients.await(config.getValue()).get("errors.deadletterqueue.topic.name");
                names.put(config.getKey().name(), entry == null || entry.value() == null ? "" : entry.value());
            } catch (ApiException _) {
                // Denied, or not supported by the cluster.
            }
        }
        return names;
    }
}
