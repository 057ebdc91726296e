package io.millrace.broker.share;

import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.share.state.PartitionId;
import io.millrace.broker.share.state.ShareHandler;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidShareSessionEpochException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/** Accepts, releases, rejects or renews acquired records, and responds when that is durable. */
record ShareAcknowledge(ShareContext context, ShareSessions sessions) implements ShareHandler {

    @Override
    public ApiKeys api() {
        return ApiKeys.SHARE_ACKNOWLEDGE;
    }

    @Override
    public Answer handle(Call call) {
        ShareAcknowledgeRequestData request =
                call.as(ShareAcknowledgeRequest.class).data();
        sessions.admit(call, request.groupId(), request.memberId());
        if (MemberPauses.isPause(request)) {
            call.checkCluster(AclOperation.CLUSTER_ACTION);
            context.pauses().grant(request);
            return () -> {
                Errors error = sessions.holdsRecords(request.groupId(), request.memberId())
                        ? Errors.INVALID_RECORD_STATE
                        : Errors.NONE;
                return new ShareAcknowledgeResponse(new ShareAcknowledgeResponseData().setErrorCode(error.code()));
            };
        }
        if (request.shareSessionEpoch() == ShareRequestMetadata.INITIAL_EPOCH) {
            throw new InvalidShareSessionEpochException("only a fetch can open a share session");
        }
        Acknowledgements acknowledgements = new Acknowledgements(request.isRenewAck());
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> acknowledgements.add(
                                new PartitionId(topic.topicId(), partition.partitionIndex()),
                                partition.acknowledgementBatches().stream()
                                        .map(batch -> new Acknowledgements.Batch(
                                                batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()))
                                        .toList())));
        return () -> {
            ShareSession session = sessions.resume(request.groupId(), request.memberId(), request.shareSessionEpoch());
            Map<PartitionId, ApiError> results = acknowledgements.commit(context, call, session);
            if (request.shareSessionEpoch() == ShareRequestMetadata.FINAL_EPOCH) {
                sessions.close(session);
                session.group.writer.flush();
            }
            return response(call, results, session.group.settings());
        };
    }

    private ShareAcknowledgeResponse response(Call call, Map<PartitionId, ApiError> results, GroupSettings settings) {
        Map<TopicIdPartition, ShareAcknowledgeResponseData.PartitionData> partitions = new LinkedHashMap<>();
        Set<Node> leaders = new LinkedHashSet<>();
        results.forEach((id, error) -> {
            var result = new ShareAcknowledgeResponseData.PartitionData()
                    .setPartitionIndex(id.index())
                    .setErrorCode(error.error().code())
                    .setErrorMessage(error.message());
            context.hint(call, id, error).ifPresent(hint -> {
                result.currentLeader().setLeaderId(hint.leader()).setLeaderEpoch(hint.epoch());
                hint.node().ifPresent(leaders::add);
            });
            partitions.put(new TopicIdPartition(id.topic(), id.index(), ""), result);
        });
        return ShareAcknowledgeResponse.of(
                Errors.NONE,
                0,
                new LinkedHashMap<>(partitions),
                List.copyOf(leaders),
                settings.queue().lockMs());
    }
}
