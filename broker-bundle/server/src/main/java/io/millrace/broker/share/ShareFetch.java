package io.millrace.broker.share;

import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.share.state.PartitionId;
import io.millrace.broker.share.state.ShareHandler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ShareSessionLimitReachedException;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/** Stores a member's acknowledgements, then acquires records for it. */
final class ShareFetch implements ShareHandler {

    private final ShareContext context;
    private final ShareSessions sessions;
    private final Set<WaitingShareFetch> running = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    ShareFetch(ShareContext context, ShareSessions sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.SHARE_FETCH;
    }

    @Override
    public Answer handle(Call call) {
        ShareFetchRequestData request = call.as(ShareFetchRequest.class).data();
        sessions.admit(call, request.groupId(), request.memberId());
        if (request.isRenewAck()
                && (request.maxBytes() != 0
                        || request.minBytes() != 0
                        || request.maxRecords() != 0
                        || request.maxWaitMs() != 0)) {
            throw new InvalidRequestException(
                    "maxBytes, minBytes, maxRecords and maxWaitMs must be 0 in a request that renews locks");
        }
        if (request.shareAcquireMode() != 0 && request.shareAcquireMode() != 1) {
            throw new InvalidRequestException("unknown acquire mode " + request.shareAcquireMode());
        }
        Acknowledgements acknowledgements = new Acknowledgements(request.isRenewAck());
        List<PartitionId> added = new ArrayList<>();
        request.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    added.add(new PartitionId(topic.topicId(), partition.partitionIndex()));
                    if (!partition.acknowledgementBatches().isEmpty()) {
                        acknowledgements.add(
                                added.getLast(),
                                partition.acknowledgementBatches().stream()
                                        .map(batch -> new Acknowledgements.Batch(
                                                batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes()))
                                        .toList());
                    }
                }));
        if (request.shareSessionEpoch() == ShareRequestMetadata.INITIAL_EPOCH && !acknowledgements.isEmpty()) {
            throw new InvalidRequestException("the request that opens a share session cannot acknowledge records");
        }
        WaitingShareFetch fetch = new WaitingShareFetch(context, call, request);
        return new Answer() {
            @Override
            public AbstractResponse await() throws InterruptedException {
                running.add(fetch);
                try {
                    if (stopped) {
                        fetch.cancel();
                    }
                    return serve(call, request, fetch, added, acknowledgements);
                } finally {
                    running.remove(fetch);
                }
            }

            @Override
            public void cancel() {
                fetch.cancel();
            }

            @Override
            public long waited() {
                return fetch.waitedNanos();
            }
        };
    }

    private ShareFetchResponse serve(
            Call call,
            ShareFetchRequestData request,
            WaitingShareFetch fetch,
            List<PartitionId> added,
            Acknowledgements acknowledgements)
            throws InterruptedException {
        int epoch = request.shareSessionEpoch();
        ShareSession session = epoch == ShareRequestMetadata.INITIAL_EPOCH
                ? sessions.open(request.groupId(), request.memberId(), call.disconnect())
                : sessions.resume(request.groupId(), request.memberId(), epoch);
        if (session == null) {
            // Clients retry at once.
            fetch.idle();
            throw new ShareSessionLimitReachedException("this node has reached group.share.max.share.sessions");
        }
        List<PartitionId> forgotten = new ArrayList<>();
        request.forgottenTopicsData()
                .forEach(topic ->
                        topic.partitions().forEach(index -> forgotten.add(new PartitionId(topic.topicId(), index))));
        List<PartitionId> partitions = session.update(added, forgotten);
        fetch.acknowledge(acknowledgements, session);
        if (epoch == ShareRequestMetadata.FINAL_EPOCH) {
            sessions.close(session);
            session.group.writer.flush();
        } else if (request.maxRecords() > 0 && request.maxBytes() > 0 && !partitions.isEmpty()) {
            // Each fetch starts at another partition, so that none starves.
            Collections.rotate(partitions, -Math.max(0, epoch - 1));
            fetch.acquire(session, partitions);
        }
        return fetch.response(session.group.settings());
    }

    @Override
    public void stopWaiting() {
        stopped = true;
        running.forEach(WaitingShareFetch::cancel);
    }
}
