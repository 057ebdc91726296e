package io.debezium.connector.base;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.pipeline.Sizeable;
import io.debezium.util.LoggingContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The queue between the threads that read a database and the thread that polls. Replaces Debezium's class of this name:
 * a bundle's own classes take precedence over those of its embedded jars.
 *
 * <p>The original holds events back until a batch is full or the poll interval has passed. This one delivers a single
 * event immediately. Events in quick succession linger for one millisecond, so that a busy database does not wake the
 * polling thread for each of them.
 */
public final class ChangeEventQueue<T extends Sizeable> implements ChangeEventQueueMetrics {

    private static final long COMPANY_NANOS = 1_000_000;
    /** Minimum duration of an empty poll. The caller would only poll again. */
    private static final Duration SHORTEST_POLL = Duration.ofMillis(50);

    private static final int NOBODY_WAITS = Integer.MAX_VALUE;

    private final long pollNanos;
    private final int batch;
    private final int capacity;
    private final long capacityInBytes;
    private final Supplier<LoggingContext.PreviousContext> loggingContext;
    private final AtomicReference<T> heldBack = new AtomicReference<>();
    private volatile boolean holdsBack;
    /** Of the streaming thread. */
    private final List<T> group = new ArrayList<>();

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition arrived = lock.newCondition();
    private final Condition taken = lock.newCondition();
    // All guarded by the lock.
    private final QueueProvider<T> events;
    private final Queue<Integer> groupSizes = new ArrayDeque<>();
    private final Queue<Long> sizes = new ArrayDeque<>();
    private long bytes;
    /** The number of events at which the polling thread must be woken. */
    private int awaited = NOBODY_WAITS;

    private int blocked;
    private long takenNanos = System.nanoTime() - COMPANY_NANOS;
    private RuntimeException failure;

    private ChangeEventQueue(Builder<T> builder) {
        pollNanos =
                (builder.pollInterval.compareTo(SHORTEST_POLL) < 0 ? SHORTEST_POLL : builder.pollInterval).toNanos();
        batch = builder.maxBatchSize;
        capacity = builder.maxQueueSize;
        capacityInBytes = builder.maxQueueSizeInBytes;
        loggingContext = builder.loggingContextSupplier;
        holdsBack = builder.buffering;
        events = builder.queueProvider;
    }

    /** The builder methods that Debezium's tasks call. */
    public static class Builder<T extends Sizeable> {

        private Duration pollInterval = Duration.ZERO;
        private int maxQueueSize;
        private int maxBatchSize;
        private Supplier<LoggingContext.PreviousContext> loggingContextSupplier;
        private long maxQueueSizeInBytes;
        private boolean buffering;
        private QueueProvider<T> queueProvider;

        public Builder<T> pollInterval(Duration interval) {
            pollInterval = interval;
            return this;
        }

        /** This queue does not hold events back to collect a batch. */
        public Builder<T> pollDispatchInterval(Duration interval) {
            if (interval != null && interval.isPositive()) {
                throw new IllegalArgumentException("poll.dispatch.interval.ms is not supported; remove it");
            }
            return this;
        }

        public Builder<T> maxQueueSize(int events) {
            maxQueueSize = events;
            return this;
        }

        public Builder<T> maxBatchSize(int events) {
            maxBatchSize = events;
            return this;
        }

        public Builder<T> loggingContextSupplier(Supplier<LoggingContext.PreviousContext> supplier) {
            loggingContextSupplier = supplier;
            return this;
        }

        public Builder<T> maxQueueSizeInBytes(long limit) {
            maxQueueSizeInBytes = limit;
            return this;
        }

        public Builder<T> queueProvider(QueueProvider<T> provider) {
            queueProvider = provider;
            return this;
        }

        public Builder<T> buffering() {
            buffering = true;
            return this;
        }

        public ChangeEventQueue<T> build() {
            if (queueProvider == null) {
                queueProvider = new DefaultQueueProvider<>();
                queueProvider.configure(
                        Map.of(CommonConnectorConfig.MAX_QUEUE_SIZE.name(), Integer.toString(maxQueueSize)));
            }
            return new ChangeEventQueue<>(this);
        }
    }

