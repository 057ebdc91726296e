package io.millrace.broker.share;

import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.request.Call;
import io.millrace.broker.share.queue.Acquisition;
import io.millrace.broker.share.queue.Demand;
import io.millrace.broker.share.state.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.requests.ShareRequestMetadata;

/** One share fetch under way. It belongs to the thread that serves it, except for {@link #cancel}. */
final class WaitingShareFetch {

    /** How often a partition whose state cannot be loaded is tried again. */
    private static final long RETRY_MS = 100;
    /** Even a fetch that does not want to wait gets this long for a partition's state to be confirmed. */
    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final byte RECORD_LIMIT = 1;

    private final ShareContext context;
    private final Call call;
    private final ShareFetchRequestData request;
    private final int maxBytes;
    private final long deadline;
    private final Map<PartitionId, PartitionData> results = new LinkedHashMap<>();
    private final Set<Node> leaders = new LinkedHashSet<>();
    private final Set<ActivePartition> awaited = new HashSet<>();
    private long records;
    private long bytes;
    private long waitedNanos;
    private boolean hasNewError;
    private Isolation.Turn turn;
    private volatile Thread thread;
    private volatile boolean cancelled;

    WaitingShareFetch(ShareContext context, Call call, ShareFetchRequestData request) {
        this.context = context;
        this.call = call;
        this.request = request;
        this.maxBytes =
                (int) Math.min(request.maxBytes(), context.metadata().settings().number("fetch.max.bytes"));
        this.deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.maxWaitMs());
    }

    void acknowledge(Acknowledgements acknowledgements, ShareSession session) throws InterruptedException {
        long began = System.nanoTime();
        acknowledgements.commit(context, call, session).forEach((id, error) -> {
            result(id).setAcknowledgeErrorCode(error.error().code()).setAcknowledgeErrorMessage(error.message());
            hint(id, error);
        });
        waitedNanos += System.nanoTime() - began;
    }

    /** Blocks until it has acquired records, the member has to learn of an error, or the time is up. */
    void acquire(ShareSession session, List<PartitionId> partitions) throws InterruptedException {
        if (request.shareSessionEpoch() == ShareRequestMetadata.INITIAL_EPOCH) {
            partitions.forEach(this::result);
        }
        thread = Thread.currentThread();
        try {
            while (!cancelled && !session.isClosed()) {
                boolean last = deadline - System.nanoTime() <= 0;
                Map<PartitionId, LedPartition> led = resolve(session, partitions);
                List<ActivePartition> ready = attach(session, led);
                turn = Isolation.Turn.SHARED;
                boolean more =
                        (last || hasMinBytes(ready)) && session.isolation.exclusively(() -> fetch(session, ready));
                if (records > 0 || last || hasNewError || led.isEmpty()) {
                    return;
                }
                if (turn == Isolation.Turn.WAIT) {
                    // It must not take the wake-ups of members that can use them.
                    awaited.forEach(ActivePartition::stopWaiting);
                    awaited.clear();
                    park(TimeUnit.MILLISECONDS.toNanos(Isolation.CHECK_MS));
                } else if (!more && !register(ready)) {
                    // After a registration it looks again, because records may have arrived just before.
                    long pause = ready.size() < led.size() ? RETRY_MS : Long.MAX_VALUE;
                    for (ActivePartition partition : ready) {
                        pause = Math.min(pause, partition.query(state -> state.millisUntilDue(context.now())));
                    }
                    park(TimeUnit.MILLISECONDS.toNanos(pause));
                }
            }
        } finally {
            thread = null;
            awaited.forEach(ActivePartition::stopWaiting);
        }
    }

    private Map<PartitionId, LedPartition> resolve(ShareSession session, List<PartitionId> partitions) {
        Map<PartitionId, LedPartition> led = new LinkedHashMap<>();
        for (PartitionId id : partitions) {
            try {
                if (!results.containsKey(id) || results.get(id).errorCode() == Errors.NONE.code()) {
                    led.put(id, context.led(call, id));
                }
            } catch (ApiException e) {
                fail(session, id, e);
            }
        }
        return led;
    }

    /** Returns the partitions that can be read. Clients treat a coordinator's errors as fatal, so the rest look empty. */
    private List<ActivePartition> attach(ShareSession session, Map<PartitionId, LedPartition> led)
            throws InterruptedException {
        Map<PartitionId, LedPartition> missing = new HashMap<>();
        led.forEach((id, partition) -> {
            if (session.attachment(id, partition) == null) {
                missing.put(id, partition);
            }
        });
        long began = System.nanoTime();
        if (!missing.isEmpty()) {
            session.group.attach(session, missing);
        }
        List<ActivePartition> ready = new ArrayList<>();
        for (var partition : led.entrySet()) {
            ShareSession.Attachment attachment = session.attachment(partition.getKey(), partition.getValue());
            if (attachment != null
                    && (attachment.partition().isDurable(attachment.version())
                            || session.group.writer.await(
                                    attachment.partition(), attachment.version(), began + CONFIRM_NANOS))) {
                ready.add(attachment.partition());
            }
        }
        waitedNanos += System.nanoTime() - began;
        return ready;
    }

    private boolean hasMinBytes(List<ActivePartition> ready) {
        long missing = Math.min(request.minBytes(), maxBytes);
        if (missing <= 1) {
            return true;
        }
        try {
            for (ActivePartition partition : ready) {
                missing -= partition.availableBytes(Integer.MAX_VALUE);
            }
            return missing <= 0;
        } catch (ApiException _) {
            // The fetch reports it.
            return true;
        }
    }

    /** Returns whether another attempt may find records at once. */
    private boolean fetch(ShareSession session, List<ActivePartition> ready) {
        turn = session.isolation.turn(ready);
        if (turn == Isolation.Turn.WAIT) {
            return false;
        }
        boolean alone = turn == Isolation.Turn.ALONE;
        // Another member may take the last attempt first.
        boolean more = alone;
        for (ActivePartition partition : alone ? List.of(session.isolation.partition()) : ready) {
            if (records >= request.maxRecords() || bytes >= maxBytes) {
                break;
            }
            try {
                ActivePartition.Fetched fetched = partition.fetch(new Demand(
                        session.member,
                        (int) (request.maxRecords() - records),
                        request.shareAcquireMode() == RECORD_LIMIT,
                        request.batchSize(),
                        (int) (maxBytes - bytes),
                        bytes == 0,
                        alone));
                more |= fetched.more();
                if (fetched.count() > 0) {
                    add(partition, fetched);
                    session.report(partition.id, Errors.NONE);
                }
            } catch (ApiException e) {
                fail(session, partition.id, e);
            }
        }
        return more;
    }

    private void add(ActivePartition partition, ActivePartition.Fetched fetched) {
        PartitionData result = result(partition.id).setRecords(fetched.records());
        for (Acquisition.Range range : fetched.ranges()) {
            result.acquiredRecords()
                    .add(new ShareFetchResponseData.AcquiredRecords()
                            .setFirstOffset(range.first())
                            .setLastOffset(range.last())
                            .setDeliveryCount((short) range.deliveryCount()));
        }
        records += fetched.count();
        bytes += fetched.records().sizeInBytes();
        context.traffic()
                .get()
                .fetched(
                        partition.led.log().topicPartition().topic(),
                        fetched.records().sizeInBytes());
    }

    private void fail(ShareSession session, PartitionId id, ApiException failure) {
        ApiError error = ApiError.fromThrowable(failure);
        result(id).setErrorCode(error.error().code()).setErrorMessage(error.message());
        hint(id, error);
        hasNewError |= session.report(id, error.error());
        context.traffic()
                .get()
                .fetchFailed(context.name(id).map(TopicPartition::topic).orElse(null));
    }

    private void hint(PartitionId id, ApiError error) {
        context.hint(call, id, error).ifPresent(hint -> {
            result(id).currentLeader().setLeaderId(hint.leader()).setLeaderEpoch(hint.epoch());
            hint.node().ifPresent(leaders::add);
        });
    }

    private PartitionData result(PartitionId id) {
        return results.computeIfAbsent(
                id, _ -> new PartitionData().setPartitionIndex(id.index()).setRecords(MemoryRecords.EMPTY));
    }

    /** Returns whether it was not registered with one of them before. */
    private boolean register(List<ActivePartition> ready) {
        boolean added = false;
        for (ActivePartition partition : ready) {
            if (awaited.add(partition)) {
                partition.startWaiting();
                added = true;
            }
        }
        return added;
    }

    /** Waits out the request's time. */
    void idle() {
        thread = Thread.currentThread();
        while (!cancelled && deadline - System.nanoTime() > 0) {
            park(Long.MAX_VALUE);
        }
    }

    private void park(long nanos) {
        long began = System.nanoTime();
        LockSupport.parkNanos(this, Math.min(nanos, deadline - began));
        waitedNanos += System.nanoTime() - began;
    }

    void cancel() {
        cancelled = true;
        LockSupport.unpark(thread);
    }

    long waitedNanos() {
        return waitedNanos;
    }

    ShareFetchResponse response(GroupSettings settings) {
        LinkedHashMap<TopicIdPartition, PartitionData> partitions = new LinkedHashMap<>();
        results.forEach((id, result) -> partitions.put(new TopicIdPartition(id.topic(), id.index(), ""), result));
        return ShareFetchResponse.of(
                Errors.NONE,
                0,
                partitions,
                List.copyOf(leaders),
                settings.queue().lockMs());
    }
}
