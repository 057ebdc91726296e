package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpError;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Classic, consumer, share and streams groups, and their lag. Other kinds of group, such as those of Connect workers, are listed with the fields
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
        Map<String, GroupView> described = describe(
                admin,
                listed.stream()
                        .filter(Groups::isConsumerGroup)
                        .map(GroupListing::groupId)
                        .toList());
        for (GroupListing group : listed) {
            describeShareOrStreams(admin, group).ifPresent(view -> described.put(group.groupId(), view));
        }
        ObjectNode response = Json.object();
        ArrayNode problems = response.putArray("problems");
        KafkaClients.await(listing.errors())
                .forEach(error -> problems.add("A broker did not list its groups: " + error.getMessage()));
        ArrayNode groups = response.putArray("groups");
        for (GroupListing group : listed) {
            Map<String, Long> lags = group.protocol().equals("share")
                    ? shareLags(admin, group.groupId())
                    : lags(committed.getOrDefault(group.groupId(), Map.of()), endOffsets);
            GroupView description = described.get(group.groupId());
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
                        .flatMap(member -> member.partitions().stream())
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
    private static Map<String, GroupView> describe(Admin admin, List<String> groups) throws InterruptedException {
        Map<String, GroupView> described = new HashMap<>();
        for (var group : admin.describeConsumerGroups(groups).describedGroups().entrySet()) {
            try {
                described.put(group.getKey(), GroupView.of(KafkaClients.await(group.getValue())));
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

    /** Returns empty for a group of another type, and for one that cannot be described. */
    private static Optional<GroupView> describeShareOrStreams(Admin admin, GroupListing group)
            throws InterruptedException {
        List<String> ids = List.of(group.groupId());
        try {
            return switch (group.type().orElse(GroupType.UNKNOWN)) {
                case SHARE ->
                    Optional.of(GroupView.of(
                            KafkaClients.await(admin.describeShareGroups(ids).all())
                                    .get(group.groupId())));
                case STREAMS ->
                    Optional.of(GroupView.of(
                            KafkaClients.await(admin.describeStreamsGroups(ids).all())
                                    .get(group.groupId())));
                default -> Optional.empty();
            };
        } catch (ApiException _) {
            // Deleted or denied since it was listed.
            return Optional.empty();
        }
    }

    private static Map<String, Long> shareLags(Admin admin, String group) throws InterruptedException {
        Map<String, Long> lags = new TreeMap<>();
        shareOffsets(admin, group)
                .forEach((partition, offset) ->
                        offset.lag().ifPresent(lag -> lags.merge(partition.topic(), lag, Long::sum)));
        return lags;
    }

    /** Returns the start offsets of a share group; none if they cannot be read. */
    static Map<TopicPartition, SharePartitionOffsetInfo> shareOffsets(Admin admin, String group)
            throws InterruptedException {
        try {
            Map<TopicPartition, SharePartitionOffsetInfo> offsets = new HashMap<>(
                    KafkaClients.await(admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                            .partitionsToOffsetInfo(group)));
            offsets.values().removeIf(Objects::isNull);
            return offsets;
        } catch (ApiException _) {
            return Map.of();
        }
    }

    static Optional<GroupListing> listing(Admin admin, String id) throws InterruptedException {
        return KafkaClients.await(admin.listGroups().valid()).stream()
                .filter(group -> group.groupId().equals(id))
                .findFirst();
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
        GroupView group;
        try {
            group = GroupView.of(KafkaClients.await(
                    admin.describeConsumerGroups(List.of(id)).describedGroups().get(id)));
            response.put("id", id)
                    .put("type", group.type().toString())
                    .put("protocol", "consumer")
                    .put("state", group.state().toString())
                    .put("assignor", group.assignor());
        } catch (AuthorizationException | RetriableException e) {
            throw e;
        } catch (RuntimeException _) {
            // It is not a consumer group, or has an assignment that the client cannot parse.
            GroupListing listed =
                    listing(admin, id).orElseThrow(() -> new HttpError(404, "group " + id + " does not exist"));
            summary(response, listed).putNull("members");
            group = describeShareOrStreams(admin, listed).orElse(null);
        }
        Map<TopicPartition, String> owners = new HashMap<>();
        if (group != null) {
            ArrayNode members = response.putArray("members");
            group.members()
                    .forEach(member -> members.addObject()
                            .put("id", member.id())
                            .put("client", member.clientId())
                            .put("host", member.host())
                            .put("partitions", member.partitions().size()));
            group.owners()
                    .forEach((partition, assigned) -> owners.put(
                            partition,
                            assigned.stream()
                                    .map(GroupView.Member::clientId)
                                    .sorted()
                                    .collect(Collectors.joining(", "))));
        }
        Map<TopicPartition, SharePartitionOffsetInfo> shared =
                group != null && group.type() == GroupType.SHARE ? shareOffsets(admin, id) : Map.of();
        Map<TopicPartition, OffsetAndMetadata> committed =
                new HashMap<>(committed(admin, List.of(id)).getOrDefault(id, Map.of()));
        shared.forEach((partition, offset) -> committed.put(partition, new OffsetAndMetadata(offset.startOffset())));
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
            if (shared.containsKey(partition)) {
                shared.get(partition).lag().ifPresent(lag -> json.put("lag", lag));
            }
        });
        return response;
    }

    static int order(TopicPartition a, TopicPartition b) {
        int byTopic = a.topic().compareTo(b.topic());
        return byTopic != 0 ? byTopic : Integer.compare(a.partition(), b.partition());
    }
}
