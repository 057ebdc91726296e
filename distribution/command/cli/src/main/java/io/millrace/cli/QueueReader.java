package io.millrace.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Receives records as a member of a share group. Not thread-safe. */
final class QueueReader {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    /** Without {@code --follow}, a queue that delivers nothing for this long counts as empty. */
    private static final Duration IDLE = Duration.ofSeconds(2);
    /** Likewise while the next records are in the remote store, which may be slow. */
    private static final Duration REMOTE_IDLE = Duration.ofSeconds(15);

    private static final int MAX_POLL_RECORDS = 500;

    /** Processes and acknowledges the records of each poll. */
    interface Handler {

        void handle(ShareConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records)
                throws IOException, InterruptedException;

        boolean isDone();
    }

    private final Map<String, Object> settings;
    private final List<String> topics;
    private final String group;
    private final Handler handler;

    QueueReader(Map<String, Object> settings, List<String> topics, String group, Handler handler) {
        this.settings = settings;
        this.topics = topics;
        this.group = group;
        this.handler = handler;
    }

    /** @param singly whether to acquire only one record at a time */
    void read(boolean singly, boolean follow) throws IOException, InterruptedException {
        Map<String, Object> member = new HashMap<>(settings);
        member.put("group.id", group);
        member.put("share.acknowledgement.mode", "explicit");
        // A record that is fetched but not printed loses one of its delivery attempts.
        member.put("share.acquire.mode", "record_limit");
        member.put("max.poll.records", singly ? 1 : MAX_POLL_RECORDS);
        try (Admin admin = Admin.create(settings);
                KafkaShareConsumer<byte[], byte[]> consumer =
                        new KafkaShareConsumer<>(member, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            if (!follow) {
                requireTopics(admin);
            }
            consumer.subscribe(topics);
            boolean started = false;
            boolean received = false;
            long idleSince = System.nanoTime();
            while (!handler.isDone()
                    && (follow || !isDrained(admin, Duration.ofNanos(System.nanoTime() - idleSince)))) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL_INTERVAL);
                handler.handle(consumer, records);
                received |= !records.isEmpty();
                if (!started || !records.isEmpty()) {
                    idleSince = System.nanoTime();
                }
                started = started || received || hasFetched(consumer);
            }
            if (!received) {
                System.err.println("no records for share group " + group
                        + "; a new group starts at the end unless its share.auto.offset.reset is earliest");
            }
        } catch (KafkaException e) {
            throw KafkaResults.toIOException(e);
        }
    }

    private boolean isDrained(Admin admin, Duration idle) throws InterruptedException {
        if (idle.compareTo(IDLE) < 0) {
            return false;
        }
        if (!hasRemoteBacklog(admin)) {
            return true;
        }
        if (idle.compareTo(REMOTE_IDLE) < 0) {
            return false;
        }
        System.err.println("warning: share group " + group + " has unfinished records in the remote store; they are"
                + " locked or delayed, or the store is unavailable: see 'millrace status'");
        return true;
    }

    private boolean hasRemoteBacklog(Admin admin) throws InterruptedException {
        try {
            Map<TopicPartition, Long> starts = new HashMap<>();
            Map<TopicPartition, OffsetSpec> local = new HashMap<>();
            admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                    .partitionsToOffsetInfo(group)
                    .get()
                    .forEach((partition, info) -> {
                        if (info != null && topics.contains(partition.topic())) {
                            starts.put(partition, info.startOffset());
                            local.put(partition, OffsetSpec.earliestLocal());
                        }
                    });
            return admin.listOffsets(local).all().get().entrySet().stream()
                    .anyMatch(found ->
                            starts.get(found.getKey()) < found.getValue().offset());
        } catch (ExecutionException _) {
            // A member need not have the permission to describe its group.
            return false;
        }
    }

    private void requireTopics(Admin admin) throws IOException, InterruptedException {
        try {
            Set<String> existing = admin.listTopics().names().get();
            for (String topic : topics) {
                if (!existing.contains(topic)) {
                    throw KafkaResults.notFound("topic", topic, existing);
                }
            }
        } catch (ExecutionException e) {
            throw KafkaResults.toIOException(
                    e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause()));
        }
    }

    /** The consumer has no other way to tell that it has joined and got partitions. */
    private static boolean hasFetched(KafkaShareConsumer<?, ?> consumer) {
        return consumer.metrics().values().stream()
                .anyMatch(metric ->
                        metric.metricName().name().equals("fetch-total") && (Double) metric.metricValue() > 0);
    }

    /** Accepts each record once it is printed. */
    record Printing(RecordPrinter printer) implements Handler {

        @Override
        public void handle(ShareConsumer<byte[], byte[]> consumer, ConsumerRecords<byte[], byte[]> records)
                throws IOException {
            for (ConsumerRecord<byte[], byte[]> record : records) {
                printer.print(record);
            }
            printer.flush();
            records.forEach(record -> consumer.acknowledge(
                    record, printer.hasWriteError() ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT));
            consumer.commitSync()
                    .forEach((partition, failure) ->
                            failure.ifPresent(e -> System.err.println("warning: printed records of "
                                    + partition.topicPartition() + " may be delivered again: " + e.getMessage())));
        }

        @Override
        public boolean isDone() {
            return printer.isDone();
        }
    }
}
