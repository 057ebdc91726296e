package io.millrace.console.data;

import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_COMPACT;
import static org.apache.kafka.common.config.TopicConfig.CLEANUP_POLICY_CONFIG;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpError;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.ConfigResource.Type;

/** Creates and deletes topics, and describes and alters their configuration. */
final class TopicSettings {

    private final KafkaClients clients;
    private final Topics topics;

    TopicSettings(KafkaClients clients, Topics topics) {
        this.clients = clients;
        this.topics = topics;
    }

    /** @param request name, config, and optionally partitions and replicas (the replication factor) */
    ObjectNode create(ObjectNode request) throws InterruptedException {
        Fields.rejectUnknown(request, "name", "partitions", "replicas", "config");
        Optional<Integer> partitions = Fields.number(request, "partitions", Integer.MAX_VALUE);
        Optional<Short> replicas =
                Fields.number(request, "replicas", Short.MAX_VALUE).map(Integer::shortValue);
        Map<String, String> config = new HashMap<>();
        request.path("config")
                .properties()
                .forEach(setting ->
                        config.put(setting.getKey(), setting.getValue().asText()));
        KafkaClients.await(clients.admin()
                .createTopics(List.of(new NewTopic(Json.text(request, "name"), partitions, replicas).configs(config)))
                .all());
        return PageData.done();
    }

    /** @param request {@code total} is the new partition count */
    ObjectNode addPartitions(String topic, ObjectNode request) throws InterruptedException {
        Fields.rejectUnknown(request, "total");
        int total = Fields.number(request, "total", Integer.MAX_VALUE)
                .orElseThrow(() -> new HttpError(422, "total is required; it is the new number of partitions"));
        topics.requireUserTopic(topic, "get more partitions");
        KafkaClients.await(clients.admin()
                .createPartitions(Map.of(topic, NewPartitions.increaseTo(total)))
                .all());
        return PageData.done();
    }

    ObjectNode delete(String topic) throws InterruptedException {
        topics.requireUserTopic(topic, "be deleted");
        KafkaClients.await(clients.admin().deleteTopics(List.of(topic)).all());
        return PageData.done();
    }

    ObjectNode describe(String topic) throws InterruptedException {
        ConfigResource resource = new ConfigResource(Type.TOPIC, topic);
        ObjectNode response = Json.object();
        ArrayNode settings = response.putArray("settings");
        KafkaClients.await(clients.admin()
                        .describeConfigs(List.of(resource), new DescribeConfigsOptions().includeDocumentation(true))
                        .all())
                .get(resource)
                .entries()
                .stream()
                .sorted((a, b) -> a.name().compareTo(b.name()))
                .forEach(entry -> settings.addObject()
                        .put("name", entry.name())
                        .put("value", entry.isSensitive() ? null : entry.value())
                        .put("changed", entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                        .put("fixed", entry.isReadOnly() || isUnsupported(entry))
                        .put("documentation", entry.documentation()));
        return response;
    }

    /** The built-in broker lists all of Kafka's settings as writable, and marks unsupported ones in their docs. */
    private static boolean isUnsupported(ConfigEntry entry) {
        return entry.documentation() != null && entry.documentation().startsWith("Can only be ");
    }

    /** @param changes the new values by setting name; null restores the node's default */
    ObjectNode change(String topic, ObjectNode changes) throws InterruptedException {
        // Setting compact stays allowed, because it repairs an internal topic.
        if (changes.has(CLEANUP_POLICY_CONFIG)
                && !changes.path(CLEANUP_POLICY_CONFIG).asText().equals(CLEANUP_POLICY_COMPACT)) {
            topics.requireUserTopic(topic, "have a cleanup.policy other than compact");
        }
        List<AlterConfigOp> operations = new ArrayList<>();
        for (Map.Entry<String, JsonNode> change : changes.properties()) {
            JsonNode value = change.getValue();
            if (value.isContainerNode()) {
                throw new HttpError(422, change.getKey() + " must be a string or null");
            }
            operations.add(new AlterConfigOp(
                    new ConfigEntry(change.getKey(), value.isNull() ? "" : value.asText()),
                    value.isNull() ? OpType.DELETE : OpType.SET));
        }
        KafkaClients.await(clients.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(Type.TOPIC, topic), operations))
                .all());
        return PageData.done();
    }
}
