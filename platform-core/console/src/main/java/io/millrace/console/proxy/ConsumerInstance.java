package io.millrace.console.proxy;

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
 * One consumer and what it has read and not handed out yet, since answers are as large as the client wants. What is handed out is committed when
 * the client comes for more or leaves, unless it commits itself: a client that dies with an answer gets it again. Thread-safe: one call at a time.
 */
final class ConsumerInstance implements ConsumerRebalanceListener, AutoCloseable {

    private final Consumer<byte[], byte[]> consumer;
    private final ConsumerSettings settings;
    private final boolean autoCommit;
    private final Deque<ConsumerRecord<byte[], byte[]>> buffered = new ArrayDeque<>();
    /** Of what was handed out and is not committed. */
    private final Map<TopicPartition, OffsetAndMetadata> uncommitted = new HashMap<>();
    /** Partitions whose position the client has set, and has neither read from nor committed since. */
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

    /** @param wait for the first record */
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
                // Those before it are handed out first.
                if (count == 0) {
                    throw e;
                }
                break;
            }
            delivered.put(new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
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
            throw new ProxyError(ProxyError.ILLEGAL_STATE, "this consumer has nothing to read; post a subscription or assignments first");
        }
    }

    private void commitDelivered() {
        if (!uncommitted.isEmpty()) {
            consumer.commitSync(uncommitted);
            uncommitted.clear();
        }
    }

    /** Commits all that was handed out, and the positions that the client has set. */
    synchronized void commit() {
        touch();
        for (TopicPartition partition : repositioned) {
            long next = buffered.stream().filter(record -> record.partition() == partition.partition() && record.topic().equals(partition.topic()))
                    .mapToLong(ConsumerRecord::offset).findFirst().orElseGet(() -> consumer.position(partition));
            uncommitted.put(partition, new OffsetAndMetadata(next));
        }
        repositioned.clear();
        commitDelivered();
    }

    /** @param offsets of the next records to read */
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
        // What is waiting of the others stays, because their positions are already behind it.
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
            throw new ProxyError(ProxyError.ILLEGAL_STATE, "topics, a pattern and assigned partitions exclude each other; delete this consumer's subscription first");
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

    /** @param times in milliseconds; a partition goes to its first record from then on, or to its end if it has none */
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
        // The end as it is now: the consumer's own seekToEnd would skip what is written until the next request.
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        discardBuffered(partitions);
        moveTo(ends);
    }

    private void requireAssigned(Collection<TopicPartition> partitions) {
        touch();
        for (TopicPartition partition : partitions) {
            if (!consumer.assignment().contains(partition)) {
                throw new ProxyError(ProxyError.ILLEGAL_STATE, "this consumer does not have " + partition + "; a subscribed one gets its partitions with its first /records");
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
        // They begin at what is committed.
    }

    private void touch() {
        usedAt = System.nanoTime();
    }

    /** The client is done, also with its last answer. */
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

    /** The client does not come back: its last answer is for another one. */
    @Override
    public synchronized void close() {
        uncommitted.clear();
        consumer.close();
    }
}
