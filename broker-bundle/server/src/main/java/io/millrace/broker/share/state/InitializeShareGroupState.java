package io.millrace.broker.share.state;

import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.InitializeShareGroupStateRequest;
import org.apache.kafka.common.requests.InitializeShareGroupStateResponse;

/** Creates or resets the state of share partitions, for a group coordinator. */
record InitializeShareGroupState(ShareCoordinator coordinator) implements ShareHandler {

    @Override
    public ApiKeys api() {
        return ApiKeys.INITIALIZE_SHARE_GROUP_STATE;
    }

    @Override
    public Answer handle(Call call) {
        InitializeShareGroupStateRequestData request =
                call.as(InitializeShareGroupStateRequest.class).data();
        return coordinator.serve(call, request.groupId(), (shard, journal) -> {
            var response = new InitializeShareGroupStateResponseData();
            for (var topic : request.topics()) {
                var result =
                        new InitializeShareGroupStateResponseData.InitializeStateResult().setTopicId(topic.topicId());
                for (var asked : topic.partitions()) {
                    PartitionId partition = new PartitionId(topic.topicId(), asked.partition());
                    ApiError error = StateFields.attempt(() -> {
                        coordinator.requirePartition(partition);
                        shard.initialize(
                                request.groupId(), partition, asked.stateEpoch(), asked.startOffset(), journal);
                    });
                    result.partitions()
                            .add(new InitializeShareGroupStateResponseData.PartitionResult()
                                    .setPartition(asked.partition())
                                    .setErrorCode(error.error().code())
                                    .setErrorMessage(error.message()));
                }
                response.results().add(result);
            }
            return new InitializeShareGroupStateResponse(response);
        });
    }
}
