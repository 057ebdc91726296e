package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.admin.Failures;
import io.millrace.admin.GroupAdmin;
import io.millrace.admin.GroupAdmin.Progress;
import io.millrace.admin.Offsets;
import io.millrace.api.http.HttpError;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.GroupType;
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
        partitions.sort(Offsets.ORDER);
        Map<TopicPartition, Long> targets = targets(Offsets.of(admin, Failures.OMIT), partitions, request);
        GroupType type =
                Groups.listing(admin, group).flatMap(GroupListing::type).orElse(GroupType.CLASSIC);
        GroupAdmin groups = new GroupAdmin(admin, type == GroupType.SHARE ? Failures.OMIT : Failures.THROW);
        Map<TopicPartition, Progress> before = groups.progress(group, type);
        if (!request.path("preview").asBoolean()) {
            groups.reset(group, type, targets);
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

    private static Map<TopicPartition, Long> targets(
            Offsets offsets, List<TopicPartition> partitions, ObjectNode request) throws InterruptedException {
        return switch (Json.text(request, "to")) {
            case "earliest" -> offsets.beginning(partitions);
            case "latest" -> offsets.end(partitions);
            case "offset" -> offsets.at(Json.number(request, "value"), partitions);
            case "time" -> offsets.at(Instant.ofEpochMilli(Json.number(request, "value")), partitions);
            case String other -> throw new HttpError(422, "to must be earliest, latest, offset or time, not " + other);
        };
    }
}