    /** Blocks while the queue is full. In buffering mode, buffers this event and enqueues the previous one. */
    public void enqueue(T event) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        T next = holdsBack && event != null ? heldBack.getAndSet(event) : event;
        EventGroup open = EventGroup.OPEN.get();
        if (next != null && open == null) {
            put(List.of(next));
        } else if (next != null) {
            open.queue = this;
            group.add(next);
            if (group.size() == EventGroup.MAX_EVENTS) {
                releaseGroup();
            }
        }
    }

    void releaseGroup() throws InterruptedException {
        if (!group.isEmpty()) {
            put(group);
            group.clear();
        }
    }

    /** Transforms and enqueues the buffered event, which is now known to be the last one. */
    public void flushBuffer(Function<T, T> change) throws InterruptedException {
        T last = heldBack.getAndSet(null);
        if (last != null) {
            put(List.of(change.apply(last)));
        }
    }

    public void disableBuffering() {
        holdsBack = false;
    }

    public void enableBuffering() {
        holdsBack = true;
    }

    public boolean isBuffered() {
        return holdsBack;
    }

    private void put(List<T> together) throws InterruptedException {
        // objectSize() may traverse the whole event, so call it outside the lock.
        long size = capacityInBytes > 0
                ? together.stream().mapToLong(Sizeable::objectSize).sum()
                : 0;
        lock.lock();
        try {
            while (isFull()) {
                blocked++;
                try {
                    taken.await();
                } finally {
                    blocked--;
                }
            }
            for (T event : together) {
                events.enqueue(event);
            }
            groupSizes.add(together.size());
            if (capacityInBytes > 0) {
                sizes.add(size);
                bytes += size;
            }
            if (events.size() >= awaited || isFull()) {
                wake();
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean isFull() {
        return events.size() >= capacity || capacityInBytes > 0 && bytes >= capacityInBytes;
    }

    private void wake() {
        awaited = NOBODY_WAITS;
        arrived.signal();
    }

    /**
     * Returns the next batch. Only one thread may poll.
     *
     * @return an empty list if no event arrived within the poll interval
     */
    public List<T> poll() throws InterruptedException {
        LoggingContext.PreviousContext previous = loggingContext.get();
        lock.lock();
        try {
            await(1, pollNanos);
            await(batch, takenNanos + COMPANY_NANOS - System.nanoTime());
            List<T> polled = take();
            takenNanos = polled.isEmpty() ? takenNanos : System.nanoTime();
            return polled;
        } finally {
            lock.unlock();
            previous.restore();
        }
    }

    /** @throws RuntimeException the producer's failure, if there was one */
    private void await(int count, long nanos) throws InterruptedException {
        long remainingNanos = nanos;
        while (failure == null && events.size() < count && !isFull() && remainingNanos > 0) {
            awaited = count;
            remainingNanos = arrived.awaitNanos(remainingNanos);
        }
        awaited = NOBODY_WAITS;
        if (failure != null) {
            throw failure;
        }
    }

    private List<T> take() throws InterruptedException {
        int count = Math.min(events.size(), batch);
        List<T> polled = new ArrayList<>(count);
        while (polled.size() < count) {
            for (int left = groupSizes.remove(); left > 0; left--) {
                polled.add(events.poll());
            }
            if (capacityInBytes > 0) {
                bytes -= sizes.remove();
            }
        }
        // Wake blocked producers only when there is room for many events.
        if (blocked > 0 && events.size() <= capacity / 2) {
            taken.signalAll();
        }
        return polled;
    }

    /** Records the producer's failure. Every later poll throws it. */
    public void producerException(RuntimeException reason) {
        lock.lock();
        try {
            failure = reason;
            wake();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public int totalCapacity() {
        return capacity;
    }

    @Override
    public int remainingCapacity() {
        return Math.max(0, capacity - events.size());
    }

    @Override
    public long maxQueueSizeInBytes() {
        return capacityInBytes;
    }

    @Override
    public long currentQueueSizeInBytes() {
        return bytes;
    }

    public void close() {
        events.close();
    }
}
