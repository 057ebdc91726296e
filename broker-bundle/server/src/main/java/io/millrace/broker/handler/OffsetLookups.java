package io.millrace.broker.handler;

import io.millrace.broker.log.RemoteReadException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;

/** The lookups of one ListOffsets request. Those that need the remote store load at the same time. Not thread-safe. */
final class OffsetLookups {

    private static final Duration MAX_WAIT = Duration.ofSeconds(5);
    /** How long finished lookups wait while no load ends. The client asks again for the rest. */
    private static final Duration MAX_STALL = Duration.ofSeconds(1);

    private static final Duration POLL = Duration.ofMillis(10);

    private record Pending(
            Supplier<ListOffsetsPartitionResponse> lookup,
            ListOffsetsPartitionResponse result,
            RemoteReadException cause) {}

    private final Queue<Pending> pending = new ArrayDeque<>();
    private boolean hasResults;

    /** Returns the partition's result, which {@link #awaitRemote} may still complete. */
    ListOffsetsPartitionResponse add(Supplier<ListOffsetsPartitionResponse> lookup, int partition) {
        // For KAFKA_STORAGE_ERROR, librdkafka does not repeat a search by time.
        ListOffsetsPartitionResponse result = new ListOffsetsPartitionResponse()
                .setPartitionIndex(partition)
                .setErrorCode(Errors.LEADER_NOT_AVAILABLE.code())
                .setTimestamp(-1)
                .setOffset(-1);
        hasResults |= attempt(lookup, result);
        return result;
    }

    private boolean attempt(Supplier<ListOffsetsPartitionResponse> lookup, ListOffsetsPartitionResponse result) {
        try {
            ListOffsetsPartitionResponse found = lookup.get();
            result.setErrorCode(found.errorCode())
                    .setTimestamp(found.timestamp())
                    .setOffset(found.offset())
                    .setLeaderEpoch(found.leaderEpoch());
            return true;
        } catch (RemoteReadException e) {
            if (e.isLoading()) {
                pending.add(new Pending(lookup, result, e));
            }
            return false;
        }
    }

    /** @param timeoutMs the request's; 0 if it has none */
    void awaitRemote(int timeoutMs) throws InterruptedException {
        long start = System.nanoTime();
        long limit =
                (timeoutMs > 0 && timeoutMs < MAX_WAIT.toMillis() ? Duration.ofMillis(timeoutMs) : MAX_WAIT).toNanos();
        long progressedAt = start;
        while (!pending.isEmpty()
                && System.nanoTime() - start < limit
                && !(hasResults && System.nanoTime() - progressedAt > MAX_STALL.toNanos())) {
            pending.element().cause.awaitRetry(POLL);
            for (int left = pending.size(); left > 0; left--) {
                Pending next = pending.remove();
                if (next.cause.isRetryDue()) {
                    hasResults |= attempt(next.lookup, next.result);
                    progressedAt = System.nanoTime();
                } else {
                    pending.add(next);
                }
            }
        }
    }
}
