package io.millrace.broker.share.state;

import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.share.queue.StateRange;
import io.millrace.broker.share.queue.StateUpdate;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.WriteShareGroupStateRequest;
import org.apache.kafka.common.requests.WriteShareGroupStateResponse;

/** Stores the changes that a partition leader has made to share partitions. */
record WriteShareGroupState(ShareCoordinator coordinator) implements ShareHandler {

    @Override
    public ApiKeys api() {
        return ApiKeys.WRITE_SHARE_GROUP_STATE;
    }

    @Override
    public Answer handle(Call call) {
        WriteShareGroupStateRequestData request =
                call.as(WriteShareGroupStateRequest.class).data();
        return coordinator.serve(call, request.groupId(), (shard, journal) -> {
            var response = new WriteShareGroupStateResponseData();
            for (var topic : request.topics()) {
                var result = new WriteShareGroupStateResponseData.WriteStateResult().setTopicId(topic.topicId());
                for (var asked : topic.partitions()) {
                    PartitionId partition = new PartitionId(topic.topicId(), asked.partition());
                    ApiError error = StateFields.attempt(() -> shard.write(
                            request.groupId(),
                            partition,
                            asked.stateEpoch(),
                            asked.leaderEpoch(),
                            update(asked),
                            journal));
                    result.partitions()
                            .add(new WriteShareGroupStateResponseData.PartitionResult()
                                    .setPartition(asked.partition())
                                    .setErrorCode(error.error().code())
                                    .setErrorMessage(error.message()));
                }
                response.results().add(result);
            }
            return new WriteShareGroupStateResponse(response);
        });
    }

    private static StateUpdate update(WriteShareGroupStateRequestData.PartitionData partition) {
        List<StateRange> ranges = new ArrayList<>();
        for (var batch : partition.stateBatches()) {
            ranges.add(new StateRange(
                    batch.firstOffset(),
                    batch.lastOffset(),
                    StateFields.state(batch.deliveryState()),
                    batch.deliveryCount(),
                    StateFields.tag(batch)));
        }
        return new StateUpdate(partition.startOffset(), ranges);
    }
}
