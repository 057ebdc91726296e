package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.Failures;
import io.millrace.admin.GroupAdmin;
import io.millrace.admin.GroupAdmin.Progress;
import io.millrace.admin.GroupView;
import io.millrace.api.http.HttpError;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Classic, consumer, share and streams groups, and their lag. Other kinds of group, such as those of Connect workers, are listed with the fields
 * that are known. An unknown value is null, never 0. Thread-safe.
 */
final class Groups {

    private final KafkaClients clients;
    private final Topics topics;
    private final Queues queues;

    Groups(KafkaClients clients, Topics topics, Queues queues) {
        this.queues = queues;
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
        GroupAdmin available = new GroupAdmin(admin, Failures.OMIT);
        Map<String, GroupType> types = GroupAdmin.types(listed);
        Map<String, Map<TopicPartition, Progress>> progress = available.progress(types);
        Map<String, GroupView> described = available.describe(
                GroupAdmin.types(listed.stream().filter(GroupAdmin::readsTopics).toList()));
        ObjectNode response = Json.object();
        ArrayNode problems = response.putArray("problems");
        KafkaClients.await(listing.errors())
                .forEach(error -> problems.add("A broker did not list its groups: " + error.getMessage()));
        ArrayNode groups = response.putArray("groups");
        for (GroupListing group : listed) {
            // The lag of a share group does not follow from its offsets.
            boolean isShare = types.get(group.groupId()) == GroupType.SHARE;
            Map<String, Long> lags = lags(progress.get(group.groupId()), isShare ? Map.of() : endOffsets);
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

    private static ObjectNode summary(ObjectNode into, GroupListing group) {
        return into.put("id", group.groupId())
                .put("type", group.type().map(Object::toString).orElse(""))
                .put("protocol", group.protocol())
                .put("state", group.groupState().map(Object::toString).orElse(""));
    }

    private static Map<String, Long> lags(
            Map<TopicPartition, Progress> progress, Map<TopicPartition, Long> endOffsets) {
        Map<String, Long> lags = new TreeMap<>();
        progress.forEach((partition, offset) -> Optional.ofNullable(offset.lagTo(endOffsets.get(partition)))
                .ifPresent(lag -> lags.merge(partition.topic(), lag, Long::sum)));
        return lags;
    }

    static Optional<GroupListing> listing(Admin admin, String id) throws InterruptedException {
        return KafkaClients.await(admin.listGroups().valid()).stream()
                .filter(group -> group.groupId().equals(id))
                .findFirst();
    }

    ObjectNode get(String id) throws InterruptedException {
        Admin admin = clients.admin();
        ObjectNode response = Json.object();
        GroupAdmin available = new GroupAdmin(admin, Failures.OMIT);
        GroupView group;
        try {
            group = available.describeConsumerGroup(id);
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
            GroupType type = listed.type().orElse(GroupType.UNKNOWN);
            group = type == GroupType.SHARE || type == GroupType.STREAMS
                    ? available.describe(Map.of(id, type)).get(id)
                    : null;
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
        Map<TopicPartition, Progress> progress =
                available.progress(id, group == null ? GroupType.CLASSIC : group.type());
        Topics.Snapshot snapshot = topics.snapshot(
                progress.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet()));
        owners.keySet().forEach(partition -> progress.putIfAbsent(partition, null));
        ArrayNode partitions = response.putArray("partitions");
        progress.forEach((partition, offset) -> {
            ObjectNode json = partitions
                    .addObject()
                    .put("topic", partition.topic())
                    .put("partition", partition.partition())
                    .put("member", owners.getOrDefault(partition, ""))
                    .put("begin", snapshot.startOffsets().get(partition))
                    .put("end", snapshot.endOffsets().get(partition));
            if (offset != null) {
                json.put("offset", offset.offset());
                offset.lag().ifPresent(lag -> json.put("lag", lag));
            }
        });
        if (group != null && group.type() == GroupType.SHARE) {
            queues.describe(id, response);
        }
        return response;
    }
}
