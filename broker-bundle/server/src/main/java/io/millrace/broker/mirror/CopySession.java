package io.millrace.broker.mirror;

import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.mirror.PartitionCopy.Outcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;

/** Connects a {@link PartitionCopy} to its log. A fetcher drives it, and any thread may query or end it. */
final class CopySession {

    /** So far the leader runs ahead of its followers and its disk. */
    private static final long MAX_UNCOMMITTED_BYTES = 16 << 20;

    private record Appended(long endOffset, int bytes) {}

    private final LedPartition led;
    private final SourceConnection.Leader source;
    private final long producerIdMask;
    private final PartitionCopy copy;
    private final Runnable onEnd;
    private final Deque<Appended> uncommitted = new ArrayDeque<>();
    private long uncommittedBytes;
    private long expectedEnd;
    private List<MemoryRecords> accepted = List.of();

    CopySession(
            LedPartition led, SourceConnection.Leader source, long producerIdMask, PartitionCopy copy, Runnable onEnd) {
        this.led = led;
        this.source = source;
        this.producerIdMask = producerIdMask;
        this.copy = copy;
        this.onEnd = onEnd;
        this.expectedEnd = copy.end();
    }

    TopicPartition partition() {
        return led.log().topicPartition();
    }

    SourceConnection.Leader source() {
        return source;
    }

    synchronized <T> T query(Function<PartitionCopy, T> query) {
        return query.apply(copy);
    }

    synchronized boolean hasEnded() {
        return copy.outcome().isPresent();
    }

    /** Nothing is appended once this returns. */
    synchronized void fail(String problem) {
        copy.finish(new Outcome.Failed(problem));
        onEnd.run();
    }

    synchronized void onBounds(long earliest, long latest) {
        copy.onBounds(earliest, latest);
        copy.outcome().ifPresent(_ -> onEnd.run());
    }

    /** Whether the next fetch has to wait for replication. */
    synchronized boolean isAhead() {
        while (!uncommitted.isEmpty()
                && uncommitted.peek().endOffset <= led.log().highWatermark()) {
            uncommittedBytes -= uncommitted.remove().bytes;
        }
        return uncommittedBytes >= MAX_UNCOMMITTED_BYTES;
    }

    /** Moves the position, so that the next fetch can be sent before {@link #append}. */
    synchronized void accept(FetchResponseData.PartitionData data, long sentAt) {
        if (hasEnded()) {
            return;
        }
        if (data.errorCode() != Errors.NONE.code()) {
            fail("the source responds: " + Errors.forCode(data.errorCode()).message());
            return;
        }
        try {
            MemoryRecords records =
                    SourceBatches.translate((MemoryRecords) FetchResponse.recordsOrFail(data), producerIdMask);
            accepted = copy.onFetch(
                    new PartitionCopy.Fetched(
                            records, data.logStartOffset(), data.highWatermark(), data.lastStableOffset()),
                    sentAt,
                    Worker.now());
            copy.outcome().ifPresent(_ -> onEnd.run());
        } catch (RuntimeException e) {
            fail("cannot read the source's records at offset " + copy.position() + ": " + Worker.describe(e));
        }
    }

    /** Returns whether anything was appended. */
    synchronized boolean append() {
        List<MemoryRecords> appends = accepted;
        accepted = List.of();
        if (appends.isEmpty() || hasEnded()) {
            return false;
        }
        try {
            if (led.log().endOffset() != expectedEnd) {
                throw new IllegalStateException("its end offset has changed");
            }
            for (MemoryRecords records : appends) {
                expectedEnd = led.log()
                                .append(records, Origin.MIRROR, led.leaderEpoch(), true)
                                .lastOffset()
                        + 1;
                uncommitted.add(new Appended(expectedEnd, records.sizeInBytes()));
                uncommittedBytes += records.sizeInBytes();
            }
        } catch (RuntimeException e) {
            fail("cannot append to the log: " + Worker.describe(e));
        }
        return true;
    }

    void requestDurable() {
        led.log().requestDurable();
    }
}
