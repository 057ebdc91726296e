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
 * Looks through partitions in growing stretches until enough is found, all is seen or the time is over. What it has seen of each partition is one stretch,
 * so that another scan can go on at either end. Confined to its thread.
 */
final class Scan {

    private static final Duration POLL = Duration.ofMillis(200);
    private static final long LARGEST_STRETCH = 200_000;

    /** Which records are wanted. */
    interface Selection {

        Selection ALL = records -> records;

        /** @return some of them, in the same order */
        List<ConsumerRecord<byte[], byte[]>> of(List<ConsumerRecord<byte[], byte[]>> records) throws InterruptedException;
    }

    private final Consumer<byte[], byte[]> reader;
    private final Selection selection;
    private final int limit;
    private final Map<TopicPartition, Long> begins;
    private final Map<TopicPartition, Long> ends;
    private final long deadline;
    /** Those let through, by offset. */
    private final Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> passed = new TreeMap<>(Comparator.comparingInt(TopicPartition::partition));
    private List<ConsumerRecord<byte[], byte[]>> page = List.of();
    private Map<TopicPartition, Long> low = Map.of();
    private Map<TopicPartition, Long> high = Map.of();
    private long searched;

    /** @param deadline by {@link System#nanoTime} */
    Scan(Consumer<byte[], byte[]> reader, Selection selection, int limit, Map<TopicPartition, Long> begins, Map<TopicPartition, Long> ends, long deadline) {
        this.reader = reader;
        this.selection = selection;
        this.limit = limit;
        this.begins = begins;
        this.ends = ends;
        this.deadline = deadline;
        begins.keySet().forEach(partition -> passed.put(partition, new ArrayList<>()));
    }

    /** The newest before these places. */
    void backwards(Map<TopicPartition, Long> from) throws InterruptedException {
        low = new HashMap<>(from);
        high = new HashMap<>(from);
        for (long stretch = first(); isWanting() && hasOlder(); stretch = longer(stretch)) {
            Map<TopicPartition, Long> lower = new HashMap<>();
            for (Map.Entry<TopicPartition, Long> at : low.entrySet()) {
                lower.put(at.getKey(), Math.max(Math.min(begins.get(at.getKey()), at.getValue()), at.getValue() - stretch));
            }
            Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> found = read(lower, low, List::removeFirst);
            if (found == null) {
                break;
            }
            found.forEach((partition, records) -> passed.get(partition).addAll(0, records));
            low = lower;
        }
        page = pick(List::getLast, Comparator.comparingLong(ConsumerRecord::timestamp));
        passed.forEach((partition, left) -> low.merge(partition, left.isEmpty() ? 0 : left.getLast().offset() + 1, Math::max));
    }

    /** The oldest from these places on; if there is none yet, those that come in this time. */
    void forwards(Map<TopicPartition, Long> from, Duration wait) throws InterruptedException {
        low = new HashMap<>(from);
        high = new HashMap<>(from);
        for (long stretch = first(); isWanting() && hasNewer(); stretch = longer(stretch)) {
            Map<TopicPartition, Long> higher = new HashMap<>();
            for (Map.Entry<TopicPartition, Long> at : high.entrySet()) {
                higher.put(at.getKey(), Math.min(Math.max(ends.get(at.getKey()), at.getValue()), at.getValue() + stretch));
            }
            Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> found = read(high, higher, List::removeLast);
            if (found == null) {
                break;
            }
            found.forEach((partition, records) -> passed.get(partition).addAll(records));
            high = higher;
        }
        if (searched == 0 && !wait.isZero()) {
            await(wait);
        }
        page = pick(List::getFirst, Comparator.comparingLong((ConsumerRecord<byte[], byte[]> record) -> record.timestamp()).reversed()).reversed();
        passed.forEach((partition, left) -> high.merge(partition, left.isEmpty() ? Long.MAX_VALUE : left.getFirst().offset(), Math::min));
    }

