package io.millrace.broker.replica;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.follow.ReplicaStorage.Verified;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Checks the CRCs of replicated logs in the background, after each start and once a week. Nothing else reads a
 * follower's log, so its damage would otherwise show only when it has become the last copy.
 */
final class Scrubber implements AutoCloseable {

    private static final Duration AFTER_START = Duration.ofSeconds(10);
    private static final Duration BETWEEN_PASSES = Duration.ofDays(7);
    private static final int CHUNK_BYTES = 1024 * 1024;

    private final Supplier<List<PartitionLog>> logs;
    private final LongSupplier bytesPerSecond;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CountDownLatch closing = new CountDownLatch(1);

    /** @param bytesPerSecond 0 for no checks */
    Scrubber(Supplier<List<PartitionLog>> logs, LongSupplier bytesPerSecond) {
        this.logs = logs;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Does nothing from the second call on. */
    void start() {
        if (started.getAndSet(true)) {
            return;
        }
        Thread.ofVirtual().name("log scrubber").start(() -> {
            try {
                for (Duration wait = AFTER_START; pause(wait.toNanos()); wait = BETWEEN_PASSES) {
                    scrub();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** One pass over the records that the logs have when it starts. */
    void scrub() throws InterruptedException {
        record Range(PartitionLog log, long end) {}
        List<Range> ranges = logs.get().stream()
                .filter(PartitionLog::isOnline)
                .map(log -> new Range(log, log.endOffset()))
                .toList();
        for (Range range : ranges) {
            if (!scrub(range.log(), range.end())) {
                return;
            }
        }
    }

    /** @return false if the pass must stop */
    private boolean scrub(PartitionLog log, long end) throws InterruptedException {
        long offset = 0;
        while (offset < end) {
            long rate = bytesPerSecond.getAsLong();
            if (rate == 0) {
                return false;
            }
            Verified verified = log.replica().verify(Math.max(offset, log.startOffset()), CHUNK_BYTES);
            if (!pause(TimeUnit.SECONDS.toNanos(verified.bytes()) / rate)) {
                return false;
            }
            offset = verified.bytes() == 0 ? end : verified.nextOffset();
        }
        return true;
    }

    private boolean pause(long nanos) throws InterruptedException {
        return !closing.await(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        closing.countDown();
    }
}
