package io.millrace.proxy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;

/**
 * One REST proxy consumer, with a buffer of fetched records because the client limits the size of a response. With
 * auto-commit, delivered records are committed on the next read or on deletion, so delivery is at least once.
 * Thread-safe; calls are serialized.
 */
final class ConsumerInstance implements ConsumerRebalanceListener, AutoCloseable {

    private final Consumer<byte[], byte[]> consumer;
    private final ConsumerSettings settings;
    private final boolean autoCommit;
    private final Deque<ConsumerRecord<byte[], byte[]>> buffered = new ArrayDeque<>();
    /** The offsets after the records that are delivered but not yet committed. */
    private final Map<TopicPartition, OffsetAndMetadata> uncommitted = new HashMap<>();
    /** The partitions with a seek that no read or commit has followed yet. */
    private final Set<TopicPartition> repositioned = new HashSet<>();

    private volatile long usedAt = System.nanoTime();

    ConsumerInstance(Consumer<byte[], byte[]> consumer, ConsumerSettings settings) {
        this.consumer = consumer;
        this.settings = settings;
        this.autoCommit = settings.autoCommit();
    }

    ConsumerSettings settings() {
        return settings;
    }

    interface RecordSink {
        void accept(ConsumerRecord<byte[], byte[]> record);
    }

    /** @param wait the time to wait for the first record */
    synchronized void read(Duration wait, long maxBytes, RecordSink sink) {
        touch();
        if (autoCommit) {
            commitDelivered();
        }
        if (buffered.isEmpty()) {
            poll(wait);
        }
        Map<TopicPartition, OffsetAndMetadata> delivered = new HashMap<>();
        int count = 0;
        long bytes = 0;
        for (ConsumerRecord<byte[], byte[]> record : buffered) {
            bytes += Math.max(record.serializedKeySize(), 0) + Math.max(record.serializedValueSize(), 0);
            if (count > 0 && bytes > maxBytes) {
                break;
            }
            try {
                sink.accept(record);
            } catch (ProxyError e) {
                // Deliver the records before the unreadable one first.
                if (count == 0) {
                    throw e;
                }
                break;
            }
            delivered.put(
                    new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
            count++;
        }
        for (int i = 0; i < count; i++) {
            buffered.remove();
        }
        uncommitted.putAll(delivered);
        repositioned.removeAll(delivered.keySet());
        touch();
    }

    private void poll(Duration wait) {
        try {
            consumer.poll(wait).forEach(buffered::add);
        } catch (IllegalStateException _) {
            throw new ProxyError(
                    ProxyError.ILLEGAL_STATE,
                    "this consumer has no subscription or assignment; POST to /subscription or /assignments first");
        }
    }

    private void commitDelivered() {
        if (!uncommitted.isEmpty()) {
            consumer.commitSync(uncommitted);
            uncommitted.clear();
        }
    }

    /** Commits the delivered records and the positions of the client's seeks. */
    synchronized void commit() {
        touch();
        for (TopicPartition partition : repositioned) {
            long next = buffered.stream()
                    .filter(record -> record.partition() == partition.partition()
                            && record.topic().equals(partition.topic()))
                    .mapToLong(ConsumerRecord::offset)
                    .findFirst()
                    .orElseGet(() -> consumer.position(partition));
            uncommitted.put(partition, new OffsetAndMetadata(next));
        }
        repositioned.clear();
        commitDelivered();
    }

    /** @param offsets the offsets of the next records to read */
    synchronized void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        touch();
        consumer.commitSync(offsets);
    }

    synchronized Map<TopicPartition, OffsetAndMetadata> committed(Collection<TopicPartition> partitions) {
        touch();
        return consumer.committed(new HashSet<>(partitions));
    }

    synchronized void subscribe(Set<String> topics) {
        subscribe(() -> consumer.subscribe(topics, this));
    }

    synchronized void subscribe(Pattern topics) {
        subscribe(() -> consumer.subscribe(topics, this));
    }

