package io.millrace.broker.access;

import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The topics that hold the state of connectors take the same right on the cluster as the REST routes to that state.
 * Otherwise whoever may read all topics would see every connector's password, and whoever may write to all topics
 * could create connectors.
 */
final class PlatformTopicRights {

    private static final Map<String, AclOperation> TO_READ = Map.of(
            "connect-configs", AclOperation.DESCRIBE_CONFIGS,
            "connect-offsets", AclOperation.DESCRIBE,
            "connect-status", AclOperation.DESCRIBE);
    /** A topic that cannot be read is not listed either, or a subscription to a pattern would fail on it. */
    private static final Set<AclOperation> READING =
            EnumSet.of(AclOperation.READ, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS);

    private PlatformTopicRights() {
    }

    static boolean protects(ResourceType type, String name) {
        return type == ResourceType.TOPIC && TO_READ.containsKey(name);
    }

    /** @param topic one that is {@linkplain #protects protected} */
    static AclOperation onCluster(AclOperation operation, String topic) {
        return READING.contains(operation) ? TO_READ.get(topic) : AclOperation.ALTER_CONFIGS;
    }
}
