package io.millrace.console.data;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Scans partitions in growing offset windows until the page is full, all records are read, or the deadline passes. The
 * scanned range of each partition is contiguous, so another scan can continue from either end. Not thread-safe.
 */
final class Scan {

    private static final Duration POLL = Duration.ofMillis(200);
    private static final long MAX_WINDOW = 200_000;

    /** Filters records. */
    interface Selection {

        Selection ALL = records -> records;

        /** @return the matching records, in the same order */
        List<ConsumerRecord<byte[], byte[]>> filter(List<ConsumerRecord<byte[], byte[]>> records)
                throws InterruptedException;
    }

    private final Consumer<byte[], byte[]> consumer;
    private final Selection selection;
    private final int limit;
    private final Map<TopicPartition, Long> startOffsets;
    private final Map<TopicPartition, Long> endOffsets;
    private final long deadline;
    /** The matching records of each partition, in offset order. */
    private final Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> matches =
            new TreeMap<>(Comparator.comparingInt(TopicPartition::partition));

    private List<ConsumerRecord<byte[], byte[]>> page = List.of();
    private Map<TopicPartition, Long> low = Map.of();
    private Map<TopicPartition, Long> high = Map.of();
    private long searched;

    /** @param deadline a {@link System#nanoTime} value */
    Scan(
            Consumer<byte[], byte[]> consumer,
            Selection selection,
            int limit,
            Map<TopicPartition, Long> startOffsets,
            Map<TopicPartition, Long> endOffsets,
            long deadline) {
        this.consumer = consumer;
        this.selection = selection;
        this.limit = limit;
        this.startOffsets = startOffsets;
        this.endOffsets = endOffsets;
        this.deadline = deadline;
        startOffsets.keySet().forEach(partition -> matches.put(partition, new ArrayList<>()));
    }

    /** Finds the newest records before these offsets. */
    void backwards(Map<TopicPartition, Long> from) throws InterruptedException {
        low = new HashMap<>(from);
        high = new HashMap<>(from);
        for (long window = initialWindow(); needsMore() && hasOlder(); window = nextWindow(window)) {
            Map<TopicPartition, Long> lower = new HashMap<>();
            for (Map.Entry<TopicPartition, Long> entry : low.entrySet()) {
                lower.put(
                        entry.getKey(),
                        Math.max(
                                Math.min(startOffsets.get(entry.getKey()), entry.getValue()),
                                entry.getValue() - window));
            }
            Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> found = read(lower, low, List::removeFirst);
            if (found == null) {
                break;
            }
            found.forEach((partition, records) -> matches.get(partition).addAll(0, records));
            low = lower;
        }
        page = pick(List::getLast, Comparator.comparingLong(ConsumerRecord::timestamp));
        matches.forEach((partition, remaining) -> low.merge(
                partition, remaining.isEmpty() ? 0 : remaining.getLast().offset() + 1, Math::max));
    }

    /** Finds the oldest records at or after these offsets. If there are none, waits up to {@code wait} for some. */
    void forwards(Map<TopicPartition, Long> from, Duration wait) throws InterruptedException {
        low = new HashMap<>(from);
        high = new HashMap<>(from);
        for (long window = initialWindow(); needsMore() && hasNewer(); window = nextWindow(window)) {
            Map<TopicPartition, Long> higher = new HashMap<>();
            for (Map.Entry<TopicPartition, Long> entry : high.entrySet()) {
                higher.put(
                        entry.getKey(),
                        Math.min(
                                Math.max(endOffsets.get(entry.getKey()), entry.getValue()), entry.getValue() + window));
            }
            Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> found = read(high, higher, List::removeLast);
            if (found == null) {
                break;
            }
            found.forEach((partition, records) -> matches.get(partition).addAll(records));
            high = higher;
        }
        if (searched == 0 && !wait.isZero()) {
            await(wait);
        }
        page = pick(
                        List::getFirst,
                        Comparator.comparingLong((ConsumerRecord<byte[], byte[]> record) -> record.timestamp())
                                .reversed())
                .reversed();
        matches.forEach((partition, remaining) -> high.merge(
                partition,
                remaining.isEmpty() ? Long.MAX_VALUE : remaining.getFirst().offset(),
                Math::min));
    }

