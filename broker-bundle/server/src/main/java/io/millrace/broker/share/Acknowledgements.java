package io.millrace.broker.share;

import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.request.Call;
import io.millrace.broker.share.queue.Acknowledgement;
import io.millrace.broker.share.state.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** The acknowledgements of one request. Those of a partition succeed or fail together. */
final class Acknowledgements {

    /** Well within the clients' default request timeout of 30 s. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final Acknowledgement.Type[] TYPES = Acknowledgement.Type.values();

    /** @param types one for all offsets, or one for each */
    record Batch(long first, long last, List<Byte> types) {}

    private record Applied(ActivePartition partition, long version, List<Acknowledgement> acknowledgements) {}

    private final Map<PartitionId, List<Batch>> batches = new LinkedHashMap<>();
    private final boolean mayRenew;

    Acknowledgements(boolean mayRenew) {
        this.mayRenew = mayRenew;
    }

    void add(PartitionId partition, List<Batch> ofPartition) {
        batches.computeIfAbsent(partition, _ -> new ArrayList<>()).addAll(ofPartition);
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    /** Applies them, and blocks until they are durable. Returns each partition's result. */
    Map<PartitionId, ApiError> commit(ShareContext context, Call call, ShareSession session)
            throws InterruptedException {
        Map<PartitionId, ApiError> results = new LinkedHashMap<>();
        List<Applied> applied = new ArrayList<>();
        batches.forEach((id, ofPartition) -> {
            try {
                LedPartition led = context.led(call, id);
                List<Acknowledgement> acknowledgements = parse(ofPartition);
                if (!acknowledgements.isEmpty()) {
                    ActivePartition partition = session.group.loaded(id, led);
                    if (partition == null) {
                        throw new InvalidRecordStateException(
                                "the records are no longer acquired; they will be delivered again");
                    }
                    applied.add(new Applied(
                            partition, partition.acknowledge(session.member, acknowledgements), acknowledgements));
                }
                results.put(id, ApiError.NONE);
            } catch (ApiException e) {
                results.put(id, ApiError.fromThrowable(e));
            }
        });
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        for (Applied one : applied) {
            if (session.group.writer.await(one.partition, one.version, deadline)) {
                one.acknowledgements.forEach(context.meters()::acknowledged);
            } else if (one.partition.isClosed()) {
                results.put(
                        one.partition.id,
                        new ApiError(
                                Errors.NOT_LEADER_OR_FOLLOWER,
                                "the leader has changed, or the group's offsets were reset"));
            } else {
                results.put(
                        one.partition.id,
                        new ApiError(
                                Errors.COORDINATOR_NOT_AVAILABLE, "the acknowledgements could not be stored in time"));
            }
        }
        return results;
    }

    private List<Acknowledgement> parse(List<Batch> ofPartition) {
        List<Acknowledgement> runs = new ArrayList<>();
        long previous = -1;
        for (Batch batch : ofPartition) {
            int types = batch.types.size();
            if (batch.first <= previous
                    || batch.last < batch.first
                    || types == 0
                    || (types > 1 && batch.last - batch.first != types - 1)) {
                throw new InvalidRequestException("the acknowledgement of offsets " + batch.first + " to " + batch.last
                        + " is out of order, or has the wrong number of types (" + types + ")");
            }
            int runStart = 0;
            for (int i = 1; i <= types; i++) {
                if (i == types || !batch.types.get(i).equals(batch.types.get(runStart))) {
                    runs.add(new Acknowledgement(
                            batch.first + runStart,
                            i == types ? batch.last : batch.first + i - 1,
                            type(batch.types.get(runStart))));
                    runStart = i;
                }
            }
            previous = batch.last;
        }
        return runs;
    }

    private Acknowledgement.Type type(byte id) {
        if (id < 0 || id >= TYPES.length || (TYPES[id] == Acknowledgement.Type.RENEW && !mayRenew)) {
            throw new InvalidRequestException("acknowledge type " + id + " is not valid in this request");
        }
        return TYPES[id];
    }
}