    synchronized void assign(List<TopicPartition> partitions) {
        touch();
        Set<TopicPartition> revoked = new HashSet<>(consumer.assignment());
        revoked.removeAll(partitions);
        change(() -> consumer.assign(partitions));
        // Buffered records of the retained partitions stay, because the consumer's positions are already past them.
        onPartitionsRevoked(revoked);
    }

    private void subscribe(Runnable subscription) {
        touch();
        change(subscription);
    }

    private static void change(Runnable subscription) {
        try {
            subscription.run();
        } catch (IllegalStateException _) {
            throw new ProxyError(
                    ProxyError.ILLEGAL_STATE,
                    "topics, a pattern and assigned partitions are mutually exclusive; delete this consumer's"
                            + " subscription first");
        }
    }

    synchronized void unsubscribe() {
        touch();
        if (autoCommit) {
            commitDelivered();
        }
        consumer.unsubscribe();
        buffered.clear();
        uncommitted.clear();
        repositioned.clear();
    }

    synchronized Set<String> subscription() {
        touch();
        return consumer.subscription();
    }

    synchronized Set<TopicPartition> assignment() {
        touch();
        return consumer.assignment();
    }

    /** @param times epoch milliseconds; seeks to the first record at or after that time, or else to the end */
    synchronized void seek(Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> times) {
        Set<TopicPartition> partitions = new HashSet<>(offsets.keySet());
        partitions.addAll(times.keySet());
        requireAssigned(partitions);
        Map<TopicPartition, OffsetAndTimestamp> found = times.isEmpty() ? Map.of() : consumer.offsetsForTimes(times);
        discardBuffered(partitions);
        moveTo(offsets);
        for (TopicPartition partition : times.keySet()) {
            if (found.get(partition) == null) {
                moveTo(consumer.endOffsets(List.of(partition)));
            } else {
                consumer.seek(partition, found.get(partition).offset());
            }
        }
    }

    private void moveTo(Map<TopicPartition, Long> offsets) {
        offsets.forEach(consumer::seek);
    }

    synchronized void seekToBeginning(List<TopicPartition> partitions) {
        discardBuffered(partitions);
        consumer.seekToBeginning(partitions);
    }

    synchronized void seekToEnd(List<TopicPartition> partitions) {
        requireAssigned(partitions);
        // Resolve the end now: KafkaConsumer.seekToEnd is lazy and would skip records written before the next request.
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        discardBuffered(partitions);
        moveTo(ends);
    }

    private void requireAssigned(Collection<TopicPartition> partitions) {
        touch();
        for (TopicPartition partition : partitions) {
            if (!consumer.assignment().contains(partition)) {
                throw new ProxyError(
                        ProxyError.ILLEGAL_STATE,
                        partition
                                + " is not assigned to this consumer; a subscribed consumer gets its assignment with"
                                + " its first request to /records");
            }
        }
    }

    private void discardBuffered(Collection<TopicPartition> partitions) {
        requireAssigned(partitions);
        buffered.removeIf(record -> partitions.contains(new TopicPartition(record.topic(), record.partition())));
        uncommitted.keySet().removeAll(partitions);
        repositioned.addAll(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        if (autoCommit) {
            commitDelivered();
        }
        onPartitionsLost(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        buffered.removeIf(record -> partitions.contains(new TopicPartition(record.topic(), record.partition())));
        uncommitted.keySet().removeAll(partitions);
        repositioned.removeAll(partitions);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        // Newly assigned partitions start at their committed offsets.
    }

    private void touch() {
        usedAt = System.nanoTime();
    }

    /** Closes on the client's request, which also acknowledges the last response. */
    synchronized void commitAndClose() {
        try (consumer) {
            if (autoCommit) {
                commitDelivered();
            }
        }
    }

    /** @return whether it is closed now */
    boolean closeIfIdle(Duration idleTimeout) {
        if (System.nanoTime() - usedAt < idleTimeout.toNanos()) {
            return false;
        }
        close();
        return true;
    }

    /** Closes without committing, so another consumer receives the records of the last response again. */
    @Override
    public synchronized void close() {
        uncommitted.clear();
        consumer.close();
    }
}
