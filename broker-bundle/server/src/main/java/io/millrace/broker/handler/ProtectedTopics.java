package io.millrace.broker.handler;

import io.millrace.api.broker.PlatformTopics;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MirrorMarks;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.internals.Topic;

/** Restricts what clients may do to the internal topics of the broker and the platform. Pure. */
final class ProtectedTopics {

    private ProtectedTopics() {}

    /** Whether clients leave the topic out of plain lists and pattern subscriptions. */
    static boolean isInternal(String topic) {
        return Topic.isInternal(topic) || PlatformTopics.BUILT_IN.contains(topic);
    }

    /** The broker creates the topic with the settings that it needs, and finds a group's state by the partition count. */
    static void checkPartitioning(String topic) {
        if (topic.equals(Topic.SHARE_GROUP_STATE_TOPIC_NAME)) {
            throw new InvalidTopicException("topic " + topic
                    + " is internal and is created at first use; set"
                    + " share.coordinator.state.topic.num.partitions before that");
        }
    }

    static void checkDeletion(String topic) {
        if (Topic.isInternal(topic)) {
            throw new InvalidTopicException("topic " + topic
                    + " is internal and cannot be deleted: it holds the state of groups or transactions");
        }
        if (PlatformTopics.BUILT_IN.contains(topic)) {
            throw new InvalidTopicException("topic " + topic + " is internal and cannot be deleted: it holds the state"
                    + " of connectors; delete a connector with 'millrace connector delete'");
        }
    }

    /** Wraps a client's change so that it fails if a protected topic may not have it. */
    static UnaryOperator<Map<String, String>> guarding(
            ClusterImage image, ConfigResource resource, UnaryOperator<Map<String, String>> change) {
        if (resource.type() != ConfigResource.Type.TOPIC || !MirrorMarks.isReadOnly(image, resource.name())) {
            return keepingCompaction(resource, change);
        }
        return before -> {
            Map<String, String> after = change.apply(before);
            for (String name : Stream.concat(before.keySet().stream(), after.keySet().stream())
                    .toList()) {
                if (!MirrorMarks.isLocalSetting(name) && !Objects.equals(before.get(name), after.get(name))) {
                    throw new PolicyViolationException(name + " of the mirror topic " + resource.name()
                            + " follows its source; change it there, or with 'millrace mirror update NAME --set topic."
                            + name + "=VALUE'");
                }
            }
            return after;
        };
    }

    /** Wraps a change so that it fails if it would let retention delete an internal topic's records. */
    private static UnaryOperator<Map<String, String>> keepingCompaction(
            ConfigResource resource, UnaryOperator<Map<String, String>> change) {
        if (resource.type() != ConfigResource.Type.TOPIC || !isInternal(resource.name())) {
            return change;
        }
        return before -> {
            Map<String, String> after = change.apply(before);
            String previous = before.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "");
            String policy =
                    after.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "").strip();
            if (!policy.equals(TopicConfig.CLEANUP_POLICY_COMPACT) && !policy.equals(previous)) {
                throw new PolicyViolationException("topic " + resource.name() + " is internal and must keep"
                        + " cleanup.policy=compact, or retention would delete the state in it");
            }
            return after;
        };
    }
}
