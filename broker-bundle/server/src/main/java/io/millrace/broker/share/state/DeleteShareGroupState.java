package io.millrace.broker.share.state;

import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DeleteShareGroupStateRequest;
import org.apache.kafka.common.requests.DeleteShareGroupStateResponse;

/** Deletes the state of share partitions, for a group coordinator. */
record DeleteShareGroupState(ShareCoordinator coordinator) implements ShareHandler {

    @Override
    public ApiKeys api() {
        return ApiKeys.DELETE_SHARE_GROUP_STATE;
    }

    @Override
    public Answer handle(Call call) {
        DeleteShareGroupStateRequestData request =
                call.as(DeleteShareGroupStateRequest.class).data();
        return coordinator.serve(call, request.groupId(), (shard, journal) -> {
            var response = new DeleteShareGroupStateResponseData();
            for (var topic : request.topics()) {
                var result = new DeleteShareGroupStateResponseData.DeleteStateResult().setTopicId(topic.topicId());
                for (var asked : topic.partitions()) {
                    shard.delete(request.groupId(), new PartitionId(topic.topicId(), asked.partition()), journal);
                    result.partitions()
                            .add(new DeleteShareGroupStateResponseData.PartitionResult()
                                    .setPartition(asked.partition()));
                }
                response.results().add(result);
            }
            return new DeleteShareGroupStateResponse(response);
        });
    }
}
