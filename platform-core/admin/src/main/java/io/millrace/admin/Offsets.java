package io.millrace.admin;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;

/** Looks up the offsets of partitions with an admin client or a consumer. */
public interface Offsets {

    Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition);

    Map<TopicPartition, Long> beginning(Collection<TopicPartition> partitions) throws InterruptedException;

    Map<TopicPartition, Long> end(Collection<TopicPartition> partitions) throws InterruptedException;

    /** @return a negative offset for a partition without a record at or after that time */
    Map<TopicPartition, Long> forTimestamp(Instant time, Collection<TopicPartition> partitions)
            throws InterruptedException;

    /** Returns the offset clamped to each partition's start and end offset. */
    default Map<TopicPartition, Long> at(long offset, Collection<TopicPartition> partitions)
            throws InterruptedException {
        Map<TopicPartition, Long> ends = end(partitions);
        Map<TopicPartition, Long> found = new HashMap<>(beginning(partitions));
        found.keySet().retainAll(ends.keySet());
        found.replaceAll((partition, begin) -> Math.clamp(offset, begin, Math.max(begin, ends.get(partition))));
        return found;
    }

    /** Returns the offset of each partition's first record at or after the time, or its end offset if it has none. */
    default Map<TopicPartition, Long> at(Instant time, Collection<TopicPartition> partitions)
            throws InterruptedException {
        Map<TopicPartition, Long> ends = end(partitions);
        Map<TopicPartition, Long> found = new HashMap<>(forTimestamp(time, partitions));
        found.keySet().retainAll(ends.keySet());
        found.replaceAll((partition, offset) -> offset < 0 ? ends.get(partition) : offset);
        return found;
    }

    static Offsets of(Admin admin, Failures failures) {
        return new Offsets() {
            @Override
            public Map<TopicPartition, Long> beginning(Collection<TopicPartition> partitions)
                    throws InterruptedException {
                return ask(partitions, OffsetSpec.earliest());
            }

            @Override
            public Map<TopicPartition, Long> end(Collection<TopicPartition> partitions) throws InterruptedException {
                return ask(partitions, OffsetSpec.latest());
            }

            @Override
            public Map<TopicPartition, Long> forTimestamp(Instant time, Collection<TopicPartition> partitions)
                    throws InterruptedException {
                return ask(partitions, OffsetSpec.forTimestamp(time.toEpochMilli()));
            }

            private Map<TopicPartition, Long> ask(Collection<TopicPartition> partitions, OffsetSpec spec)
                    throws InterruptedException {
                var result = admin.listOffsets(
                        partitions.stream().collect(Collectors.toMap(Function.identity(), _ -> spec)));
                return failures.collect(partitions, result::partitionResult).entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, found -> found.getValue().offset()));
            }
        };
    }

    /** With {@code read_committed}, the end offset is the last stable offset: that of the first open transaction. */
    static Offsets of(Consumer<?, ?> consumer) {
        return new Offsets() {
            @Override
            public Map<TopicPartition, Long> beginning(Collection<TopicPartition> partitions) {
                return consumer.beginningOffsets(partitions);
            }

            @Override
            public Map<TopicPartition, Long> end(Collection<TopicPartition> partitions) {
                return consumer.endOffsets(partitions);
            }

            @Override
            public Map<TopicPartition, Long> forTimestamp(Instant time, Collection<TopicPartition> partitions) {
                Map<TopicPartition, Long> found = new HashMap<>();
                consumer.offsetsForTimes(partitions.stream()
                                .collect(Collectors.toMap(Function.identity(), _ -> time.toEpochMilli())))
                        .forEach((partition, offset) -> found.put(partition, offset == null ? -1 : offset.offset()));
                return found;
            }
        };
    }
}
