package io.millrace.broker.share;

import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.share.state.ShareHandler;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;

/** Sets the start offsets of a share group without members, which forgets its acknowledgements and delivery counts. */
record AlterShareGroupOffsets(ShareContext context, GroupCoordinator groups) implements ShareHandler {

    @Override
    public ApiKeys api() {
        return ApiKeys.ALTER_SHARE_GROUP_OFFSETS;
    }

    @Override
    public Answer handle(Call call) {
        AlterShareGroupOffsetsRequestData request =
                call.as(AlterShareGroupOffsetsRequest.class).data();
        call.check(AclOperation.READ, ResourceType.GROUP, request.groupId());
        if (request.groupId().isEmpty()) {
            throw new InvalidGroupIdException("the group id is empty");
        }
        return () -> {
            var response = new AlterShareGroupOffsetsResponse.Builder();
            var allowed = new AlterShareGroupOffsetsRequestData().setGroupId(request.groupId());
            Map<String, Uuid> ids = new HashMap<>();
            for (var topic : request.topics()) {
                try {
                    call.check(AclOperation.READ, ResourceType.TOPIC, topic.topicName());
                    ids.put(
                            topic.topicName(),
                            context.metadata()
                                    .topicId(topic.topicName())
                                    .orElseThrow(() -> new UnknownTopicOrPartitionException(
                                            "topic " + topic.topicName() + " does not exist")));
                    if (topic.partitions().stream().anyMatch(partition -> partition.startOffset() < 0)) {
                        throw new InvalidRequestException("a start offset must not be negative");
                    }
                    allowed.topics().add(topic.duplicate());
                } catch (ApiException e) {
                    topic.partitions()
                            .forEach(partition -> response.addPartition(
                                    topic.topicName(), partition.partitionIndex(), ids, ApiError.fromThrowable(e)));
                }
            }
            var decided =
                    groups.write(request.groupId(), shard -> shard.alterShareGroupOffsets(request.groupId(), allowed));
            initialize(request.groupId(), decided.getValue());
            return response.merge(decided.getKey(), ids).build();
        };
    }

    private void initialize(String group, InitializeShareGroupStateParameters parameters) throws InterruptedException {
        var request = new InitializeShareGroupStateRequestData().setGroupId(group);
        Map<Uuid, Set<Integer>> partitions = new HashMap<>();
        for (var topic : parameters.groupTopicPartitionData().topicsData()) {
            var data = new InitializeShareGroupStateRequestData.InitializeStateData().setTopicId(topic.topicId());
            for (var partition : topic.partitions()) {
                data.partitions()
                        .add(new InitializeShareGroupStateRequestData.PartitionData()
                                .setPartition(partition.partition())
                                .setStateEpoch(partition.stateEpoch())
                                .setStartOffset(partition.startOffset()));
                partitions
                        .computeIfAbsent(topic.topicId(), _ -> new HashSet<>())
                        .add(partition.partition());
            }
            request.topics().add(data);
        }
        if (!partitions.isEmpty()) {
            context.states().initialize(request);
            groups.write(group, shard -> shard.initializeShareGroupState(group, partitions));
        }
    }
}
