package io.millrace.broker.access;

import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The topics that hold connector state require the same cluster permission as the REST routes to that state. Otherwise
 * a user who may read all topics would see every connector's password, and a user who may write to all topics could
 * create connectors. The SQL catalog names connectors and topics to delete, so it is protected in the same way.
 * So are the internal topics of views and sinks, which have rows of inputs that the user may be denied.
 */
final class PlatformTopicPermissions {

    private static final Map<String, AclOperation> REQUIRED_TO_READ = Map.of(
            "connect-configs", AclOperation.DESCRIBE_CONFIGS,
            "_sql_catalog", AclOperation.DESCRIBE_CONFIGS,
            "_sql_epochs", AclOperation.DESCRIBE_CONFIGS,
            "connect-offsets", AclOperation.DESCRIBE,
            "connect-status", AclOperation.DESCRIBE);
    private static final Pattern SQL_STATE =
            Pattern.compile("sql-\\w+-[0-9a-f]{8}(-r\\d+)?-(output|(\\d+|job\\.checkpoint)-(changelog|repartition))");
    /** A topic that cannot be read is not listed either, or a subscription to a pattern would fail on it. */
    private static final Set<AclOperation> READ_OPERATIONS =
            EnumSet.of(AclOperation.READ, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS);

    private PlatformTopicPermissions() {}

    static boolean protects(ResourceType type, String name) {
        return type == ResourceType.TOPIC
                && (REQUIRED_TO_READ.containsKey(name)
                        || (name.startsWith("sql-") && SQL_STATE.matcher(name).matches()));
    }

    /** @param topic a {@linkplain #protects protected} topic */
    static AclOperation requiredClusterOperation(AclOperation operation, String topic) {
        return READ_OPERATIONS.contains(operation)
                ? REQUIRED_TO_READ.getOrDefault(topic, AclOperation.DESCRIBE_CONFIGS)
                : AclOperation.ALTER_CONFIGS;
    }
}
