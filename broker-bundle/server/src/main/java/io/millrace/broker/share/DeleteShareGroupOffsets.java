package io.millrace.broker.share;

import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.share.state.ShareHandler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;

/** Deletes the offsets of an empty share group. Its next member starts at {@code share.auto.offset.reset}. */
record DeleteShareGroupOffsets(ShareContext context, GroupCoordinator groups) implements ShareHandler {

    @Override
    public ApiKeys api() {
        return ApiKeys.DELETE_SHARE_GROUP_OFFSETS;
    }

    @Override
    public Answer handle(Call call) {
        DeleteShareGroupOffsetsRequestData request =
                call.as(DeleteShareGroupOffsetsRequest.class).data();
        String group = request.groupId();
        call.check(AclOperation.DELETE, ResourceType.GROUP, group);
        if (group.isEmpty()) {
            throw new InvalidGroupIdException("the group id is empty");
        }
        return () -> {
            List<DeleteShareGroupOffsetsResponseTopic> results = new ArrayList<>();
            var allowed = new DeleteShareGroupOffsetsRequestData().setGroupId(group);
            for (var topic : request.topics()) {
                try {
                    call.check(AclOperation.READ, ResourceType.TOPIC, topic.topicName());
                    allowed.topics().add(topic);
                } catch (ApiException e) {
                    results.add(new DeleteShareGroupOffsetsResponseTopic()
                            .setTopicName(topic.topicName())
                            .setErrorCode(Errors.forException(e).code())
                            .setErrorMessage(e.getMessage()));
                }
            }
            var begun = groups.write(group, shard -> shard.initiateDeleteShareGroupOffsets(group, allowed));
            if (begun.topLevelErrorCode() != Errors.NONE.code()) {
                throw Errors.forCode(begun.topLevelErrorCode()).exception(begun.topLevelErrorMessage());
            }
            results.addAll(Objects.requireNonNullElse(begun.errorTopicResponseList(), List.of()));
            if (begun.deleteStateRequestParameters() == null) {
                return new DeleteShareGroupOffsetsResponse(
                        new DeleteShareGroupOffsetsResponseData().setResponses(results));
            }
            Map<Uuid, String> deleted = delete(group, begun.deleteStateRequestParameters());
            return new DeleteShareGroupOffsetsResponse(
                    groups.write(group, shard -> shard.completeDeleteShareGroupOffsets(group, deleted, results)));
        };
    }

    /** Returns the names of the topics by id. */
    private Map<Uuid, String> delete(String group, DeleteShareGroupStateParameters parameters) {
        var request = new DeleteShareGroupStateRequestData().setGroupId(group);
        Map<Uuid, String> names = new HashMap<>();
        for (var topic : parameters.groupTopicPartitionData().topicsData()) {
            request.topics()
                    .add(new DeleteShareGroupStateRequestData.DeleteStateData()
                            .setTopicId(topic.topicId())
                            .setPartitions(topic.partitions().stream()
                                    .map(partition -> new DeleteShareGroupStateRequestData.PartitionData()
                                            .setPartition(partition.partition()))
                                    .toList()));
            names.put(
                    topic.topicId(),
                    context.metadata()
                            .image()
                            .topic(topic.topicId())
                            .map(TopicImage::name)
                            .orElse(""));
        }
        context.states().delete(request);
        return names;
    }
}
