package io.millrace.connect.herder;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader.Isolation;
import io.millrace.api.log.LogSlice;
import io.millrace.connect.task.TaskCounters;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Measures the lag of sink connectors from their committed offsets, with one batch of requests for all of them. A task's own
 * {@link TaskCounters#lag} does not change while the task fails, retries or hangs. For one thread at a time.
 */
final class SinkLags {

    private static final int TIMEOUT_MS = 2_000;
    /** A larger gap is not searched for transaction markers. */
    private static final int MAX_SEARCHED_GAP = 64;

    private static final int SEARCH_BYTES = 16 * 1024;

    /** @param flowing whether its tasks run without errors. They then need not have committed in every partition */
    record Sink(String group, Collection<String> topics, boolean flowing) {}

    private record Gap(TopicPartition partition, long from, long end) {}

    private final Admin admin;
    private final LocalLogs logs;

    private Map<String, Map<TopicPartition, OffsetAndMetadata>> previousOffsets = Map.of();
    /** The lag in each gap that was searched and is still there. */
    private final Map<Gap, Long> searched = new HashMap<>();

    private final Set<Gap> current = new HashSet<>();
    private long deadlineNanos;

    SinkLags(Admin admin, LocalLogs logs) {
        this.admin = admin;
        this.logs = logs;
    }

    /** Returns the lags that are known. */
    Map<Sink, Long> measure(Collection<Sink> sinks) throws InterruptedException {
        if (sinks.isEmpty()) {
            return Map.of();
        }
        deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        Map<String, ListConsumerGroupOffsetsSpec> groups = new HashMap<>();
        Map<Sink, List<TopicPartition>> partitions = new HashMap<>();
        for (Sink sink : sinks) {
            groups.put(sink.group, new ListConsumerGroupOffsetsSpec());
            partitions.put(sink, partitions(sink));
        }
        Set<TopicPartition> all =
                partitions.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        var offsetsRequest =
                admin.listConsumerGroupOffsets(groups, new ListConsumerGroupOffsetsOptions().timeoutMs(TIMEOUT_MS));
        var startsRequest = listOffsets(all, OffsetSpec.earliest());
        var endsRequest = listOffsets(all, OffsetSpec.latest());
        var offsets = await(groups.keySet(), offsetsRequest::partitionsToOffsetAndMetadata);
        Map<TopicPartition, Long> starts = await(all, startsRequest);
        Map<TopicPartition, Long> ends = await(all, endsRequest);

        Map<Sink, Long> lags = new HashMap<>();
        current.clear();
        partitions.forEach((sink, read) -> {
            if (offsets.containsKey(sink.group)
                    && starts.keySet().containsAll(read)
                    && ends.keySet().containsAll(read)) {
                List<Long> each = read.stream()
                        .map(partition -> lag(
                                sink,
                                offsets.get(sink.group).get(partition),
                                new Gap(partition, starts.get(partition), ends.get(partition))))
                        .toList();
                if (each.stream().allMatch(lag -> lag >= 0)) {
                    lags.put(sink, each.stream().mapToLong(Long::longValue).sum());
                }
            }
        });
        searched.keySet().retainAll(current);
        previousOffsets = offsets;
        return lags;
    }

    private List<TopicPartition> partitions(Sink sink) {
        return sink.topics.stream()
                .flatMap(topic -> IntStream.range(0, logs.partitions(topic).orElse(0))
                        .mapToObj(number -> new TopicPartition(topic, number)))
                .toList();
    }

    /** Returns -1 if it is unknown. */
    private long lag(Sink sink, OffsetAndMetadata committed, Gap whole) {
        if (committed == null && sink.flowing) {
            return 0;
        }
        Gap gap = committed == null
                ? whole
                : new Gap(whole.partition, Math.max(whole.from, committed.offset()), whole.end);
        long size = Math.max(0, gap.end - gap.from);
        if (size == 0 || size > MAX_SEARCHED_GAP) {
            return size;
        }
        var previous = previousOffsets.get(sink.group);
        if (sink.flowing && previous != null && !Objects.equals(committed, previous.get(gap.partition))) {
            // A search would cost a read per busy partition and sample. One offset is a marker, or is being delivered.
            return size == 1 ? 0 : size;
        }
        current.add(gap);
        return Objects.requireNonNullElse(searched.computeIfAbsent(gap, this::search), -1L);
    }

    /** A consumer commits no offset beyond its last record, so markers and aborted records remain in the gap. */
    private Long search(Gap gap) {
        if (System.nanoTime() - deadlineNanos > 0) {
            return null;
        }
        try {
            LogSlice slice = logs.reader(gap.partition.topic(), gap.partition.partition())
                    .orElseThrow()
                    .read(gap.from, SEARCH_BYTES, Isolation.READ_COMMITTED);
            return slice.nextOffset() == gap.from ? null : records(slice, gap.from, gap.end);
        } catch (RuntimeException _) {
            // The leader or the topic has changed; the next sample tries again.
            return null;
        }
    }

    /** Counts the committed records between two offsets. Every offset beyond the slice counts as one. */
    static long records(LogSlice slice, long from, long end) {
        long records = Math.max(0, end - slice.nextOffset());
        Set<LogSlice.AbortedTransaction> aborted = new HashSet<>(slice.aborted());
        for (RecordBatch batch : MemoryRecords.readableRecords(slice.batches()).batches()) {
            List<LogSlice.AbortedTransaction> own = aborted.stream()
                    .filter(transaction -> transaction.producerId() == batch.producerId()
                            && transaction.firstOffset() <= batch.baseOffset())
                    .toList();
            if (batch.isControlBatch()) {
                own.forEach(aborted::remove);
            } else if (own.isEmpty()) {
                records += Math.max(0, Math.min(end, batch.nextOffset()) - Math.max(from, batch.baseOffset()));
            }
        }
        return records;
    }

    private Function<TopicPartition, KafkaFuture<Long>> listOffsets(Set<TopicPartition> partitions, OffsetSpec spec) {
        var result = admin.listOffsets(
                partitions.stream().collect(Collectors.toMap(partition -> partition, _ -> spec)),
                new ListOffsetsOptions(IsolationLevel.READ_COMMITTED).timeoutMs(TIMEOUT_MS));
        return partition -> result.partitionResult(partition).thenApply(info -> info.offset());
    }

    private <K, V> Map<K, V> await(Set<K> keys, Function<K, KafkaFuture<V>> futures) throws InterruptedException {
        Map<K, V> values = new HashMap<>();
        for (K key : keys) {
            try {
                values.put(
                        key,
                        futures.apply(key).get(Math.max(0, deadlineNanos - System.nanoTime()), TimeUnit.NANOSECONDS));
            } catch (ExecutionException | TimeoutException _) {
                // The lag of the sinks that need it is unknown.
            }
        }
        return values;
    }
}
