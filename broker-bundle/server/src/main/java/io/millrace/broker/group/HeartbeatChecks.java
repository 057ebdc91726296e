package io.millrace.broker.group;

import io.millrace.broker.request.Call;
import java.util.Collection;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.ResourceType;

/** The checks that the heartbeats of consumer, share and streams groups have in common. */
final class HeartbeatChecks {

    static final int JOIN_EPOCH = 0;
    static final int LEAVE_EPOCH = -1;
    static final int STATIC_LEAVE_EPOCH = -2;

    /** The heartbeat interval of a member whose assignment only waits for its next heartbeat. */
    static final int FOLLOW_UP_INTERVAL_MS = 100;

    private HeartbeatChecks() {}

    /** @throws InvalidRequestException with the message unless the condition holds */
    static void require(boolean condition, String message) {
        if (!condition) {
            throw new InvalidRequestException(message);
        }
    }

    /** Accepts null, which means that an optional field is absent or unchanged. */
    static void requireNotBlank(String value, String field) {
        require(value == null || !value.isBlank(), field + " can't be empty.");
    }

    static void checkEpoch(int epoch, String instanceId, int rebalanceTimeoutMs) {
        require(epoch >= STATIC_LEAVE_EPOCH, "MemberEpoch " + epoch + " is invalid");
        require(epoch != STATIC_LEAVE_EPOCH || instanceId != null, "a static member must send its InstanceId");
        require(epoch != JOIN_EPOCH || rebalanceTimeoutMs != -1, "a joining member must send RebalanceTimeoutMs");
    }

    /** @param topics null if the subscription is unchanged */
    static void authorizeTopics(Call call, Collection<String> topics) {
        if (topics != null) {
            topics.forEach(topic -> call.check(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
        }
    }
}
