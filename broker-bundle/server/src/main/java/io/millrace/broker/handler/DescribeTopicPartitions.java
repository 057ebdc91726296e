package io.millrace.broker.handler;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import io.millrace.broker.request.Operations;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Describes topics page by page, in the order of their names (KIP-966). */
final class DescribeTopicPartitions implements Handler {

    private static final int MAX_PARTITIONS = 2000;

    private final ClusterMetadata metadata;

    DescribeTopicPartitions(ClusterMetadata metadata) {
        this.metadata = metadata;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.DESCRIBE_TOPIC_PARTITIONS;
    }

    @Override
    public Answer handle(Call call) {
        DescribeTopicPartitionsRequestData request = call.as(DescribeTopicPartitionsRequest.class).data();
        ClusterImage image = metadata.image();
        TreeSet<String> names = new TreeSet<>();
        if (request.topics().isEmpty()) {
            image.topics().stream().map(TopicImage::name).filter(name -> call.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name)).forEach(names::add);
        } else {
            request.topics().stream().map(TopicRequest::name).forEach(names::add);
        }
        int firstPartition = 0;
        String firstTopic = "";
        if (request.cursor() != null) {
            firstTopic = request.cursor().topicName();
            firstPartition = request.cursor().partitionIndex();
            if (firstPartition < 0) {
                throw new InvalidRequestException("invalid partition in the cursor: " + firstPartition);
            }
        }
        int left = Math.clamp(request.responsePartitionLimit(), 1, MAX_PARTITIONS);
        DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
        for (String name : names.tailSet(firstTopic)) {
            int from = name.equals(firstTopic) ? firstPartition : 0;
            if (left == 0) {
                response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(from));
                break;
            }
            if (!call.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
                response.topics().add(new DescribeTopicPartitionsResponseTopic().setName(name).setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
                continue;
            }
            Optional<TopicImage> topic = image.topic(name);
            if (topic.isEmpty()) {
                Errors error = Topic.isValid(name) ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.INVALID_TOPIC_EXCEPTION;
                response.topics().add(new DescribeTopicPartitionsResponseTopic().setName(name).setErrorCode(error.code()));
                continue;
            }
            int to = (int) Math.min(topic.get().partitions(), from + (long) left);
            response.topics().add(describe(call, topic.get(), from, to));
            left -= Math.max(0, to - from);
            if (to < topic.get().partitions()) {
                response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(to));
                break;
            }
        }
        return Answer.now(new DescribeTopicPartitionsResponse(response));
    }

    private DescribeTopicPartitionsResponseTopic describe(Call call, TopicImage topic, int from, int to) {
        DescribeTopicPartitionsResponseTopic described = new DescribeTopicPartitionsResponseTopic().setName(topic.name()).setTopicId(topic.id())
                .setIsInternal(ProtectedTopics.isInternal(topic.name())).setTopicAuthorizedOperations(Operations.ofTopic(call, topic.name()));
        for (int index = from; index < to; index++) {
            DescribedPartition partition = DescribedPartition.of(metadata, topic, index);
            PartitionState state = partition.state();
            described.partitions().add(new DescribeTopicPartitionsResponsePartition().setPartitionIndex(index).setErrorCode(partition.errorCode())
                    .setLeaderId(state.leader()).setLeaderEpoch(state.leaderEpoch()).setReplicaNodes(state.replicas()).setIsrNodes(state.isr())
                    .setEligibleLeaderReplicas(state.elr()).setLastKnownElr(state.lastKnownElr()).setOfflineReplicas(partition.offline()));
        }
        return described;
    }
}