    private long initialWindow() {
        // Transaction markers also use offsets.
        return 2L * limit + 16;
    }

    private static long nextWindow(long window) {
        return Math.min(window * 4, MAX_WINDOW);
    }

    private boolean needsMore() {
        return matches.values().stream().mapToInt(List::size).sum() < limit && System.nanoTime() < deadline;
    }

    /**
     * @param surplus removes the record farthest from the scan's start; one record beyond a page is kept, to mark where
     *                the next page begins
     * @return null if the deadline passed before the window was read
     */
    private Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> read(
            Map<TopicPartition, Long> from, Map<TopicPartition, Long> to, ListEnd surplus) throws InterruptedException {
        List<TopicPartition> pending = new ArrayList<>(from.keySet().stream()
                .filter(partition -> from.get(partition) < to.get(partition))
                .toList());
        Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> found = new HashMap<>();
        consumer.assign(pending);
        // A partition that stays assigned stays paused.
        consumer.resume(pending);
        pending.forEach(partition -> consumer.seek(partition, from.get(partition)));
        while (!pending.isEmpty()) {
            if (System.nanoTime() > deadline) {
                return null;
            }
            for (ConsumerRecord<byte[], byte[]> record : select(consumer.poll(POLL), to)) {
                List<ConsumerRecord<byte[], byte[]>> records =
                        found.computeIfAbsent(partitionOf(record), _ -> new ArrayList<>());
                records.add(record);
                if (records.size() > limit + 1) {
                    surplus.of(records);
                }
            }
            for (TopicPartition partition : List.copyOf(pending)) {
                if (consumer.position(partition) >= to.get(partition)) {
                    consumer.pause(List.of(partition));
                    pending.remove(partition);
                }
            }
        }
        return found;
    }

    private void await(Duration wait) throws InterruptedException {
        consumer.assign(high.keySet());
        consumer.resume(high.keySet());
        high.forEach(consumer::seek);
        select(consumer.poll(wait), Map.of())
                .forEach(record -> matches.get(partitionOf(record)).add(record));
        high.replaceAll((partition, _) -> consumer.position(partition));
    }

    /** @param to the exclusive end offsets; a partition without one is unbounded */
    private List<ConsumerRecord<byte[], byte[]>> select(
            Iterable<ConsumerRecord<byte[], byte[]>> polled, Map<TopicPartition, Long> to) throws InterruptedException {
        List<ConsumerRecord<byte[], byte[]>> within = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : polled) {
            if (record.offset() < to.getOrDefault(partitionOf(record), Long.MAX_VALUE)) {
                within.add(record);
            }
        }
        searched += within.size();
        return selection.filter(within);
    }

    private static TopicPartition partitionOf(ConsumerRecord<byte[], byte[]> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    private interface ListEnd {
        ConsumerRecord<byte[], byte[]> of(List<ConsumerRecord<byte[], byte[]>> records);
    }

    /** Merges the partitions by taking records only from one end, so that the rest of each stays contiguous. */
    private List<ConsumerRecord<byte[], byte[]>> pick(ListEnd end, Comparator<ConsumerRecord<byte[], byte[]>> order) {
        List<ConsumerRecord<byte[], byte[]>> picked = new ArrayList<>();
        while (picked.size() < limit) {
            var next = matches.values().stream()
                    .filter(records -> !records.isEmpty())
                    .max((a, b) -> order.compare(end.of(a), end.of(b)));
            if (next.isEmpty()) {
                break;
            }
            ConsumerRecord<byte[], byte[]> record = end.of(next.get());
            picked.add(record);
            // Removes by identity; the record is the first or the last.
            next.get().remove(record);
        }
        return picked;
    }

    /** Returns the page, newest first. Offsets order a partition's records; timestamps only merge partitions. */
    List<ConsumerRecord<byte[], byte[]>> found() {
        return page;
    }

    long searched() {
        return searched;
    }

    Map<TopicPartition, Long> older() {
        return low;
    }

    Map<TopicPartition, Long> newer() {
        return high;
    }

    boolean hasOlder() {
        return low.entrySet().stream().anyMatch(entry -> entry.getValue() > startOffsets.get(entry.getKey()));
    }

    boolean hasNewer() {
        return high.entrySet().stream().anyMatch(entry -> entry.getValue() < endOffsets.get(entry.getKey()));
    }
}
