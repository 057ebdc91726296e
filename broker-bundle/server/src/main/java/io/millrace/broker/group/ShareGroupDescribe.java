package io.millrace.broker.group;

import io.millrace.broker.group.modern.ModernGroups;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Operations;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeResponse;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;

/** Describes share groups. */
final class ShareGroupDescribe extends ModernGroupDescribe<DescribedGroup> {

    ShareGroupDescribe(GroupCoordinator groups) {
        super(groups, ApiKeys.SHARE_GROUP_DESCRIBE, "share");
    }

    @Override
    List<String> groupIds(Call call) {
        return call.as(ShareGroupDescribeRequest.class).data().groupIds();
    }

    @Override
    DescribedGroup describe(GroupCoordinatorShard shard, String groupId) {
        return shard.shareGroupDescribe(List.of(groupId), ModernGroups.LATEST).getFirst();
    }

    @Override
    Stream<String> topics(DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(ShareGroupDescribeResponseData.TopicPartitions::topicName);
    }

    @Override
    DescribedGroup complete(Call call, DescribedGroup group) {
        return call.as(ShareGroupDescribeRequest.class).data().includeAuthorizedOperations()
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
        return new ShareGroupDescribeResponse(new ShareGroupDescribeResponseData().setGroups(described));
    }
}
