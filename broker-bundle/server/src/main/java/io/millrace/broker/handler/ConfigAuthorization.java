package io.millrace.broker.handler;

import io.millrace.broker.request.Call;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes access to configurations. Topics and groups have their own ACLs; the rest needs cluster permissions. */
final class ConfigAuthorization {

    private ConfigAuthorization() {}

    /** @throws org.apache.kafka.common.errors.ApiException if the operation is denied */
    static void check(Call call, AclOperation operation, byte type, String name) {
        switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> call.check(operation, ResourceType.TOPIC, name);
            case GROUP -> call.check(operation, ResourceType.GROUP, name);
            case BROKER, BROKER_LOGGER, CLIENT_METRICS, UNKNOWN -> call.checkCluster(operation);
        }
    }

    /**
     * Wraps a change so that naming a group's dead-letter topic requires the permission to write to that topic. The
     * broker writes dead letters in its own name.
     */
    static UnaryOperator<Map<String, String>> checkingDeadLetterTopic(
            Call call, ConfigResource resource, UnaryOperator<Map<String, String>> change) {
        if (resource.type() != ConfigResource.Type.GROUP) {
            return change;
        }
        return before -> {
            Map<String, String> after = change.apply(before);
            String topic =
                    after.getOrDefault("errors.deadletterqueue.topic.name", "").trim();
            if (!topic.isEmpty() && !topic.equals(before.get("errors.deadletterqueue.topic.name"))) {
                call.check(AclOperation.WRITE, ResourceType.TOPIC, topic);
            }
            return after;
        };
    }
}