    private long first() {
        // Ends of transactions have offsets, too.
        return 2L * limit + 16;
    }

    private static long longer(long stretch) {
        return Math.min(stretch * 4, LARGEST_STRETCH);
    }

    private boolean isWanting() {
        return passed.values().stream().mapToInt(List::size).sum() < limit && System.nanoTime() < deadline;
    }

    /**
     * @param surplus removes a record from the end that a page would come to last; one more than a page is kept, which tells where the next page begins
     * @return null if the time was over before all was read
     */
    private Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> read(Map<TopicPartition, Long> from, Map<TopicPartition, Long> to, End surplus)
            throws InterruptedException {
        List<TopicPartition> open = new ArrayList<>(from.keySet().stream().filter(partition -> from.get(partition) < to.get(partition)).toList());
        Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> found = new HashMap<>();
        reader.assign(open);
        // A partition that stays assigned stays paused.
        reader.resume(open);
        open.forEach(partition -> reader.seek(partition, from.get(partition)));
        while (!open.isEmpty()) {
            if (System.nanoTime() > deadline) {
                return null;
            }
            for (ConsumerRecord<byte[], byte[]> record : select(reader.poll(POLL), to)) {
                List<ConsumerRecord<byte[], byte[]>> records = found.computeIfAbsent(partitionOf(record), _ -> new ArrayList<>());
                records.add(record);
                if (records.size() > limit + 1) {
                    surplus.of(records);
                }
            }
            for (TopicPartition partition : List.copyOf(open)) {
                if (reader.position(partition) >= to.get(partition)) {
                    reader.pause(List.of(partition));
                    open.remove(partition);
                }
            }
        }
        return found;
    }

    private void await(Duration wait) throws InterruptedException {
        reader.assign(high.keySet());
        reader.resume(high.keySet());
        high.forEach(reader::seek);
        select(reader.poll(wait), Map.of()).forEach(record -> passed.get(partitionOf(record)).add(record));
        high.replaceAll((partition, _) -> reader.position(partition));
    }

    /** @param to the first offsets that are not to be looked at; a partition without one has no bound */
    private List<ConsumerRecord<byte[], byte[]>> select(Iterable<ConsumerRecord<byte[], byte[]>> polled, Map<TopicPartition, Long> to) throws InterruptedException {
        List<ConsumerRecord<byte[], byte[]>> within = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : polled) {
            if (record.offset() < to.getOrDefault(partitionOf(record), Long.MAX_VALUE)) {
                within.add(record);
            }
        }
        searched += within.size();
        return selection.of(within);
    }

    private static TopicPartition partitionOf(ConsumerRecord<byte[], byte[]> record) {
        return new TopicPartition(record.topic(), record.partition());
    }

    private interface End {
        ConsumerRecord<byte[], byte[]> of(List<ConsumerRecord<byte[], byte[]>> records);
    }

    /** Always the first in order among the ends of all partitions, so that what is left of each is one stretch. */
    private List<ConsumerRecord<byte[], byte[]>> pick(End end, Comparator<ConsumerRecord<byte[], byte[]>> order) {
        List<ConsumerRecord<byte[], byte[]>> picked = new ArrayList<>();
        while (picked.size() < limit) {
            var next = passed.values().stream().filter(records -> !records.isEmpty()).max((a, b) -> order.compare(end.of(a), end.of(b)));
            if (next.isEmpty()) {
                break;
            }
            ConsumerRecord<byte[], byte[]> record = end.of(next.get());
            picked.add(record);
            // Identity: it is the first or the last.
            next.get().remove(record);
        }
        return picked;
    }

    /** The newest first. Offsets decide the order within a partition; timestamps only merge partitions. */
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
        return low.entrySet().stream().anyMatch(at -> at.getValue() > begins.get(at.getKey()));
    }

    boolean hasNewer() {
        return high.entrySet().stream().anyMatch(at -> at.getValue() < ends.get(at.getKey()));
    }
}
