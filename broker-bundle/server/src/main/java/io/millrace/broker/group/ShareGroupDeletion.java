package io.millrace.broker.group;

import java.util.List;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData.DeleteStateData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/** The first step of deleting a share group: its delivery state goes first, so that none is left without a group. */
final class ShareGroupDeletion {

    private ShareGroupDeletion() {}

    /** Blocks until the state is deleted. */
    static Errors deleteState(GroupCoordinator groups, String groupId) throws InterruptedException {
        var planned = groups.write(groupId, kafka -> kafka.sharePartitionDeleteRequests(List.of(groupId)))
                .get(groupId);
        if (planned == null) {
            return Errors.NONE;
        }
        if (planned.getValue() != Errors.NONE) {
            return planned.getValue();
        }
        DeleteShareGroupStateRequestData request = new DeleteShareGroupStateRequestData().setGroupId(groupId);
        for (var topic : planned.getKey().groupTopicPartitionData().topicsData()) {
            request.topics()
                    .add(new DeleteStateData()
                            .setTopicId(topic.topicId())
                            .setPartitions(topic.partitions().stream()
                                    .map(partition -> new PartitionData().setPartition(partition.partition()))
                                    .toList()));
        }
        groups.shareStates().delete(request);
        return Errors.NONE;
    }
}
