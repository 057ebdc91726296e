package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpCall;
import io.millrace.api.record.RecordConverters.Part;
import io.millrace.api.record.RecordConverters.Reading;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/**
 * Reads a page of a topic's committed records, from the end or from a position, optionally filtered by key or text.
 *
 * <p>Parameters: {@code from=newest|oldest|offset|time} with {@code value}; {@code before} and {@code after} continue
 * from the {@code older} and {@code newer} cursors of an earlier response; {@code partition}, {@code key},
 * {@code text} and {@code limit}; {@code wait} is the time in milliseconds to wait for a first record.
 */
final class Records {

    private static final int MAX_RECORDS = 500;
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_RESPONSE_BYTES = 8 << 20;
    private static final int MAX_FIELD_BYTES = 256 << 10;
    private static final int MIN_FIELD_BYTES = 4 << 10;

    /** The number of recent records that are searched for a schema. */
    private static final int SCHEMA_SAMPLE_SIZE = 20;

    private final KafkaClients clients;
    private final Converters converters;

    Records(KafkaClients clients, Converters converters) {
        this.clients = clients;
        this.converters = converters;
    }

    ObjectNode read(String topic, HttpCall call) throws Exception {
        RecordQuery query = new RecordQuery(topic, call);
        int limit = Math.clamp(query.number("limit", 50), 1, MAX_RECORDS);
        ObjectNode selections = Json.body(call);
        RecordSearch search = new RecordSearch(converters, topic, call, selections);
        List<TopicPartition> partitions = query.partitions(clients);
        return clients.read(consumer -> {
            consumer.assign(partitions);
            Map<TopicPartition, Long> startOffsets = consumer.beginningOffsets(partitions);
            Map<TopicPartition, Long> endOffsets = consumer.endOffsets(partitions);
            Scan scan = new Scan(
                    consumer, search, limit, startOffsets, endOffsets, System.nanoTime() + SCAN_TIMEOUT.toNanos());
            String from = call.parameter("from").orElse("newest");
            if (query.has("after")) {
                // A partition that is missing from the cursor was added later, so all its records are newer.
                scan.forwards(
                        query.cursor("after", startOffsets, startOffsets, endOffsets),
                        Duration.ofMillis(Math.clamp(query.number("wait", 0), 0, SCAN_TIMEOUT.toMillis())));
            } else if (query.has("before")) {
                scan.backwards(query.cursor("before", startOffsets, startOffsets, endOffsets));
            } else if (from.equals("newest")) {
                scan.backwards(endOffsets);
            } else {
                scan.forwards(query.starts(consumer, from, startOffsets, endOffsets), Duration.ZERO);
            }
            return toResponse(topic, selections, scan, limit);
        });
    }

    /** Serializes a key or value with the topic's converter and the schema of the newest record. */
    ObjectNode serializeOne(String topic, HttpCall call) throws Exception {
        ObjectNode request = Json.body(call);
        Part part = "key".equals(request.path("part").asText()) ? Part.KEY : Part.VALUE;
        return converters.write(topic, part, request, Json.text(request, "json"), newest(topic, call));
    }

    /** Serializes several records for a client. The topic need not exist yet. */
    ObjectNode serializeAll(String topic, HttpCall call) throws Exception {
        boolean exists = clients.read(consumer -> consumer.partitionsFor(topic) != null
                && !consumer.partitionsFor(topic).isEmpty());
        return converters.write(topic, Json.body(call), exists ? newest(topic, call) : List.of());
    }

    private List<ConsumerRecord<byte[], byte[]>> newest(String topic, HttpCall call) throws Exception {
        List<TopicPartition> partitions = new RecordQuery(topic, call).partitions(clients);
        return clients.read(consumer -> {
            Map<TopicPartition, Long> endOffsets = consumer.endOffsets(partitions);
            Scan scan = new Scan(
                    consumer,
                    Scan.Selection.ALL,
                    SCHEMA_SAMPLE_SIZE,
                    consumer.beginningOffsets(partitions),
                    endOffsets,
                    System.nanoTime() + SCAN_TIMEOUT.toNanos());
            scan.backwards(endOffsets);
            return scan.found();
        });
    }

    private ObjectNode toResponse(String topic, ObjectNode selections, Scan scan, int limit)
            throws InterruptedException {
        // A record's detail page shows it untruncated.
        int maxBytes = limit == 1
                ? MAX_RESPONSE_BYTES
                : Math.clamp(MAX_RESPONSE_BYTES / limit, MIN_FIELD_BYTES, MAX_FIELD_BYTES);
        ObjectNode response = Json.object()
                .put("searched", scan.searched())
                .put("older", RecordQuery.cursor(scan.older()))
                .put("newer", RecordQuery.cursor(scan.newer()))
                .put("more_older", scan.hasOlder())
                .put("more_newer", scan.hasNewer());
        List<ConsumerRecord<byte[], byte[]>> found = scan.found();
        Converters.Column keys = converters.read(topic, Part.KEY, selections, found);
        Converters.Column values = converters.read(topic, Part.VALUE, selections, found);
        response.putObject("converters")
                .<ObjectNode>set("key", keys.converterInfo())
                .set("value", values.converterInfo());
        ArrayNode records = response.putArray("records");
        for (int i = 0; i < found.size(); i++) {
            ConsumerRecord<byte[], byte[]> record = found.get(i);
            ObjectNode json = records.addObject()
                    .put("partition", record.partition())
                    .put("offset", record.offset())
                    .put("time", record.timestamp());
            put(json, "key", record.key(), keys.of(i), maxBytes);
            put(json, "value", record.value(), values.of(i), maxBytes);
            ArrayNode headers = json.putArray("headers");
            for (Header header : record.headers()) {
                headers.addObject()
                        .put("name", header.key())
                        .put("value", truncate(header.value(), maxBytes))
                        .put("size", header.value() == null ? -1 : header.value().length);
            }
        }
        return response;
    }

    /** @param reading null if the bytes were not converted */
    private static void put(ObjectNode record, String name, byte[] bytes, Reading reading, int maxBytes) {
        byte[] shown = reading == null || reading.json() == null ? bytes : reading.json();
        record.put(name, truncate(shown, maxBytes)).put(name + "_size", shown == null ? -1 : shown.length);
        if (reading != null) {
            record.put(name + "_bytes", bytes.length).put(name + "_problem", reading.problem());
        }
    }

    private static byte[] truncate(byte[] bytes, int maxBytes) {
        return bytes == null || bytes.length <= maxBytes ? bytes : Arrays.copyOf(bytes, maxBytes);
    }
}
