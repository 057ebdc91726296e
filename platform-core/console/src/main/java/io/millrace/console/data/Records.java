package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpCall;
import io.millrace.api.record.RecordConverters.Part;
import io.millrace.api.record.RecordConverters.Reading;
import io.millrace.console.client.KafkaClients;
import io.millrace.console.route.Json;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;

/**
 * Committed records of a topic, the newest or from a place on, all or those with a key or a text.
 *
 * <p>{@code from=newest|oldest|offset|time} with {@code value=}; {@code before=} and {@code after=} go on where another answer ended ({@code older},
 * {@code newer}); {@code partition=}, {@code key=}, {@code text=}, {@code limit=}; {@code wait=} milliseconds for a first one.
 */
final class Records {

    private static final int MOST = 500;
    private static final Duration LONGEST = Duration.ofSeconds(5);
    private static final int BYTES_OF_ANSWER = 8 << 20;
    private static final int MOST_BYTES = 256 << 10;
    private static final int LEAST_BYTES = 4 << 10;

    /** Among so many of the newest records one is sought that has a schema. */
    private static final int MOST_EXAMPLES = 20;

    private final KafkaClients clients;
    private final Converters converters;

    Records(KafkaClients clients, Converters converters) {
        this.clients = clients;
        this.converters = converters;
    }

    ObjectNode read(String topic, HttpCall call) throws Exception {
        RecordQuery query = new RecordQuery(topic, call);
        int limit = Math.clamp(query.number("limit", 50), 1, MOST);
        ObjectNode wishes = Json.body(call);
        RecordSearch search = new RecordSearch(converters, topic, call, wishes);
        List<TopicPartition> partitions = query.partitions(clients);
        return clients.read(reader -> {
            reader.assign(partitions);
            Map<TopicPartition, Long> begins = reader.beginningOffsets(partitions);
            Map<TopicPartition, Long> ends = reader.endOffsets(partitions);
            Scan scan = new Scan(reader, search, limit, begins, ends, System.nanoTime() + LONGEST.toNanos());
            String from = call.parameter("from").orElse("newest");
            if (query.has("after")) {
                // A partition that the cursor does not know was added since, so all its records are newer.
                scan.forwards(query.cursor("after", begins, begins, ends), Duration.ofMillis(Math.clamp(query.number("wait", 0), 0, LONGEST.toMillis())));
            } else if (query.has("before")) {
                scan.backwards(query.cursor("before", begins, begins, ends));
            } else if (from.equals("newest")) {
                scan.backwards(ends);
            } else {
                scan.forwards(query.starts(reader, from, begins, ends), Duration.ZERO);
            }
            return answer(topic, wishes, scan, limit);
        });
    }

    /** What a record's {@code part} is as bytes if the topic's converter writes it with the schema that the newest record has. */
    ObjectNode written(String topic, HttpCall call) throws Exception {
        ObjectNode asked = Json.body(call);
        Part part = "key".equals(asked.path("part").asText()) ? Part.KEY : Part.VALUE;
        return converters.write(topic, part, asked, Json.text(asked, "json"), newest(topic, call));
    }

    /** The same for the records of a client, whose topic may not be there yet. */
    ObjectNode writings(String topic, HttpCall call) throws Exception {
        boolean isThere = clients.read(reader -> reader.partitionsFor(topic) != null && !reader.partitionsFor(topic).isEmpty());
        return converters.write(topic, Json.body(call), isThere ? newest(topic, call) : List.of());
    }

    private List<ConsumerRecord<byte[], byte[]>> newest(String topic, HttpCall call) throws Exception {
        List<TopicPartition> partitions = new RecordQuery(topic, call).partitions(clients);
        return clients.read(reader -> {
            Map<TopicPartition, Long> ends = reader.endOffsets(partitions);
            Scan scan = new Scan(reader, Scan.Selection.ALL, MOST_EXAMPLES, reader.beginningOffsets(partitions), ends, System.nanoTime() + LONGEST.toNanos());
            scan.backwards(ends);
            return scan.found();
        });
    }

    private ObjectNode answer(String topic, ObjectNode wishes, Scan scan, int limit) throws InterruptedException {
        // A record's own page shows it whole.
        int most = limit == 1 ? BYTES_OF_ANSWER : Math.clamp(BYTES_OF_ANSWER / limit, LEAST_BYTES, MOST_BYTES);
        ObjectNode answer = Json.object().put("searched", scan.searched()).put("older", RecordQuery.cursor(scan.older()))
                .put("newer", RecordQuery.cursor(scan.newer())).put("more_older", scan.hasOlder()).put("more_newer", scan.hasNewer());
        List<ConsumerRecord<byte[], byte[]>> found = scan.found();
        Converters.Column keys = converters.read(topic, Part.KEY, wishes, found);
        Converters.Column values = converters.read(topic, Part.VALUE, wishes, found);
        answer.putObject("converters").<ObjectNode>set("key", keys.about()).set("value", values.about());
        ArrayNode records = answer.putArray("records");
        for (int i = 0; i < found.size(); i++) {
            ConsumerRecord<byte[], byte[]> record = found.get(i);
            ObjectNode one = records.addObject().put("partition", record.partition()).put("offset", record.offset()).put("time", record.timestamp());
            put(one, "key", record.key(), keys.of(i), most);
            put(one, "value", record.value(), values.of(i), most);
            ArrayNode headers = one.putArray("headers");
            for (Header header : record.headers()) {
                headers.addObject().put("name", header.key()).put("value", cut(header.value(), most)).put("size", header.value() == null ? -1 : header.value().length);
            }
        }
        return answer;
    }

    /** @param reading null if it stays as it is */
    private static void put(ObjectNode record, String name, byte[] bytes, Reading reading, int most) {
        byte[] shown = reading == null || reading.json() == null ? bytes : reading.json();
        record.put(name, cut(shown, most)).put(name + "_size", shown == null ? -1 : shown.length);
        if (reading != null) {
            record.put(name + "_bytes", bytes.length).put(name + "_problem", reading.problem());
        }
    }

    private static byte[] cut(byte[] bytes, int most) {
        return bytes == null || bytes.length <= most ? bytes : Arrays.copyOf(bytes, most);
    }
}
