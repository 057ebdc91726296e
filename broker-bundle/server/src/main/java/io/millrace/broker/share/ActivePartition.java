package io.millrace.broker.share;

import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.share.queue.Acknowledgement;
import io.millrace.broker.share.queue.Acquisition;
import io.millrace.broker.share.queue.Demand;
import io.millrace.broker.share.queue.Now;
import io.millrace.broker.share.queue.SharePartition;
import io.millrace.broker.share.state.PartitionId;
import io.millrace.broker.share.state.ShareStateClient;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link SharePartition} that this node has loaded, with its log and the fetches that wait for it. Thread-safe. */
final class ActivePartition {

    private static final Logger LOG = LoggerFactory.getLogger(ActivePartition.class);

    /** @param more whether another attempt may find records at once */
    record Fetched(Records records, List<Acquisition.Range> ranges, long count, boolean more) {}

    /** An update on its way to the share coordinator. */
    record Pending(long version, long end, ShareStateClient.Write write) {}

    final PartitionId id;
    final LedPartition led;
    /** The sessions that have used it. Changed under the group's lock. */
    final Set<ShareSession> sessions = ConcurrentHashMap.newKeySet();
    /** In ticks. Guarded by the group's lock. */
    long unusedSince;
    /** Why dead letters are stuck, or null. Set by the {@link DeadLetterWriter}. */
    volatile String deadLetterFailure;

    private final ActiveGroup group;
    private final ShareContext context;
    private final int stateEpoch;
    private final ReentrantLock lock = new ReentrantLock();
    private final SharePartition state;
    /** Only the first is woken. It wakes the next when it leaves, so that one record does not wake all members. */
    private final Queue<Thread> waiting = new ConcurrentLinkedQueue<>();

    private final Runnable wake = () -> LockSupport.unpark(waiting.peek());
    private long lastMalformed = -1;
    private volatile long durableVersion;
    private volatile boolean closed;

    ActivePartition(
            ActiveGroup group,
            ShareContext context,
            PartitionId id,
            LedPartition led,
            int stateEpoch,
            SharePartition state) {
        this.group = group;
        this.context = context;
        this.id = id;
        this.led = led;
        this.stateEpoch = stateEpoch;
        this.state = state;
        led.log().addListener(wake);
    }

    Fetched fetch(Demand demand) {
        return change((settings, now) -> {
            try (LogBatches batches = new LogBatches(led.log(), settings, this::onMalformed)) {
                Acquisition acquisition = state.acquire(demand, batches, settings.queue(), now);
                return new Fetched(
                        batches.records(),
                        acquisition.ranges(),
                        acquisition.records(),
                        acquisition.wasCutShort() || state.isLastAttemptDue(settings.queue(), batches.limit()));
            } catch (OffsetOutOfRangeException _) {
                // Retention has just moved the start, which the next attempt sees; or the group is ahead of the log.
                return new Fetched(
                        MemoryRecords.EMPTY,
                        List.of(),
                        0,
                        state.start() < led.log().knownStartOffset());
            }
        });
    }

    boolean isLastAttemptDue() {
        GroupSettings settings = group.settings();
        return !closed && query(current -> current.isLastAttemptDue(settings.queue(), settings.limit(led.log())));
    }

    /** Returns about how many bytes a fetch would find, up to {@code max}. */
    int availableBytes(int max) {
        return change((settings, _) -> {
            long offset = Math.max(state.nextOffset(), led.log().knownStartOffset());
            long limit = settings.limit(led.log());
            if (offset < led.log().local().startOffset()) {
                // Remote records do not become more by waiting.
                return max;
            }
            return offset >= limit
                    ? 0
                    : led.log().read(offset, max, limit, true).sizeInBytes();
        });
    }

    /** Returns the version that has to be durable before the member gets its response. */
    long acknowledge(String member, List<Acknowledgement> acknowledgements) {
        long version = change((settings, now) -> {
            state.acknowledge(member, acknowledgements, settings.queue(), now);
            return state.version();
        });
        wake.run();
        return version;
    }

