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
final class Instance implements ConsumerRebalanceListener, AutoCloseable {

    private final Consumer<byte[], byte[]> consumer;
    private final ConsumerSettings settings;
    private final boolean commits;
    private final Deque<ConsumerRecord<byte[], byte[]>> waiting = new ArrayDeque<>();
    /** Of what was handed out and is not committed. */
    private final Map<TopicPartition, OffsetAndMetadata> reached = new HashMap<>();
    /** Partitions whose position the client has set, and has neither read from nor committed since. */
    private final Set<TopicPartition> moved = new HashSet<>();
    private volatile long usedAt = System.nanoTime();

    Instance(Consumer<byte[], byte[]> consumer, ConsumerSettings settings) {
        this.consumer = consumer;
        this.settings = settings;
        this.commits = settings.autoCommit();
    }

    ConsumerSettings settings() {
        return settings;
    }

    interface Taker {
        void take(ConsumerRecord<byte[], byte[]> record);
    }

    /** @param wait for the first record */
    synchronized void read(Duration wait, long mostBytes, Taker taker) {
        use();
        if (commits) {
            commitReached();
        }
        if (waiting.isEmpty()) {
            poll(wait);
        }
        Map<TopicPartition, OffsetAndMetadata> handed = new HashMap<>();
        int taken = 0;
        long bytes = 0;
        for (ConsumerRecord<byte[], byte[]> record : waiting) {
            bytes += Math.max(record.serializedKeySize(), 0) + Math.max(record.serializedValueSize(), 0);
            if (taken > 0 && bytes > mostBytes) {
                break;
            }
            try {
                taker.take(record);
            } catch (ProxyError unreadable) {
                // Those before it are handed out first.
                if (taken == 0) {
                    throw unreadable;
                }
                break;
            }
            handed.put(new TopicPartition(record.topic(), record.partition()), new OffsetAndMetadata(record.offset() + 1));
            taken++;
        }
        for (int i = 0; i < taken; i++) {
            waiting.remove();
        }
        reached.putAll(handed);
        moved.removeAll(handed.keySet());
        use();
    }

    private void poll(Duration wait) {
        try {
            consumer.poll(wait).forEach(waiting::add);
        } catch (IllegalStateException _) {
            throw new ProxyError(ProxyError.ILLEGAL_STATE, "this consumer has nothing to read; post a subscription or assignments first");
        }
    }

    private void commitReached() {
        if (!reached.isEmpty()) {
            consumer.commitSync(reached);
            reached.clear();
        }
    }

    /** Commits all that was handed out, and the positions that the client has set. */
    synchronized void commit() {
        use();
        for (TopicPartition partition : moved) {
            long next = waiting.stream().filter(record -> record.partition() == partition.partition() && record.topic().equals(partition.topic()))
                    .mapToLong(ConsumerRecord::offset).findFirst().orElseGet(() -> consumer.position(partition));
            reached.put(partition, new OffsetAndMetadata(next));
        }
        moved.clear();
        commitReached();
    }

    /** @param offsets of the next records to read */
    synchronized void commit(Map<TopicPartition, OffsetAndMetadata> offsets) {
        use();
        consumer.commitSync(offsets);
    }

    synchronized Map<TopicPartition, OffsetAndMetadata> committed(Collection<TopicPartition> partitions) {
        use();
        return consumer.committed(new HashSet<>(partitions));
    }

    synchronized void subscribe(Set<String> topics) {
        subscribe(() -> consumer.subscribe(topics, this));
    }

    synchronized void subscribe(Pattern topics) {
        subscribe(() -> consumer.subscribe(topics, this));
    }

    synchronized void assign(List<TopicPartition> partitions) {
        use();
        Set<TopicPartition> given = new HashSet<>(consumer.assignment());
        given.removeAll(partitions);
        change(() -> consumer.assign(partitions));
        // What is waiting of the others stays, because their positions are already behind it.
        onPartitionsRevoked(given);
    }

    private void subscribe(Runnable subscription) {
        use();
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
        use();
        if (commits) {
            commitReached();
        }
        consumer.unsubscribe();
        waiting.clear();
        reached.clear();
        moved.clear();
    }

    synchronized Set<String> subscription() {
        use();
        return consumer.subscription();
    }

    synchronized Set<TopicPartition> assignment() {
        use();
        return consumer.assignment();
    }

    /** @param times in milliseconds; a partition goes to its first record from then on, or to its end if it has none */
    synchronized void seek(Map<TopicPartition, Long> offsets, Map<TopicPartition, Long> times) {
        Set<TopicPartition> partitions = new HashSet<>(offsets.keySet());
        partitions.addAll(times.keySet());
        requireAssigned(partitions);
        Map<TopicPartition, OffsetAndTimestamp> found = times.isEmpty() ? Map.of() : consumer.offsetsForTimes(times);
        forget(partitions);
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
        forget(partitions);
        consumer.seekToBeginning(partitions);
    }

    synchronized void seekToEnd(List<TopicPartition> partitions) {
        requireAssigned(partitions);
        // The end as it is now: the consumer's own seekToEnd would skip what is written until the next request.
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        forget(partitions);
        moveTo(ends);
    }

    private void requireAssigned(Collection<TopicPartition> partitions) {
        use();
        for (TopicPartition partition : partitions) {
            if (!consumer.assignment().contains(partition)) {
                throw new ProxyError(ProxyError.ILLEGAL_STATE, "this consumer does not have " + partition + "; a subscribed one gets its partitions with its first /records");
            }
        }
    }

    private void forget(Collection<TopicPartition> partitions) {
        requireAssigned(partitions);
        waiting.removeIf(record -> partitions.contains(new TopicPartition(record.topic(), record.partition())));
        reached.keySet().removeAll(partitions);
        moved.addAll(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        if (commits) {
            commitReached();
        }
        onPartitionsLost(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        waiting.removeIf(record -> partitions.contains(new TopicPartition(record.topic(), record.partition())));
        reached.keySet().removeAll(partitions);
        moved.removeAll(partitions);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        // They begin at what is committed.
    }

    private void use() {
        usedAt = System.nanoTime();
    }

    /** The client is done, also with its last answer. */
    synchronized void leave() {
        try (consumer) {
            if (commits) {
                commitReached();
            }
        }
    }

    /** @return whether it is closed now */
    boolean closeIfIdle(Duration longest) {
        if (System.nanoTime() - usedAt < longest.toNanos()) {
            return false;
        }
        close();
        return true;
    }

    /** The client does not come back: its last answer is for another one. */
    @Override
    public synchronized void close() {
        reached.clear();
        consumer.close();
    }
}
