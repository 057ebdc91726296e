package io.millrace.cli;

import io.millrace.cli.record.Position;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** Looks up the offsets of partitions with an admin client or a consumer. All methods block. */
interface Offsets {

    Map<TopicPartition, Long> beginning(Collection<TopicPartition> partitions) throws IOException, InterruptedException;

    Map<TopicPartition, Long> end(Collection<TopicPartition> partitions) throws IOException, InterruptedException;

    /** @return a negative offset, or no entry, for a partition without a record at or after that time */
    Map<TopicPartition, Long> forTimestamp(Instant time, Collection<TopicPartition> partitions)
            throws IOException, InterruptedException;

    /** Resolves a position to offsets, clamped to each partition's start and end offset. */
    default Map<TopicPartition, Long> at(Position position, Collection<TopicPartition> partitions)
            throws IOException, InterruptedException {
        Map<TopicPartition, Long> ends = end(partitions);
        return switch (position) {
            case Position.Beginning _ -> beginning(partitions);
            case Position.End _ -> ends;
            case Position.Offset number
            when number.isTimestamp(ends.values()) ->
                at(new Position.Time(Instant.ofEpochMilli(number.offset())), partitions);
            case Position.Offset(long offset) -> {
                Map<TopicPartition, Long> found = new HashMap<>(beginning(partitions));
                found.replaceAll((partition, begin) -> Math.clamp(offset, begin, Math.max(begin, ends.get(partition))));
                yield found;
            }
            case Position.Time(Instant time) -> {
                Map<TopicPartition, Long> found = new HashMap<>(ends);
                forTimestamp(time, partitions)
                        .forEach((partition, offset) ->
                                found.computeIfPresent(partition, (_, end) -> offset < 0 ? end : offset));
                yield found;
            }
        };
    }

    static Offsets of(Admin admin) {
        return new Offsets() {
            @Override
            public Map<TopicPartition, Long> beginning(Collection<TopicPartition> partitions)
                    throws IOException, InterruptedException {
                return ask(partitions, OffsetSpec.earliest());
            }

            @Override
            public Map<TopicPartition, Long> end(Collection<TopicPartition> partitions)
                    throws IOException, InterruptedException {
                return ask(partitions, OffsetSpec.latest());
            }

            @Override
            public Map<TopicPartition, Long> forTimestamp(Instant time, Collection<TopicPartition> partitions)
                    throws IOException, InterruptedException {
                return ask(partitions, OffsetSpec.forTimestamp(time.toEpochMilli()));
            }

            private Map<TopicPartition, Long> ask(Collection<TopicPartition> partitions, OffsetSpec spec)
                    throws IOException, InterruptedException {
                if (partitions.isEmpty()) {
                    return Map.of();
                }
                Map<TopicPartition, ListOffsetsResultInfo> response = KafkaResults.await(
                        admin.listOffsets(partitions.stream().collect(Collectors.toMap(Function.identity(), _ -> spec)))
                                .all());
                return response.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, found -> found.getValue().offset()));
            }
        };
    }

    /** With {@code read_committed}, the end offset is the last stable offset: that of the first open transaction. */
    static Offsets of(Consumer<?, ?> consumer) {
        return new Offsets() {
            @Override
            public Map<TopicPartition, Long> beginning(Collection<TopicPartition> partitions) throws IOException {
                return ask(() -> consumer.beginningOffsets(partitions));
            }

            @Override
            public Map<TopicPartition, Long> end(Collection<TopicPartition> partitions) throws IOException {
                return ask(() -> consumer.endOffsets(partitions));
            }

            @Override
            public Map<TopicPartition, Long> forTimestamp(Instant time, Collection<TopicPartition> partitions)
                    throws IOException {
                Map<TopicPartition, Long> found = new HashMap<>();
                ask(() -> consumer.offsetsForTimes(partitions.stream()
                                .collect(Collectors.toMap(Function.identity(), _ -> time.toEpochMilli()))))
                        .forEach((partition, offset) -> found.put(partition, offset == null ? -1 : offset.offset()));
                return found;
            }

            private static <T> T ask(Supplier<T> request) throws IOException {
                try {
                    return request.get();
                } catch (KafkaException e) {
                    throw KafkaResults.toIOException(e);
                }
            }
        };
    }

    /** Returns the topic's partitions that have a leader. Offsets of the others cannot be looked up. */
    static Collection<TopicPartition> onlinePartitions(TopicDescription topic) {
        return topic.partitions().stream()
                .filter(partition ->
                        partition.leader() != null && !partition.leader().isEmpty())
                .map(TopicPartitionInfo::partition)
                .map(partition -> new TopicPartition(topic.name(), partition))
                .toList();
    }
}
