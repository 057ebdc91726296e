package io.millrace.cli.record;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps the last N records of several partitions. Within a partition, offsets define the order; timestamps only merge
 * partitions. A record therefore never counts as older than an earlier one in its partition. Not thread-safe.
 */
public final class LastRecords {

    private record Entry(long time, ConsumerRecord<byte[], byte[]> record) {}

    private static final Comparator<Entry> ORDER = Comparator.comparingLong(Entry::time)
            .thenComparing(entry -> entry.record().topic())
            .thenComparingInt(entry -> entry.record().partition())
            .thenComparingLong(entry -> entry.record().offset());

    private final int count;
    private final PriorityQueue<Entry> retained = new PriorityQueue<>(ORDER);
    private final Map<TopicPartition, Long> latest = new HashMap<>();
    private final Map<TopicPartition, Long> firstTimes = new HashMap<>();
    private final Map<TopicPartition, Long> added = new HashMap<>();

    public LastRecords(int count) {
        this.count = count;
    }

    /**
     * Adds a record. The records of a partition must be added in offset order.
     *
     * @param matches false for a filtered-out record, which only shows how far back the partition was read
     */
    public void add(ConsumerRecord<byte[], byte[]> record, boolean matches) {
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        firstTimes.putIfAbsent(partition, record.timestamp());
        if (matches) {
            added.merge(partition, 1L, Long::sum);
            retained.add(new Entry(latest.merge(partition, record.timestamp(), Math::max), record));
            if (retained.size() > count) {
                retained.remove();
            }
        }
    }

    /** Returns whether earlier records of the partition could still be among the last N. */
    public boolean needsEarlier(TopicPartition partition) {
        return added.getOrDefault(partition, 0L) < count
                && (retained.size() < count
                        || firstTimes.getOrDefault(partition, Long.MAX_VALUE)
                                > retained.element().time());
    }

    /** Returns the records, oldest first. */
    public List<ConsumerRecord<byte[], byte[]>> records() {
        return retained.stream().sorted(ORDER).map(Entry::record).toList();
    }
}
