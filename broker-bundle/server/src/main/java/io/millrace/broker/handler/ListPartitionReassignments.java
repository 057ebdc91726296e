package io.millrace.broker.handler;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingTopicReassignment;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsResponse;

/** Lists the partitions that are on their way to other nodes. */
final class ListPartitionReassignments implements Handler {

    private final ClusterMetadata metadata;

    ListPartitionReassignments(ClusterMetadata metadata) {
        this.metadata = metadata;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.LIST_PARTITION_REASSIGNMENTS;
    }

    @Override
    public Answer handle(Call call) {
        call.checkCluster(AclOperation.DESCRIBE);
        ListPartitionReassignmentsResponseData response = new ListPartitionReassignmentsResponseData();
        List<ListPartitionReassignmentsTopics> asked = call.as(ListPartitionReassignmentsRequest.class).data().topics();
        ClusterImage image = metadata.image();
        if (asked == null) {
            image.topics().forEach(topic -> add(response, topic, IntStream.range(0, topic.partitions())));
        } else {
            asked.forEach(some -> image.topic(some.name()).ifPresent(topic ->
                    add(response, topic, some.partitionIndexes().stream().mapToInt(Integer::intValue).filter(index -> index >= 0 && index < topic.partitions()))));
        }
        return Answer.now(new ListPartitionReassignmentsResponse(response));
    }

    private void add(ListPartitionReassignmentsResponseData response, TopicImage topic, IntStream indexes) {
        OngoingTopicReassignment moving = new OngoingTopicReassignment().setName(topic.name());
        indexes.forEach(index -> {
            PartitionState state = metadata.partition(topic, index);
            if (!state.adding().isEmpty() || !state.removing().isEmpty()) {
                moving.partitions().add(new OngoingPartitionReassignment().setPartitionIndex(index).setReplicas(state.replicas())
                        .setAddingReplicas(state.adding()).setRemovingReplicas(state.removing()));
            }
        });
        if (!moving.partitions().isEmpty()) {
            response.topics().add(moving);
        }
    }
}
