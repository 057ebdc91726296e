package io.millrace.broker.group;

import static io.millrace.broker.group.HeartbeatChecks.require;
import static io.millrace.broker.group.HeartbeatChecks.requireNotBlank;

import io.millrace.broker.coordinator.DurableAnswer;
import io.millrace.broker.coordinator.Shard;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData.InitializeStateData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Joins, keeps alive or removes a member of a share group, and tells it its assignment (KIP-932). */
final class ShareGroupHeartbeat extends ModernGroupHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ShareGroupHeartbeat.class);

    /** The length of a UUID in its usual notation. */
    private static final int MAX_MEMBER_ID_LENGTH = 36;

    ShareGroupHeartbeat(GroupCoordinator groups) {
        super(groups, ApiKeys.SHARE_GROUP_HEARTBEAT);
    }

    @Override
    public Answer handle(Call call) {
        ShareGroupHeartbeatRequestData request =
                call.as(ShareGroupHeartbeatRequest.class).data();
        try {
            call.check(AclOperation.READ, ResourceType.GROUP, request.groupId());
            HeartbeatChecks.authorizeTopics(call, request.subscribedTopicNames());
            validate(request);
            groups.shareStates();
            Shard<GroupShard> shard = groups.shards().of(request.groupId());
            var result = shard.run((state, journal) -> state.shareGroups(request.groupId(), journal)
                    .write(journal, kafka -> kafka.shareGroupHeartbeat(GroupCoordinator.context(call), request)));
            ShareGroupHeartbeatResponseData response = result.getKey();
            if (result.getValue().isEmpty()) {
                return new DurableAnswer(shard.decided(), new ShareGroupHeartbeatResponse(response));
            }
            return () -> {
                shard.awaitDurable();
                if (initialize(shard, result.getValue().get())) {
                    response.setHeartbeatIntervalMs(
                            Math.min(response.heartbeatIntervalMs(), HeartbeatChecks.FOLLOW_UP_INTERVAL_MS));
                }
                return new ShareGroupHeartbeatResponse(response);
            };
        } catch (ApiException e) {
            return Answer.now(new ShareGroupHeartbeatResponse(new ShareGroupHeartbeatResponseData()
                    .setErrorCode(GroupCoordinator.errorOf(e).code())
                    .setErrorMessage(e.getMessage())));
        }
    }

    private static void validate(ShareGroupHeartbeatRequestData request) {
        requireNotBlank(request.memberId(), "MemberId");
        require(
                request.memberId().length() <= MAX_MEMBER_ID_LENGTH,
                "MemberId must have at most " + MAX_MEMBER_ID_LENGTH + " characters");
        requireNotBlank(request.groupId(), "GroupId");
        requireNotBlank(request.rackId(), "RackId");
        require(
                request.memberEpoch() >= HeartbeatChecks.LEAVE_EPOCH,
                "MemberEpoch " + request.memberEpoch() + " is invalid");
        require(
                request.memberEpoch() != HeartbeatChecks.JOIN_EPOCH
                        || (request.subscribedTopicNames() != null
                                && !request.subscribedTopicNames().isEmpty()),
                "a joining member must send SubscribedTopicNames");
    }

    /**
     * Creates the state of newly subscribed partitions, which are assigned only once they have it.
     *
     * @return false if that failed, so that the next heartbeat tries again
     */
    private boolean initialize(Shard<GroupShard> shard, InitializeShareGroupStateParameters parameters) {
        String groupId = parameters.groupTopicPartitionData().groupId();
        InitializeShareGroupStateRequestData request = new InitializeShareGroupStateRequestData().setGroupId(groupId);
        Map<Uuid, Set<Integer>> partitions = new HashMap<>();
        for (var topic : parameters.groupTopicPartitionData().topicsData()) {
            InitializeStateData data = new InitializeStateData().setTopicId(topic.topicId());
            for (var partition : topic.partitions()) {
                data.partitions()
                        .add(new PartitionData()
                                .setPartition(partition.partition())
                                .setStateEpoch(partition.stateEpoch())
                                .setStartOffset(partition.startOffset()));
                partitions
                        .computeIfAbsent(topic.topicId(), _ -> new HashSet<>())
                        .add(partition.partition());
            }
            request.topics().add(data);
        }
        try {
            groups.shareStates().initialize(request);
        } catch (ApiException e) {
            LOG.warn("share group {}: cannot initialize its partitions, will retry: {}", groupId, e.getMessage());
            shard.run((state, journal) -> state.shareGroups(groupId, journal)
                    .write(journal, kafka -> kafka.uninitializeShareGroupState(groupId, partitions)));
            return false;
        }
        shard.run((state, journal) -> state.shareGroups(groupId, journal)
                .write(journal, kafka -> kafka.initializeShareGroupState(groupId, partitions)));
        return true;
    }
}
