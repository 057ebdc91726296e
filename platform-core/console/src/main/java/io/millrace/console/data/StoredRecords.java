package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpError;
import io.millrace.api.record.RecordConverters.Part;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;

/** Downloads or resends single records exactly as they are stored. Thread-safe. */
final class StoredRecords {

    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(200);

    private final KafkaClients clients;
    private final Topics topics;

    StoredRecords(KafkaClients clients, Topics topics) {
        this.clients = clients;
        this.topics = topics;
    }

    /**
     * @param path topic, partition and offset
     * @throws HttpError if no committed record has that offset
     */
    ConsumerRecord<byte[], byte[]> get(List<String> path) throws Exception {
        long offset = number("offset", path.get(2));
        TopicPartition partition = RecordQuery.partitions(clients, path.getFirst(), number("partition", path.get(1)))
                .getFirst();
        return clients.read(consumer -> fetch(consumer, partition, offset));
    }

    private static long number(String name, String text) {
        if (!text.matches("\\d{1,18}")) {
            throw new HttpError(422, name + " must be a non-negative integer, not " + text);
        }
        return Long.parseLong(text);
    }

    private static ConsumerRecord<byte[], byte[]> fetch(
            Consumer<byte[], byte[]> consumer, TopicPartition partition, long offset) {
        List<TopicPartition> partitions = List.of(partition);
        consumer.assign(partitions);
        String missing = "there is no record at offset " + offset + " of partition " + partition.partition() + " of "
                + partition.topic();
        long begin = consumer.beginningOffsets(partitions).get(partition);
        long end = consumer.endOffsets(partitions).get(partition);
        if (offset < begin || offset >= end) {
            throw new HttpError(
                    404,
                    missing
                            + (offset < begin
                                    ? ": it was deleted, and the partition begins at " + begin
                                    : ": the partition ends before " + end));
        }
        consumer.seek(partition, offset);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (consumer.position(partition) <= offset) {
            if (System.nanoTime() > deadline) {
                throw new HttpError(
                        503,
                        "the leader of " + partition + " did not return the record within " + TIMEOUT.toSeconds()
                                + " s; try again");
            }
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                if (record.offset() == offset) {
                    return record;
                }
            }
        }
        throw new HttpError(
                404,
                missing + ": it was compacted away, belongs to an aborted transaction, or is a transaction marker");
    }

    /** The bytes are untrusted, so the headers stop a browser from rendering them as a page of this origin. */
    static HttpAnswer download(ConsumerRecord<byte[], byte[]> record, Part part) {
        String name = part.name().toLowerCase(Locale.ROOT);
        byte[] bytes = part == Part.KEY ? record.key() : record.value();
        if (bytes == null) {
            throw new HttpError(404, "the " + name + " of the record at offset " + record.offset() + " is null");
        }
        String file = record.topic() + "-" + record.partition() + "-" + record.offset() + "." + name;
        return new HttpAnswer(
                200,
                Map.of(
                        "Content-Type",
                        "application/octet-stream",
                        "Content-Disposition",
                        "attachment; filename=\"" + file + "\"",
                        "X-Content-Type-Options",
                        "nosniff",
                        "Content-Security-Policy",
                        "sandbox",
                        "Cache-Control",
                        "no-store"),
                bytes);
    }

    /**
     * Produces the same key, value and headers with a new timestamp: with the old one, retention could delete the copy
     * at once.
     *
     * @param request {@code topic}, which must exist, and optionally {@code partition}; by default the key selects it
     */
    ObjectNode resend(ConsumerRecord<byte[], byte[]> record, ObjectNode request) throws InterruptedException {
        Fields.rejectUnknown(request, "topic", "partition");
        String topic = Json.text(request, "topic");
        Integer partition =
                Fields.number(request, "partition", Integer.MAX_VALUE).orElse(null);
        // The producer would create a misspelled topic, and wait for a partition that does not exist.
        topics.requireUserTopic(topic, "be written to");
        if (partition != null) {
            RecordQuery.partitions(clients, topic, partition);
        }
        try {
            RecordMetadata sent = clients.sendUnbatched(
                    new ProducerRecord<>(topic, partition, record.key(), record.value(), record.headers()));
            return Json.object()
                    .put("topic", topic)
                    .put("partition", sent.partition())
                    .put("offset", sent.offset());
        } catch (KafkaException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof ApiException apiException) {
                    throw apiException;
                }
            }
            throw new HttpError(500, "the record was not sent: " + e.getMessage());
        }
    }
}