    void releaseAll(String member) {
        change((settings, now) -> {
            state.releaseAll(member, settings.queue(), now);
            return null;
        });
        wake.run();
    }

    /** Expires locks and ends waits. Returns the milliseconds until that is necessary again. */
    long advance() {
        return change((_, now) -> state.millisUntilDue(now));
    }

    /** Returns a version that is durable only once the share coordinator has confirmed the state again. */
    long touch() {
        return change((_, _) -> state.touch());
    }

    void onDeadLettersWritten(List<SharePartition.DeadLetters> written) {
        change((_, _) -> {
            written.forEach(state::onDeadLettersWritten);
            return null;
        });
        wake.run();
    }

    /** @see SharePartition#onDeadLetterRefused */
    boolean onDeadLetterRefused(long offset) {
        return change((_, _) -> state.onDeadLetterRefused(offset));
    }

    private <T> T change(BiFunction<GroupSettings, Now, T> change) {
        GroupSettings settings = group.settings();
        lock.lock();
        try {
            Now now = context.now();
            long dropped = state.onLogStart(led.log().knownStartOffset());
            if (dropped > 0) {
                context.meters().dropped.add(dropped);
                LOG.warn(
                        "{}: {} records were deleted from the log while they were waiting; raise the topic's retention",
                        this,
                        dropped);
            }
            boolean due = state.millisUntilDue(now) <= 0;
            context.meters().expired.add(state.advance(settings.queue(), now));
            if (due) {
                wake.run();
            }
            return change.apply(settings, now);
        } finally {
            if (state.version() > durableVersion) {
                group.onChanged(this);
            }
            if (state.archivingRecords() > 0) {
                group.onDeadLetters();
            }
            lock.unlock();
        }
    }

    /** Returns something about the state, which the query must not change. */
    <T> T query(Function<SharePartition, T> query) {
        lock.lock();
        try {
            return query.apply(state);
        } finally {
            lock.unlock();
        }
    }

    private void onMalformed(long offset) {
        if (lastMalformed < 0) {
            LOG.warn(
                    "{}: the header {} at offset {} is not epoch milliseconds in decimal digits; such records are"
                            + " delivered at once",
                    this,
                    DeliveryTimes.HEADER,
                    offset);
        }
        // A batch may be examined more than once.
        if (offset > lastMalformed) {
            lastMalformed = offset;
            context.meters().malformed.increment();
        }
    }

    Pending takeUpdate() {
        lock.lock();
        try {
            return new Pending(
                    state.version(),
                    state.end(),
                    new ShareStateClient.Write(stateEpoch, led.leaderEpoch(), state.takeUpdate()));
        } finally {
            lock.unlock();
        }
    }

    void onWritten(Pending update) {
        durableVersion = update.version;
    }

    void onNotWritten(Pending update) {
        change((_, _) -> {
            state.putBack(update.write.update());
            return null;
        });
    }

    boolean isDurable(long version) {
        return durableVersion >= version;
    }

    /** Whether nothing is left to write, to the share coordinator or to the dead-letter topic. */
    boolean isSettled() {
        return query(current -> isDurable(current.version()) && current.archivingRecords() == 0);
    }

    /** Has the current thread unparked when there may be records, until it calls {@link #stopWaiting}. */
    void startWaiting() {
        waiting.add(Thread.currentThread());
    }

    void stopWaiting() {
        waiting.remove(Thread.currentThread());
        wake.run();
    }

    /** Whether this node still leads the partition in the epoch in which it loaded the state. */
    boolean isLed() {
        return led.equals(context.metadata().leader(led.log().topicPartition()).orElse(null));
    }

    /** Whether it was unloaded or fenced. Its changes that are not durable never will be. */
    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        led.log().removeListener(wake);
        waiting.forEach(LockSupport::unpark);
    }

    @Override
    public String toString() {
        return "share group " + group.id + ", " + led.log().topicPartition();
    }
}
