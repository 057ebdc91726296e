package io.millrace.broker.group;

import static io.millrace.broker.group.HeartbeatChecks.require;
import static io.millrace.broker.group.HeartbeatChecks.requireNotBlank;

import io.millrace.broker.coordinator.DurableAnswer;
import io.millrace.broker.coordinator.Shard;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnsupportedAssignorException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Joins, keeps alive or removes a member of a consumer group, and tells it its assignment (KIP-848). */
final class ConsumerGroupHeartbeat extends ModernGroupHandler {

    ConsumerGroupHeartbeat(GroupCoordinator groups) {
        super(groups, ApiKeys.CONSUMER_GROUP_HEARTBEAT);
    }

    @Override
    public Answer handle(Call call) {
        ConsumerGroupHeartbeatRequestData request =
                call.as(ConsumerGroupHeartbeatRequest.class).data();
        try {
            groups.requireProtocol("consumer");
            call.check(AclOperation.READ, ResourceType.GROUP, request.groupId());
            HeartbeatChecks.authorizeTopics(call, request.subscribedTopicNames());
            validate(request, call.version());
            Shard<GroupShard> shard = groups.shards().of(request.groupId());
            boolean joins = request.memberEpoch() == HeartbeatChecks.JOIN_EPOCH;
            ConsumerGroupHeartbeatResponseData response = shard.run((state, journal) -> state.heartbeat(
                    request.groupId(),
                    joins,
                    journal,
                    kafka -> kafka.consumerGroupHeartbeat(GroupCoordinator.context(call), request)));
            if (joins
                    && request.subscribedTopicRegex() != null
                    && !request.subscribedTopicRegex().isEmpty()) {
                // The expression was resolved after the response had been made.
                response.setHeartbeatIntervalMs(
                        Math.min(response.heartbeatIntervalMs(), HeartbeatChecks.FOLLOW_UP_INTERVAL_MS));
            }
            return new DurableAnswer(shard.decided(), new ConsumerGroupHeartbeatResponse(response));
        } catch (ApiException e) {
            return Answer.now(new ConsumerGroupHeartbeatResponse(new ConsumerGroupHeartbeatResponseData()
                    .setErrorCode(GroupCoordinator.errorOf(e).code())
                    .setErrorMessage(e.getMessage())));
        }
    }

    private void validate(ConsumerGroupHeartbeatRequestData request, short version) {
        int epoch = request.memberEpoch();
        // In version 0 the coordinator chooses the id of a joining member.
        if (version > 0 || epoch > HeartbeatChecks.JOIN_EPOCH || epoch == HeartbeatChecks.LEAVE_EPOCH) {
            requireNotBlank(request.memberId(), "MemberId");
        }
        requireNotBlank(request.groupId(), "GroupId");
        requireNotBlank(request.instanceId(), "InstanceId");
        requireNotBlank(request.rackId(), "RackId");
        HeartbeatChecks.checkEpoch(epoch, request.instanceId(), request.rebalanceTimeoutMs());
        if (epoch == HeartbeatChecks.JOIN_EPOCH) {
            require(
                    request.topicPartitions() != null
                            && request.topicPartitions().isEmpty(),
                    "a joining member must send empty TopicPartitions");
            require(
                    request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null,
                    "a joining member must send SubscribedTopicNames or SubscribedTopicRegex");
        }
        if (request.serverAssignor() != null) {
            List<String> assignors = groups.setting("group.consumer.assignors");
            if (!assignors.contains(request.serverAssignor())) {
                throw new UnsupportedAssignorException("ServerAssignor " + request.serverAssignor()
                        + " is not supported. Supported assignors: " + String.join(", ", assignors) + ".");
            }
        }
    }
}
