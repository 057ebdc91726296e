package io.millrace.broker.handler;

import io.millrace.broker.access.Caller;
import io.millrace.broker.config.GroupKeys;
import io.millrace.broker.request.Call;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.resource.ResourceType;

/** Authorizes access to configurations. Topics and groups have their own ACLs; the rest needs cluster permissions. */
final class ConfigAuthorization {

    private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
    private static final String COPIES = "errors.deadletterqueue.copy.record.enable";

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
     * broker writes dead letters in its own name. So it also records who sets the topic or the copying of records, and
     * copies only what that principal may read.
     */
    static UnaryOperator<Map<String, String>> checkingDeadLetterTopic(
            Call call, ConfigResource resource, UnaryOperator<Map<String, String>> change) {
        if (resource.type() != ConfigResource.Type.GROUP) {
            return change;
        }
        return before -> {
            Map<String, String> after = new HashMap<>(change.apply(before));
            String topic = after.getOrDefault(DEAD_LETTER_TOPIC, "").trim();
            if (!topic.isEmpty() && !topic.equals(before.get(DEAD_LETTER_TOPIC))) {
                call.check(AclOperation.WRITE, ResourceType.TOPIC, topic);
            }
            Set<String> named = change.apply(Map.of()).keySet();
            if (named.contains(GroupKeys.COPY_PRINCIPAL)) {
                throw new InvalidConfigurationException(GroupKeys.COPY_PRINCIPAL + " is set only by the node");
            }
            String principal = before.get(GroupKeys.COPY_PRINCIPAL);
            if (named.contains(DEAD_LETTER_TOPIC) || named.contains(COPIES)) {
                Caller caller = call.caller();
                principal = caller.isRestricted() ? caller.host() + " " + caller.name() : null;
            }
            after.remove(GroupKeys.COPY_PRINCIPAL);
            if (principal != null && !topic.isEmpty()) {
                after.put(GroupKeys.COPY_PRINCIPAL, principal);
            }
            return after;
        };
    }
}
