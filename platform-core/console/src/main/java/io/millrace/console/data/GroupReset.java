package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpError;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Resets the offsets of an empty group, and deletes groups. */
final class GroupReset {

    private final KafkaClients clients;

    GroupReset(KafkaClients clients) {
        this.clients = clients;
    }

    ObjectNode delete(String group) throws InterruptedException {
        KafkaClients.await(clients.admin().deleteConsumerGroups(List.of(group)).all());
        return PageData.done();
    }

    /** @param request topic or topics, to (earliest, latest, offset or time), value, and preview for a dry run */
    ObjectNode apply(String group, ObjectNode request) throws InterruptedException {
        Admin admin = clients.admin();
        List<TopicPartition> partitions = new ArrayList<>();
        for (TopicDescription topic : KafkaClients.await(
                        admin.describeTopics(topics(request)).allTopicNames())
                .values()) {
            topic.partitions()
                    .forEach(partition -> partitions.add(new TopicPartition(topic.name(), partition.partition())));
        }
        partitions.sort(Groups::order);
        Map<TopicPartition, Long> targets = targets(admin, partitions, request);
        boolean isShareGroup = Groups.listing(admin, group)
                .filter(listed -> listed.protocol().equals("share"))
                .isPresent();
        Map<TopicPartition, OffsetAndMetadata> before = new HashMap<>();
        if (isShareGroup) {
            Groups.shareOffsets(admin, group)
                    .forEach((partition, offset) -> before.put(partition, new OffsetAndMetadata(offset.startOffset())));
        } else {
            before.putAll(
                    KafkaClients.await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()));
        }
        boolean preview = request.path("preview").asBoolean();
        if (!preview && isShareGroup) {
            KafkaClients.await(admin.alterShareGroupOffsets(group, targets).all());
        } else if (!preview) {
            Map<TopicPartition, OffsetAndMetadata> offsets = targets.entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getKey, target -> new OffsetAndMetadata(target.getValue())));
            KafkaClients.await(admin.alterConsumerGroupOffsets(group, offsets).all());
        }
        ObjectNode response = Json.object();
        ArrayNode changes = response.putArray("changes");
        for (TopicPartition partition : partitions) {
            if (targets.containsKey(partition)) {
                ObjectNode change =
                        changes.addObject().put("topic", partition.topic()).put("partition", partition.partition());
                change.put(
                                "from",
                                before.get(partition) == null
                                        ? null
                                        : before.get(partition).offset())
                        .put("to", targets.get(partition));
            }
        }
        return response;
    }

    private static Set<String> topics(ObjectNode request) {
        if (!request.has("topics")) {
            return Set.of(Json.text(request, "topic"));
        }
        Set<String> topics = new TreeSet<>();
        request.path("topics").forEach(topic -> topics.add(topic.asText()));
        if (topics.isEmpty()) {
            throw new HttpError(422, "topics must contain at least one topic");
        }
        return topics;
    }

    private static Map<TopicPartition, Long> targets(Admin admin, List<TopicPartition> partitions, ObjectNode request)
            throws InterruptedException {
        Map<TopicPartition, Long> latest = Topics.offsets(admin, partitions, OffsetSpec.latest());
        return switch (Json.text(request, "to")) {
            case "earliest" -> Topics.offsets(admin, partitions, OffsetSpec.earliest());
            case "latest" -> latest;
            case "offset" -> {
                long offset = Json.number(request, "value");
                Map<TopicPartition, Long> earliest = Topics.offsets(admin, partitions, OffsetSpec.earliest());
                Map<TopicPartition, Long> clamped = new HashMap<>();
                latest.forEach((partition, end) ->
                        clamped.put(partition, Math.clamp(offset, earliest.getOrDefault(partition, 0L), end)));
                yield clamped;
            }
            case "time" -> {
                Map<TopicPartition, Long> found =
                        Topics.offsets(admin, partitions, OffsetSpec.forTimestamp(Json.number(request, "value")));
                // A partition with no record at or after that time is reset to its end offset.
                found.replaceAll((partition, offset) -> offset < 0 ? latest.getOrDefault(partition, 0L) : offset);
                yield found;
            }
            case String other -> throw new HttpError(422, "to must be earliest, latest, offset or time, not " + other);
        };
    }
}
