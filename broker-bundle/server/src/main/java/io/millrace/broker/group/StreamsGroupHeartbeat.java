package io.millrace.broker.group;

import static io.millrace.broker.group.HeartbeatChecks.require;
import static io.millrace.broker.group.HeartbeatChecks.requireNotBlank;

import io.millrace.broker.coordinator.DurableAnswer;
import io.millrace.broker.coordinator.Shard;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.Status;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.coordinator.group.streams.StreamsGroupHeartbeatResult;

/**
 * Joins, keeps alive or removes a member of a streams group, and tells it its tasks (KIP-1071). Missing repartition and
 * changelog topics are created on the member's behalf.
 */
public final class StreamsGroupHeartbeat extends ModernGroupHandler {

    private static final int MAX_REPORTED_FAILURES = 3;

    private volatile Handler createTopics;

    StreamsGroupHeartbeat(GroupCoordinator groups) {
        super(groups, ApiKeys.STREAMS_GROUP_HEARTBEAT);
    }

    /** Must be called before the first request. The handler applies the member's ACLs and quota. */
    public void createTopicsWith(Handler handler) {
        createTopics = handler;
    }

    @Override
    public Answer handle(Call call) {
        StreamsGroupHeartbeatRequestData request =
                call.as(StreamsGroupHeartbeatRequest.class).data();
        try {
            groups.requireProtocol("streams");
            call.check(AclOperation.READ, ResourceType.GROUP, request.groupId());
            if (request.topology() != null) {
                request.topology().subtopologies().forEach(subtopology -> check(call, subtopology));
            }
            validate(request);
            Shard<GroupShard> shard = groups.shards().of(request.groupId());
            StreamsGroupHeartbeatResult result = shard.run((state, journal) -> state.heartbeat(
                    request.groupId(),
                    request.memberEpoch() == HeartbeatChecks.JOIN_EPOCH,
                    journal,
                    kafka -> kafka.streamsGroupHeartbeat(GroupCoordinator.context(call), request)));
            if (result.creatableTopics().isEmpty()) {
                return new DurableAnswer(shard.decided(), new StreamsGroupHeartbeatResponse(result.data()));
            }
            return () -> {
                shard.awaitDurable();
                create(call, result.creatableTopics().values(), result.data());
                return new StreamsGroupHeartbeatResponse(result.data());
            };
        } catch (ApiException e) {
            return Answer.now(new StreamsGroupHeartbeatResponse(new StreamsGroupHeartbeatResponseData()
                    .setErrorCode(GroupCoordinator.errorOf(e).code())
                    .setErrorMessage(e.getMessage())));
        }
    }

    private static void check(Call call, Subtopology subtopology) {
        List<String> topics = new ArrayList<>(subtopology.sourceTopics());
        topics.addAll(subtopology.repartitionSinkTopics());
        subtopology.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
        subtopology.stateChangelogTopics().forEach(topic -> topics.add(topic.name()));
        for (String topic : topics) {
            if (Topic.isInternal(topic)) {
                throw new StreamsInvalidTopologyException("a topology must not use the internal topic " + topic);
            }
            if (!Topic.isValid(topic)) {
                throw new StreamsInvalidTopologyException(topic + " is not a valid topic name");
            }
        }
        HeartbeatChecks.authorizeTopics(call, topics);
        require(
                subtopology.sourceTopicRegex().isEmpty(),
                "streams groups do not support pattern subscriptions; name the source topics, or set"
                        + " group.protocol=classic");
        for (TopicInfo changelog : subtopology.stateChangelogTopics()) {
            if (changelog.partitions() != 0) {
                throw new StreamsInvalidTopologyException("changelog topic " + changelog.name()
                        + " must leave its partition count to the coordinator, but has " + changelog.partitions());
            }
        }
    }

    private static void validate(StreamsGroupHeartbeatRequestData request) {
        requireNotBlank(request.memberId(), "MemberId");
        requireNotBlank(request.groupId(), "GroupId");
        requireNotBlank(request.instanceId(), "InstanceId");
        requireNotBlank(request.rackId(), "RackId");
        HeartbeatChecks.checkEpoch(request.memberEpoch(), request.instanceId(), request.rebalanceTimeoutMs());
        boolean joins = request.memberEpoch() == HeartbeatChecks.JOIN_EPOCH;
        require(joins == (request.topology() != null), "a member must send its Topology when it joins, and only then");
        for (List<?> tasks : Arrays.asList(request.activeTasks(), request.standbyTasks(), request.warmupTasks())) {
            require(!joins || (tasks != null && tasks.isEmpty()), "a joining member must send empty lists of tasks");
            require(
                    (tasks == null) == (request.activeTasks() == null),
                    "ActiveTasks, StandbyTasks and WarmupTasks must be sent together");
        }
    }

    private void create(Call call, Collection<CreatableTopic> topics, StreamsGroupHeartbeatResponseData response)
            throws InterruptedException {
        short version = ApiKeys.CREATE_TOPICS.latestVersion();
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        topics.forEach(topic -> request.topics().add(topic.duplicate()));
        Call creation = new Call(
                new RequestHeader(
                        ApiKeys.CREATE_TOPICS,
                        version,
                        call.clientId(),
                        call.header().correlationId()),
                new CreateTopicsRequest(request, version),
                call.client(),
                call.endpoint(),
                call.caller());
        List<String> failures = ((CreateTopicsResponse)
                        createTopics.handle(creation).await())
                .data().topics().stream()
                        .filter(topic -> topic.errorCode() != Errors.NONE.code()
                                && topic.errorCode() != Errors.TOPIC_ALREADY_EXISTS.code())
                        .map(topic -> topic.name() + " (" + topic.errorMessage() + ")")
                        .limit(MAX_REPORTED_FAILURES)
                        .toList();
        if (failures.isEmpty()) {
            response.setHeartbeatIntervalMs(
                    Math.min(response.heartbeatIntervalMs(), HeartbeatChecks.FOLLOW_UP_INTERVAL_MS));
            return;
        }
        for (Status status : response.status()) {
            if (status.statusCode() == StreamsGroupHeartbeatResponse.Status.MISSING_INTERNAL_TOPICS.code()) {
                status.setStatusDetail(
                        status.statusDetail() + "; Creation failed: " + String.join(", ", failures) + ".");
            }
        }
    }
}
