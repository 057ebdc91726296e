package io.millrace.table;

import static java.util.stream.Collectors.toMap;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the committed records of a compacted topic into a table, from where the last read stopped. Methods block, and
 * throw Kafka's exceptions. Thread-safe; a thread that waits lets others read.
 */
public final class TableReader implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TableReader.class);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
    /** Other readers and {@link #close} end a follower's poll early. */
    private static final Duration FOLLOW_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);
    /** Half of Kafka's default for {@code delete.retention.ms}. A reader that paused for longer may miss tombstones. */
    private static final Duration MAX_PAUSE = Duration.ofHours(12);

    /** Receives records in each partition's order. It must not throw for one that it cannot decode. */
    public interface Table {
        void apply(ConsumerRecords<byte[], byte[]> records);
    }

    private final CompactedTopic topic;
    private final List<TopicPartition> partitions;
    private final ConsumerFactory consumers;
    private final Table table;
    private final Runnable reset;
    private volatile boolean isClosed;
    private volatile boolean isFollowing;
    /** The threads that need the lock, other than a follower. */
    private final AtomicInteger readers = new AtomicInteger();

    /** Guards the table and the fields below. */
    private final ReentrantLock lock = new ReentrantLock(true);
    /** Null before the first read. Any thread may wake it up. */
    private volatile Consumer<byte[], byte[]> consumer;

    private Uuid topicId;
    private long readAt;
    private boolean isFailing;

    /**
     * @param topic a read fails if it makes no progress for the topic's timeout, which must exceed that of transactions
     * @param reset called before the topic is read again from its start; null if the table cannot start over
     */
    public TableReader(CompactedTopic topic, int partitions, ConsumerFactory consumers, Table table, Runnable reset) {
        this.topic = topic;
        this.partitions = IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                .toList();
        this.consumers = consumers;
        this.table = table;
        this.reset = reset;
    }

    /**
     * Resets the table if the topic has been deleted since the last call, and fails if the table cannot start over.
     * Call it before each read of a topic that can be deleted.
     *
     * @return whether the topic exists
     */
    public boolean checkIdentity() {
        Uuid current = topic.describe().map(TopicDescription::topicId).orElse(null);
        return locked(() -> {
            if (topicId != null && !topicId.equals(current) && !restart()) {
                throw new KafkaException("it has been deleted since this node read it; restart the node");
            }
            topicId = current;
            return current != null;
        });
    }

    /**
     * Reads up to the high watermark, and so waits for open transactions. The last stable offset would not do, because
     * a commit returns before its marker is written.
     *
     * @param minimumOffset read the first partition at least this far, because a deposed leader may report a high
     *     watermark that is too low
     */
    public void readToEnd(long minimumOffset) {
        Map<TopicPartition, Long> ends = new HashMap<>(topic.endOffsets(partitions, IsolationLevel.READ_UNCOMMITTED));
        ends.merge(partitions.getFirst(), minimumOffset, Math::max);
        readTo(ends);
    }

    /** Reads up to each partition's first open transaction, and returns the offsets of those transactions. */
    public Map<Integer, Long> readToStableOffset() {
        Map<TopicPartition, Long> stable = topic.endOffsets(partitions, IsolationLevel.READ_COMMITTED);
        readTo(stable);
        Map<TopicPartition, Long> ends = topic.endOffsets(partitions, IsolationLevel.READ_UNCOMMITTED);
        return partitions.stream()
                .filter(partition -> ends.get(partition) > stable.get(partition))
                .collect(toMap(TopicPartition::partition, stable::get));
    }

    /**
     * Waits a few seconds for new records, and returns whether there were any. Meant to be called in a loop.
     *
     * @param onFailure receives the first of consecutive refusals by the broker, such as a revoked permission
     */
    public boolean follow(java.util.function.Consumer<ApiException> onFailure) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            consumer();
            isFollowing = true;
            boolean hasRecords = poll(readers.get() == 0 ? FOLLOW_TIMEOUT : Duration.ZERO);
            if (isFailing) {
                LOG.info("resumed reading topic {}", topic.name());
            }
            isFailing = false;
            return hasRecords;
        } catch (WakeupException e) {
            if (isClosed) {
                throw e;
            }
            return false;
        } catch (ApiException e) {
            if (!isFailing) {
                onFailure.accept(e);
            }
            isFailing = true;
        } finally {
            isFollowing = false;
            lock.unlock();
        }
        Thread.sleep(RETRY_BACKOFF);
        return false;
    }

    private void readTo(Map<TopicPartition, Long> ends) {
        long remaining = Long.MAX_VALUE;
        long deadline = 0;
        while (remaining > 0) {
            long lag = locked(() -> step(ends));
            if (lag < remaining) {
                deadline = System.nanoTime() + topic.timeout().toNanos();
            } else if (System.nanoTime() - deadline > 0) {
                throw new TimeoutException("the end offset " + ends + " was not reached within "
                        + topic.timeout().toMillis() + " ms; a hanging transaction may be blocking it");
            }
            remaining = lag;
        }
    }

    /** Polls once if necessary, and returns the remaining lag. */
    private long step(Map<TopicPartition, Long> ends) {
        if (lag(ends) > 0) {
            if (System.nanoTime() - readAt > MAX_PAUSE.toNanos()) {
                restart();
            }
            poll(POLL_TIMEOUT);
        }
        readAt = System.nanoTime();
        return lag(ends);
    }

    private boolean restart() {
        if (reset != null) {
            closeConsumer();
            reset.run();
        }
        return reset != null;
    }

    private long lag(Map<TopicPartition, Long> ends) {
        return partitions.stream()
                .mapToLong(partition ->
                        Math.max(0, ends.get(partition) - consumer().position(partition)))
                .sum();
    }

    private boolean poll(Duration timeout) {
        ConsumerRecords<byte[], byte[]> records = consumer().poll(timeout);
        table.apply(records);
        readAt = System.nanoTime();
        return !records.isEmpty();
    }

    private Consumer<byte[], byte[]> consumer() {
        if (isClosed) {
            throw new WakeupException();
        }
        if (consumer == null) {
            consumer = consumers.open(partitions, IsolationLevel.READ_COMMITTED);
            readAt = System.nanoTime();
        }
        return consumer;
    }

    /** @param action may be repeated */
    private <T> T locked(Supplier<T> action) {
        readers.incrementAndGet();
        try {
            if (isFollowing) {
                wakeUp();
            }
            lock.lockInterruptibly();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            readers.decrementAndGet();
        }
        try {
            while (true) {
                try {
                    return action.get();
                } catch (WakeupException e) {
                    // Otherwise it was meant for a follower whose poll had just ended.
                    if (isClosed) {
                        throw e;
                    }
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void wakeUp() {
        Optional.ofNullable(consumer).ifPresent(Consumer::wakeup);
    }

    private void closeConsumer() {
        Consumer<byte[], byte[]> open = consumer;
        consumer = null;
        if (open != null) {
            open.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    /** Running and later reads throw a {@link WakeupException}. */
    @Override
    public void close() {
        isClosed = true;
        wakeUp();
        lock.lock();
        try {
            closeConsumer();
        } finally {
            lock.unlock();
        }
    }
}
