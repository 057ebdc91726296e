package io.millrace.broker.share.state;

import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.share.queue.StateRange;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateResponse;

/** Returns the state of share partitions to their new leader. */
record ReadShareGroupState(ShareCoordinator coordinator) implements ShareHandler {

    @Override
    public ApiKeys api() {
        return ApiKeys.READ_SHARE_GROUP_STATE;
    }

    @Override
    public Answer handle(Call call) {
        ReadShareGroupStateRequestData request =
                call.as(ReadShareGroupStateRequest.class).data();
        return coordinator.serve(call, request.groupId(), (shard, journal) -> {
            var response = new ReadShareGroupStateResponseData();
            for (var topic : request.topics()) {
                var result = new ReadShareGroupStateResponseData.ReadStateResult().setTopicId(topic.topicId());
                for (var asked : topic.partitions()) {
                    PartitionId partition = new PartitionId(topic.topicId(), asked.partition());
                    var found = new ReadShareGroupStateResponseData.PartitionResult().setPartition(asked.partition());
                    ApiError error = StateFields.attempt(
                            () -> fill(found, shard.read(request.groupId(), partition, asked.leaderEpoch(), journal)));
                    result.partitions()
                            .add(found.setErrorCode(error.error().code()).setErrorMessage(error.message()));
                }
                response.results().add(result);
            }
            return new ReadShareGroupStateResponse(response);
        });
    }

    private static void fill(ReadShareGroupStateResponseData.PartitionResult result, ShareStateShard.Loaded loaded) {
        result.setStateEpoch(loaded.stateEpoch()).setStartOffset(loaded.state().start());
        for (StateRange range : loaded.state().ranges()) {
            var batch = new ReadShareGroupStateResponseData.StateBatch()
                    .setFirstOffset(range.first())
                    .setLastOffset(range.last())
                    .setDeliveryState(StateFields.id(range.state()))
                    .setDeliveryCount((short) range.count());
            result.stateBatches().add(StateFields.withTag(batch, range.notBefore()));
        }
    }
}
