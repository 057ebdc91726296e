package io.millrace.connect.store;

import io.millrace.connect.client.KafkaClients;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A compacted topic as a table: makes it if need be and reads it to its end, from where the last reading stopped. Only committed records
 * count. Thread-safe, and those who wait let others read meanwhile.
 */
final class TopicLog implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TopicLog.class);
    private static final Duration STEP = Duration.ofMillis(100);
    private static final long TIMEOUT_MS = 70_000;
    private static final long PAUSE_MS = 1_000;

    /** What is made of the records. */
    interface Table {

        /** @return whether it is of the kind that the topic is for */
        boolean take(ConsumerRecord<byte[], byte[]> stored);
    }

    private final InternalTopic topic;
    private final Admin admin;
    private final org.apache.kafka.clients.consumer.Consumer<byte[], byte[]> consumer;
    private final Table table;
    private final List<TopicPartition> partitions;
    private final ReentrantLock lock = new ReentrantLock(true);
    /** Guarded by the lock: the first record that is of another kind, and whether there was one of the right kind. */
    private ConsumerRecord<byte[], byte[]> stranger;
    private boolean known;
    /** Guarded by the lock: whether the last try to follow failed. */
    private boolean unread;

    /** @throws UnsuitableTopicException if the topic that is there cannot serve */
    TopicLog(KafkaClients clients, Admin admin, InternalTopic topic, Table table) {
        this.topic = topic;
        this.admin = admin;
        this.table = table;
        this.partitions = IntStream.range(0, InternalTopicCreator.ensureExists(admin, topic)).mapToObj(number -> new TopicPartition(topic.name(), number)).toList();
        this.consumer = clients.consumer("connect-reads-" + topic.name(), Map.of("isolation.level", "read_committed", "fetch.max.wait.ms", 100));
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
    }

    /** Blocks until every record that was in the topic at the call is in the table, also for the end of transactions that are open. */
    void readToEnd() throws InterruptedException {
        // Not the consumer's own idea of the end: for committed reading that is the start of the oldest open transaction, of anybody.
        readTo(ends(IsolationLevel.READ_UNCOMMITTED));
    }

    /**
     * Blocks until every record that was before the first open transaction at the call is in the table.
     *
     * @return the offset of that transaction, by partition; without those that have none
     */
    Map<Integer, Long> readCommitted() throws InterruptedException {
        Map<TopicPartition, Long> stable = ends(IsolationLevel.READ_COMMITTED);
        readTo(stable);
        Map<TopicPartition, Long> ends = ends(IsolationLevel.READ_UNCOMMITTED);
        return stable.entrySet().stream().filter(partition -> ends.get(partition.getKey()) > partition.getValue())
                .collect(Collectors.toMap(partition -> partition.getKey().partition(), Map.Entry::getValue));
    }

    /**
     * Takes what has come since; returns at once if something has, else after a moment. What keeps it from reading, such as a right that was taken away,
     * is said once and tried again.
     *
     * @return whether something has come
     */
    boolean follow() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            boolean came = poll();
            if (unread) {
                LOG.info("resumed reading {}", topic);
                unread = false;
            }
            return came;
        } catch (ApiException refused) {
            if (!unread) {
                LOG.error("cannot read {}, so this node misses changes; will retry: {}", topic, refused.getMessage());
                unread = true;
            }
        } finally {
            lock.unlock();
        }
        Thread.sleep(PAUSE_MS);
        return false;
    }

    /** Call after the first reading. @throws UnsuitableTopicException if all that is in the topic is of another kind */
    void check() {
        if (topic.isExternal() && stranger != null && !known) {
            String key = stranger.key() == null ? "no key" : "key " + new String(stranger.key(), StandardCharsets.UTF_8);
            throw new UnsuitableTopicException(topic + " contains unrelated records, such as " + key + " at offset " + stranger.offset()
                    + "; nothing was written to it; configure another topic");
        }
    }

    private void readTo(Map<TopicPartition, Long> ends) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (!step(ends)) {
            if (System.nanoTime() > deadline) {
                throw new ConnectException(topic + ": the end offset " + ends + " was not reached within " + TIMEOUT_MS
                        + " ms; a hanging transaction may be blocking it");
            }
        }
    }

    /** @return whether the ends are reached */
    private boolean step(Map<TopicPartition, Long> ends) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            if (reached(ends, partitions)) {
                return true;
            }
            poll();
            return reached(ends, partitions);
        } finally {
            lock.unlock();
        }
    }

    private boolean poll() throws InterruptedException {
        try {
            var records = consumer.poll(STEP);
            records.forEach(record -> {
                boolean fits = table.take(record);
                known |= fits;
                stranger = fits || stranger != null ? stranger : record;
            });
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return !records.isEmpty();
        } catch (org.apache.kafka.common.errors.InterruptException | WakeupException e) {
            throw new InterruptedException();
        }
    }

    private Map<TopicPartition, Long> ends(IsolationLevel isolation) throws InterruptedException {
        try {
            return admin.listOffsets(partitions.stream().collect(Collectors.toMap(p -> p, _ -> OffsetSpec.latest())),
                            new ListOffsetsOptions(isolation)).all().get(30, TimeUnit.SECONDS)
                    .entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().offset()));
        } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
            throw new ConnectException(topic + ": cannot fetch the end offset: " + e, e);
        }
    }

    private boolean reached(Map<TopicPartition, Long> ends, Collection<TopicPartition> of) {
        return of.stream().allMatch(partition -> consumer.position(partition) >= ends.get(partition));
    }

    @Override
    public void close() {
        consumer.wakeup();
        lock.lock();
        try {
            consumer.close(org.apache.kafka.clients.consumer.CloseOptions.timeout(Duration.ofSeconds(1)));
        } finally {
            lock.unlock();
        }
    }
}
