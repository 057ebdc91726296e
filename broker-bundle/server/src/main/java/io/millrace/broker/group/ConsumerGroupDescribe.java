package io.millrace.broker.group;

import io.millrace.broker.group.modern.ModernGroups;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Operations;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;

/** Describes consumer groups. Clients fall back to DescribeGroups for a group that is not found here. */
final class ConsumerGroupDescribe extends ModernGroupDescribe<DescribedGroup> {

    ConsumerGroupDescribe(GroupCoordinator groups) {
        super(groups, ApiKeys.CONSUMER_GROUP_DESCRIBE, "consumer");
    }

    @Override
    List<String> groupIds(Call call) {
        return call.as(ConsumerGroupDescribeRequest.class).data().groupIds();
    }

    @Override
    DescribedGroup describe(GroupCoordinatorShard shard, String groupId) {
        return shard.consumerGroupDescribe(List.of(groupId), ModernGroups.LATEST)
                .getFirst();
    }

    @Override
    Stream<String> topics(DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(ConsumerGroupDescribeResponseData.TopicPartitions::topicName);
    }

    @Override
    DescribedGroup complete(Call call, DescribedGroup group) {
        return call.as(ConsumerGroupDescribeRequest.class).data().includeAuthorizedOperations()
                ? group.setAuthorizedOperations(Operations.ofGroup(call, group.groupId()))
                : group;
    }

    @Override
    DescribedGroup failed(String groupId, Errors error, String message) {
        return new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(error.code())
                .setErrorMessage(message);
    }

    @Override
    AbstractResponse response(List<DescribedGroup> described) {
        return new ConsumerGroupDescribeResponse(new ConsumerGroupDescribeResponseData().setGroups(described));
    }
}
