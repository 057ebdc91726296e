package io.millrace.broker.request;

import io.millrace.broker.access.Caller;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** What a client may do, as bits by {@link AclOperation} code (KIP-430). */
public final class Operations {

    private static final int TOPIC = bits(AclOperation.READ, AclOperation.WRITE, AclOperation.CREATE, AclOperation.DELETE, AclOperation.ALTER,
            AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS);
    private static final int CLUSTER = bits(AclOperation.CREATE, AclOperation.ALTER, AclOperation.DESCRIBE, AclOperation.CLUSTER_ACTION,
            AclOperation.DESCRIBE_CONFIGS, AclOperation.ALTER_CONFIGS, AclOperation.IDEMPOTENT_WRITE);
    private static final int GROUP = bits(AclOperation.READ, AclOperation.DELETE, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS,
            AclOperation.ALTER_CONFIGS);

    private Operations() {
    }

    public static int ofTopic(Call call, String topic) {
        return allowed(call, TOPIC, ResourceType.TOPIC, topic);
    }

    public static int ofGroup(Call call, String group) {
        return allowed(call, GROUP, ResourceType.GROUP, group);
    }

    /** Nothing, for those who may not even look. */
    public static int ofCluster(Call call) {
        return call.may(AclOperation.DESCRIBE, ResourceType.CLUSTER, Caller.CLUSTER) ? allowed(call, CLUSTER, ResourceType.CLUSTER, Caller.CLUSTER) : 0;
    }

    private static int allowed(Call call, int all, ResourceType type, String name) {
        if (!call.caller().isRestricted()) {
            return all;
        }
        int allowed = 0;
        for (AclOperation operation : AclOperation.values()) {
            int bit = 1 << operation.code();
            if ((all & bit) != 0 && call.may(operation, type, name)) {
                allowed |= bit;
            }
        }
        return allowed;
    }

    private static int bits(AclOperation... operations) {
        int bits = 0;
        for (AclOperation operation : operations) {
            bits |= 1 << operation.code();
        }
        return bits;
    }
}
