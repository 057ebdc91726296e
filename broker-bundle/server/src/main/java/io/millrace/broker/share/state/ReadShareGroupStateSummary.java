package io.millrace.broker.share.state;

import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryResponse;

/** Returns the progress of share partitions, from which a group coordinator computes their lag. */
record ReadShareGroupStateSummary(ShareCoordinator coordinator) implements ShareHandler {

    @Override
    public ApiKeys api() {
        return ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY;
    }

    @Override
    public Answer handle(Call call) {
        ReadShareGroupStateSummaryRequestData request =
                call.as(ReadShareGroupStateSummaryRequest.class).data();
        return coordinator.serve(call, request.groupId(), (shard, _) -> {
            var response = new ReadShareGroupStateSummaryResponseData();
            for (var topic : request.topics()) {
                var result =
                        new ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult().setTopicId(topic.topicId());
                for (var asked : topic.partitions()) {
                    ShareStateShard.Summary summary =
                            shard.summary(request.groupId(), new PartitionId(topic.topicId(), asked.partition()));
                    int count = (int) Math.min(Integer.MAX_VALUE, summary.completeCount());
                    var found = new ReadShareGroupStateSummaryResponseData.PartitionResult()
                            .setPartition(asked.partition())
                            .setStateEpoch(summary.stateEpoch())
                            .setLeaderEpoch(summary.leaderEpoch())
                            .setStartOffset(summary.start())
                            .setDeliveryCompleteCount(count);
                    result.partitions().add(StateFields.withTag(found, summary.completeCount() - count));
                }
                response.results().add(result);
            }
            return new ReadShareGroupStateSummaryResponse(response);
        });
    }
}
