package io.millrace.broker.group;

import io.millrace.broker.group.modern.ModernGroups;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Operations;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeResponse;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;

/** Describes streams groups. Topology descriptions are not stored, as in Kafka without a plugin for them. */
final class StreamsGroupDescribe extends ModernGroupDescribe<DescribedGroup> {

    StreamsGroupDescribe(GroupCoordinator groups) {
        super(groups, ApiKeys.STREAMS_GROUP_DESCRIBE, "streams");
    }

    @Override
    List<String> groupIds(Call call) {
        return call.as(StreamsGroupDescribeRequest.class).data().groupIds();
    }

    @Override
    DescribedGroup describe(GroupCoordinatorShard shard, String groupId) {
        return shard.streamsGroupDescribe(List.of(groupId), ModernGroups.LATEST)
                .describedGroups()
                .getFirst();
    }

    @Override
    Stream<String> topics(DescribedGroup group) {
        if (group.topology() == null || group.topology().subtopologies() == null) {
            return Stream.empty();
        }
        return group.topology().subtopologies().stream()
                .flatMap(subtopology -> Stream.of(
                        subtopology.sourceTopics().stream(),
                        subtopology.repartitionSinkTopics().stream(),
                        subtopology.repartitionSourceTopics().stream().map(TopicInfo::name),
                        subtopology.stateChangelogTopics().stream().map(TopicInfo::name)))
                .flatMap(names -> names);
    }

    @Override
    DescribedGroup complete(Call call, DescribedGroup group) {
        StreamsGroupDescribeRequestData request =
                call.as(StreamsGroupDescribeRequest.class).data();
        if (request.includeTopologyDescription()) {
            group.setTopologyDescriptionStatus(StreamsGroupDescribeResponse.TOPOLOGY_DESCRIPTION_STATUS_NOT_STORED);
        }
        return request.includeAuthorizedOperations()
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
        return new StreamsGroupDescribeResponse(new StreamsGroupDescribeResponseData().setGroups(described));
    }
}
