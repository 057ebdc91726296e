package io.millrace.cli;

import io.millrace.admin.Offsets;
import io.millrace.cli.record.LastRecords;
import io.millrace.cli.record.Position;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Consumes partitions by manual assignment, without joining a group. With a group id, it starts at the committed
 * offsets and commits the printed records. Not thread-safe.
 */
final class RecordReader implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    /** Factor by which the search range grows if it had too few matching records. */
    private static final int RANGE_GROWTH_FACTOR = 10;

    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Offsets offsets;
    private final Collection<TopicPartition> partitions = new ArrayList<>();
    private final KeyFilter keys;
    private final String group;
    private final RecordPrinter printer;
    private Map<TopicPartition, Long> lastCommitted = Map.of();

    /**
     * @param partition null for all
     * @param group null for none
     * @param waitForTopics whether to wait for topics that do not exist yet
     */
    RecordReader(
            Map<String, Object> settings,
            Collection<String> topics,
            Integer partition,
            KeyFilter keys,
            String group,
            RecordPrinter printer,
            boolean waitForTopics)
            throws IOException, InterruptedException {
        settings.putIfAbsent("isolation.level", "read_committed");
        settings.putIfAbsent("auto.offset.reset", "earliest");
        settings.put("allow.auto.create.topics", "false");
        settings.put("enable.auto.commit", "false");
        if (group != null) {
            settings.put("group.id", group);
        }
        try {
            consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        } catch (KafkaException e) {
            throw KafkaResults.toIOException(e);
        }
        this.offsets = Offsets.of(consumer);
        this.keys = keys;
        this.group = group;
        this.printer = printer;
        try {
            for (String topic : topics) {
                addPartitions(topic, partition, waitForTopics);
            }
            consumer.assign(partitions);
        } catch (KafkaException | IOException e) {
            consumer.close();
            throw KafkaResults.toIOException(e);
        }
    }

    private void addPartitions(String topic, Integer partition, boolean waitForTopics)
            throws IOException, InterruptedException {
        List<PartitionInfo> found = consumer.partitionsFor(topic);
        if (found == null || found.isEmpty()) {
            IOException notFound =
                    KafkaResults.notFound("topic", topic, consumer.listTopics().keySet());
            if (!waitForTopics) {
                throw notFound;
            }
            System.err.println("waiting: " + notFound.getMessage());
        }
        while (found == null || found.isEmpty()) {
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL.toMillis());
            found = consumer.partitionsFor(topic);
        }
        if (partition != null && found.stream().noneMatch(each -> each.partition() == partition)) {
            throw new IOException("topic " + topic + " has no partition " + partition + "; its partitions are 0 to "
                    + (found.size() - 1));
        }
        found.stream()
                .filter(each -> partition == null || each.partition() == partition)
                .forEach(each -> partitions.add(new TopicPartition(topic, each.partition())));
    }

    /** @param position used for partitions without a committed offset */
    void seek(Position position) throws IOException, InterruptedException {
        Map<TopicPartition, Long> start = new HashMap<>(position.resolve(offsets, partitions));
        if (position instanceof Position.Offset number
                && start.values().stream().allMatch(offset -> offset < number.offset())
                && !number.isTimestamp(offsets.end(partitions).values())) {
            System.err.println("warning: offset " + number.offset()
                    + " is beyond the end of every partition; reading starts at the end");
        }
        if (group != null) {
            consumer.committed(new HashSet<>(partitions))
                    .forEach((partition, committed) ->
                            start.compute(partition, (_, first) -> committed == null ? first : committed.offset()));
            // Fails while the group has members, before anything is printed.
            commit(start);
        }
        start.forEach(consumer::seek);
    }

    /** Prints the last records, oldest first, and seeks to the end. */
    void printLast(int count) throws IOException, InterruptedException {
        Map<TopicPartition, Long> beginning = offsets.beginning(partitions);
        Map<TopicPartition, Long> end = offsets.end(partitions);
        Map<TopicPartition, Long> from = new HashMap<>(end);
        LastRecords found = new LastRecords(count);
        for (List<TopicPartition> toExtend = List.copyOf(partitions); !toExtend.isEmpty(); ) {
            for (TopicPartition partition : toExtend) {
                long span = Math.max(count, RANGE_GROWTH_FACTOR * (end.get(partition) - from.get(partition)));
                from.put(partition, Math.max(beginning.get(partition), end.get(partition) - span));
            }
            found = lastBetween(from, end, count);
            toExtend = partitions.stream()
                    .filter(partition -> from.get(partition) > beginning.get(partition))
                    .filter(found::needsEarlier)
                    .toList();
        }
        for (ConsumerRecord<byte[], byte[]> record : found.records()) {
            printer.print(record);
        }
        printer.flush();
        end.forEach(consumer::seek);
    }

    private LastRecords lastBetween(Map<TopicPartition, Long> from, Map<TopicPartition, Long> end, int count)
            throws IOException {
        LastRecords found = new LastRecords(count);
        from.forEach(consumer::seek);
        while (!hasReached(end)) {
            List<ConsumerRecord<byte[], byte[]>> records = poll(end);
            BitSet matches = keys.matches(records);
            for (int i = 0; i < records.size(); i++) {
                found.add(records.get(i), matches.get(i));
            }
        }
        return found;
    }

    /** @param follow whether to wait for new records at the end */
    void read(boolean follow) throws IOException, InterruptedException {
        Map<TopicPartition, Long> end = new HashMap<>(follow ? Map.of() : offsets.end(partitions));
        while (!printer.isDone() && (follow || !hasReached(end))) {
            List<ConsumerRecord<byte[], byte[]>> records = poll(end);
            BitSet matches = keys.matches(records);
            int done = 0;
            for (; done < records.size() && !printer.isDone(); done++) {
                if (matches.get(done)) {
                    printer.print(records.get(done));
                }
            }
            printer.flush();
            if (group != null && !printer.hasWriteError()) {
                commitUpTo(records.subList(done, records.size()), end);
            }
        }
    }

    /** @param unread the records that were polled but not printed */
    private void commitUpTo(List<ConsumerRecord<byte[], byte[]>> unread, Map<TopicPartition, Long> end)
            throws IOException {
        Map<TopicPartition, Long> next = new HashMap<>();
        partitions.forEach(partition -> next.put(
                partition, Math.min(consumer.position(partition), end.getOrDefault(partition, Long.MAX_VALUE))));
        unread.forEach(record ->
                next.merge(new TopicPartition(record.topic(), record.partition()), record.offset(), Math::min));
        commit(next);
    }

    private void commit(Map<TopicPartition, Long> next) throws IOException {
        if (next.equals(lastCommitted)) {
            return;
        }
        Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
        next.forEach((partition, offset) -> positions.put(partition, new OffsetAndMetadata(offset)));
        try {
            consumer.commitSync(positions);
            lastCommitted = next;
        } catch (CommitFailedException | RebalanceInProgressException e) {
            throw new IOException(
                    "group " + group
                            + " has active members, and consume does not join the group; stop them, or use another"
                            + " group",
                    e);
        } catch (KafkaException e) {
            if (String.valueOf(e.getMessage()).contains(Errors.GROUP_ID_NOT_FOUND.message())) {
                // The client has no exception for this response.
                throw new IOException("group " + group + " is a share group; read it with --queue", e);
            }
            throw KafkaResults.toIOException(e);
        }
    }

    /** @param end exclusive end offsets; partitions without an entry have no limit */
    private List<ConsumerRecord<byte[], byte[]>> poll(Map<TopicPartition, Long> end) throws IOException {
        try {
            ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL_INTERVAL);
            List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>(polled.count());
            for (TopicPartition partition : polled.partitions()) {
                long limit = end.getOrDefault(partition, Long.MAX_VALUE);
                polled.records(partition).stream()
                        .filter(record -> record.offset() < limit)
                        .forEach(records::add);
            }
            return records;
        } catch (KafkaException e) {
            throw KafkaResults.toIOException(e);
        }
    }

    private boolean hasReached(Map<TopicPartition, Long> end) {
        return end.entrySet().stream().allMatch(each -> consumer.position(each.getKey()) >= each.getValue());
    }

    @Override
    public void close() {
        consumer.close();
    }
}
