package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpError;
import io.millrace.console.client.KafkaClients;
import io.millrace.console.route.Json;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Consumer groups and their lag. Other kinds of group, such as those of Connect workers, are listed with the fields
 * that are known. An unknown value is null, never 0. Thread-safe.
 */
final class Groups {

    private final KafkaClients clients;
    private final Topics topics;

    Groups(KafkaClients clients, Topics topics) {
        this.clients = clients;
        this.topics = topics;
    }

    ObjectNode list() throws InterruptedException {
        Admin admin = clients.admin();
        ListGroupsResult listing = admin.listGroups();
        List<GroupListing> listed = KafkaClients.await(listing.valid()).stream()
                .sorted(Comparator.comparing(GroupListing::groupId))
                .toList();
        Map<TopicPartition, Long> endOffsets = topics.snapshot().endOffsets();
        Map<String, Map<TopicPartition, OffsetAndMetadata>> committed = committed(
                admin,
                listed.stream()
                        .filter(group -> !group.protocol().equals("share"))
                        .map(GroupListing::groupId)
                        .toList());
        Map<String, ConsumerGroupDescription> described = describe(
                admin,
                listed.stream()
                        .filter(Groups::isConsumerGroup)
                        .map(GroupListing::groupId)
                        .toList());
        ObjectNode response = Json.object();
        ArrayNode problems = response.putArray("problems");
        KafkaClients.await(listing.errors())
                .forEach(error -> problems.add("A broker did not list its groups: " + error.getMessage()));
        ArrayNode groups = response.putArray("groups");
        for (GroupListing group : listed) {
            Map<String, Long> lags = lags(committed.getOrDefault(group.groupId(), Map.of()), endOffsets);
            ConsumerGroupDescription description = described.get(group.groupId());
            ObjectNode json = summary(groups.addObject(), group)
                    .put(
                            "members",
                            description == null
                                    ? null
                                    : Integer.valueOf(description.members().size()))
                    .put(
                            "lag",
                            lags.isEmpty()
                                    ? null
                                    : Long.valueOf(lags.values().stream()
                                            .mapToLong(Long::longValue)
                                            .sum()));
            ObjectNode byTopic = json.putObject("topics");
            lags.forEach(byTopic::put);
            if (description != null) {
                // Include the topics that are assigned but have no committed offset yet.
                description.members().stream()
                        .flatMap(member -> member.assignment().topicPartitions().stream())
                        .map(TopicPartition::topic)
                        .filter(topic -> !lags.containsKey(topic))
                        .forEach(byTopic::putNull);
            }
        }
        return response;
    }

    private static boolean isConsumerGroup(GroupListing group) {
        return group.protocol().isEmpty() || group.protocol().equals("consumer");
    }

    private static ObjectNode summary(ObjectNode into, GroupListing group) {
        return into.put("id", group.groupId())
                .put("type", group.type().map(Object::toString).orElse(""))
                .put("protocol", group.protocol())
                .put("state", group.groupState().map(Object::toString).orElse(""));
    }

    private static Map<String, Long> lags(
            Map<TopicPartition, OffsetAndMetadata> committed, Map<TopicPartition, Long> endOffsets) {
        Map<String, Long> lags = new TreeMap<>();
        committed.forEach((partition, offset) -> {
            if (offset != null && endOffsets.containsKey(partition)) {
                lags.merge(partition.topic(), Math.max(0, endOffsets.get(partition) - offset.offset()), Long::sum);
            }
        });
        return lags;
    }

    /** Omits the groups that cannot be described. */
    private static Map<String, ConsumerGroupDescription> describe(Admin admin, List<String> groups)
            throws InterruptedException {
        Map<String, ConsumerGroupDescription> described = new HashMap<>();
        for (var group : admin.describeConsumerGroups(groups).describedGroups().entrySet()) {
            try {
                described.put(group.getKey(), KafkaClients.await(group.getValue()));
            } catch (ApiException _) {
                // Deleted or denied since it was listed.
            } catch (RuntimeException _) {
                // One assignment that the client cannot parse fails all groups of the same request.
                if (groups.size() > 1) {
                    described.putAll(describe(admin, List.of(group.getKey())));
                }
            }
        }
        return described;
    }

    /** Omits the groups whose offsets cannot be read. */
    private static Map<String, Map<TopicPartition, OffsetAndMetadata>> committed(Admin admin, Collection<String> groups)
            throws InterruptedException {
        if (groups.isEmpty()) {
            return Map.of();
        }
        ListConsumerGroupOffsetsResult response = admin.listConsumerGroupOffsets(groups.stream()
                .distinct()
                .collect(Collectors.toMap(group -> group, _ -> new ListConsumerGroupOffsetsSpec())));
        Map<String, Map<TopicPartition, OffsetAndMetadata>> committed = new HashMap<>();
        for (String group : groups) {
            try {
                committed.put(group, KafkaClients.await(response.partitionsToOffsetAndMetadata(group)));
            } catch (ApiException _) {
                // Deleted or denied since it was listed.
            }
        }
        return committed;
    }

    ObjectNode get(String id) throws InterruptedException {
        Admin admin = clients.admin();
        ObjectNode response = Json.object();
        Map<TopicPartition, String> owners = new HashMap<>();
        try {
            ConsumerGroupDescription group = KafkaClients.await(
                    admin.describeConsumerGroups(List.of(id)).describedGroups().get(id));
            response.put("id", id)
                    .put("type", group.type().toString())
                    .put("protocol", "consumer")
                    .put("state", group.groupState().toString())
                    .put("assignor", group.partitionAssignor());
            ArrayNode members = response.putArray("members");
            group.members().forEach(member -> {
                members.addObject()
                        .put("id", member.consumerId())
                        .put("client", member.clientId())
                        .put("host", member.host())
                        .put("partitions", member.assignment().topicPartitions().size());
                member.assignment().topicPartitions().forEach(partition -> owners.put(partition, member.clientId()));
            });
        } catch (AuthorizationException | RetriableException e) {
            throw e;
        } catch (RuntimeException _) {
            // It is not a consumer group, or has an assignment that the client cannot parse.
            summary(
                            response,
                            KafkaClients.await(admin.listGroups().valid()).stream()
                                    .filter(group -> group.groupId().equals(id))
                                    .findFirst()
                                    .orElseThrow(() -> new HttpError(404, "group " + id + " does not exist")))
                    .putNull("members");
        }
        Map<TopicPartition, OffsetAndMetadata> committed =
                committed(admin, List.of(id)).getOrDefault(id, Map.of());
        Topics.Snapshot snapshot = topics.snapshot(
                committed.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        Map<TopicPartition, OffsetAndMetadata> all = new HashMap<>(committed);
        owners.keySet().forEach(partition -> all.putIfAbsent(partition, null));
        ArrayNode partitions = response.putArray("partitions");
        all.entrySet().stream().sorted((a, b) -> order(a.getKey(), b.getKey())).forEach(entry -> {
            TopicPartition partition = entry.getKey();
            ObjectNode json = partitions
                    .addObject()
                    .put("topic", partition.topic())
                    .put("partition", partition.partition())
                    .put("member", owners.getOrDefault(partition, ""))
                    .put("begin", snapshot.startOffsets().get(partition))
                    .put("end", snapshot.endOffsets().get(partition));
            if (entry.getValue() != null) {
                json.put("offset", entry.getValue().offset());
            }
        });
        return response;
    }

    static int order(TopicPartition a, TopicPartition b) {
        int byTopic = a.topic().compareTo(b.topic());
        return byTopic != 0 ? byTopic : Integer.compare(a.partition(), b.partition());
    }
}
