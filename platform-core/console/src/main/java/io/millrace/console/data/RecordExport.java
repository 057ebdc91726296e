package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpCall;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;

/**
 * Exports the results of a search as JSON lines, untruncated and in offset order per partition. A request returns one
 * chunk, so the node's memory use does not depend on the size of the topic.
 *
 * <p>Takes the parameters of {@link Records}, where {@code from} defaults to {@code oldest}, and the cursors
 * {@code after} and {@code until}. The response has both cursors for the next request, and {@code more} if one is
 * needed.
 */
final class RecordExport {

    private static final int CHUNK_CHARS = 2 << 20;
    private static final Duration CHUNK_TIME = Duration.ofSeconds(3);
    private static final Duration POLL = Duration.ofMillis(200);

    private final KafkaClients clients;
    private final Converters converters;

    RecordExport(KafkaClients clients, Converters converters) {
        this.clients = clients;
        this.converters = converters;
    }

    ObjectNode next(String topic, HttpCall call) throws Exception {
        RecordQuery query = new RecordQuery(topic, call);
        RecordSearch search = new RecordSearch(converters, topic, call, Json.body(call));
        List<TopicPartition> partitions = query.partitions(clients);
        return clients.read(consumer -> {
            consumer.assign(partitions);
            Map<TopicPartition, Long> startOffsets = consumer.beginningOffsets(partitions);
            Map<TopicPartition, Long> endOffsets = consumer.endOffsets(partitions);
            Map<TopicPartition, Long> from = query.has("after")
                    ? query.cursor("after", startOffsets, startOffsets, endOffsets)
                    : query.starts(consumer, call.parameter("from").orElse("oldest"), startOffsets, endOffsets);
            // A partition that is missing from the cursor is not read.
            Map<TopicPartition, Long> until =
                    query.has("until") ? query.cursor("until", startOffsets, startOffsets, endOffsets) : endOffsets;
            return chunk(consumer, search, from, until, CHUNK_CHARS, System.nanoTime() + CHUNK_TIME.toNanos());
        });
    }

    /**
     * @param maxChars the chunk ends with the line that reaches this length
     * @param deadline a {@link System#nanoTime} value
     */
    static ObjectNode chunk(
            Consumer<byte[], byte[]> consumer,
            Scan.Selection selection,
            Map<TopicPartition, Long> from,
            Map<TopicPartition, Long> until,
            int maxChars,
            long deadline)
            throws InterruptedException {
        Map<TopicPartition, Long> next = new HashMap<>(from);
        List<TopicPartition> unread = unread(next, until);
        consumer.assign(unread);
        unread.forEach(partition -> consumer.seek(partition, from.get(partition)));
        StringBuilder lines = new StringBuilder();
        int count = 0;
        while (!unread.isEmpty() && lines.length() < maxChars && System.nanoTime() < deadline) {
            ConsumerRecords<byte[], byte[]> polled = consumer.poll(POLL);
            for (TopicPartition partition : unread) {
                long end = until.get(partition);
                next.put(partition, Math.min(consumer.position(partition), end));
                for (ConsumerRecord<byte[], byte[]> record : selection.filter(polled.records(partition).stream()
                        .filter(candidate -> candidate.offset() < end)
                        .toList())) {
                    if (lines.length() >= maxChars) {
                        next.put(partition, record.offset());
                        break;
                    }
                    lines.append(RecordJson.of(record)).append('\n');
                    count++;
                }
                if (next.get(partition) >= end) {
                    consumer.pause(List.of(partition));
                }
            }
            unread = unread(next, until);
        }
        return Json.object()
                .put("lines", lines.toString())
                .put("count", count)
                .put("more", !unread.isEmpty())
                .put("after", RecordQuery.cursor(next))
                .put("until", RecordQuery.cursor(until));
    }

    private static List<TopicPartition> unread(Map<TopicPartition, Long> next, Map<TopicPartition, Long> until) {
        return next.keySet().stream()
                .filter(partition -> next.get(partition) < until.get(partition))
                .toList();
    }
}
