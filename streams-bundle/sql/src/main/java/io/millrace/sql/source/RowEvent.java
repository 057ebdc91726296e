package io.millrace.sql.source;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.database.event.ColumnHeader;
import io.millrace.database.event.Unavailable;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.format.SchemaGuard;
import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlState;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * The change event that has a row's present values.
 *
 * @param firstNeeded the offset of the oldest record that one of its values comes from
 * @param original the offset at which the connector wrote it
 * @param key null if the record has none
 * @param types the header {@link ColumnHeader#TYPES}; empty if there is none
 * @param values likewise {@link ColumnHeader#VALUES}
 */
public record RowEvent(long firstNeeded, long original, Bytes key, String json, String types, String values) {

    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build());
    private static final String AFTER = "after";

    static RowEvent of(Record record) {
        return new RowEvent(
                record.offset(),
                SchemaGuard.originalOffset(record),
                record.hasKey() ? new Bytes(RecordField.bytes(record.key())) : null,
                Utils.utf8(record.value()),
                header(record, ColumnHeader.TYPES),
                header(record, ColumnHeader.VALUES));
    }

    private static String header(Record record, String name) {
        for (Header header : record.headers()) {
            if (header.key().equals(name)) {
                return Utils.utf8(header.value());
            }
        }
        return "";
    }

    byte[] encode() {
        return RowCodec.encode(new Object[] {firstNeeded, original, key, json, types, values});
    }

    static RowEvent decode(byte[] encoded) {
        Object[] parts = RowCodec.decode(encoded);
        return new RowEvent(
                (Long) parts[0], (Long) parts[1], (Bytes) parts[2], (String) parts[3], (String) parts[4], (String)
                        parts[5]);
    }

    /** Whether it may lack a large value that its update has not changed. */
    boolean isPartial() {
        boolean hasPlaceholder = json.contains(Unavailable.DEFAULT)
                || json.contains(Unavailable.DEFAULT_BASE64)
                || values.contains(Unavailable.DEFAULT);
        // The connector's snapshots omit nothing.
        return hasPlaceholder
                && !(original == firstNeeded && tree().path("op").asText().equals("r"));
    }

    /** Takes the unchanged values from the row's previous event. */
    RowEvent filledFrom(RowEvent previous, SchemaGuard guard) {
        ObjectNode event = tree();
        ObjectNode row = event.withObjectProperty(AFTER);
        JsonNode earlier = previous.tree().get(AFTER);
        Map<String, String> exact = new TreeMap<>(ColumnHeader.parse(values));
        Map<String, String> earlierExact = ColumnHeader.parse(previous.values);
        for (String field : row.propertyStream().map(Map.Entry::getKey).toList()) {
            if (Set.of(Unavailable.DEFAULT, Unavailable.DEFAULT_BASE64)
                    .contains(exact.getOrDefault(field, row.get(field).asText()))) {
                guard.names(field).stream().filter(earlier::has).findFirst().ifPresent(name -> {
                    row.set(field, earlier.get(name));
                    exact.compute(field, (_, _) -> earlierExact.get(name));
                });
            }
        }
        ColumnHeader header = new ColumnHeader();
        exact.forEach(header::add);
        return new RowEvent(previous.firstNeeded, original, key, event.toString(), types, header.toString());
    }

    /** Returns a snapshot event of the row, which changes nothing for a reader that has it. */
    public ProducerRecord<byte[], byte[]> repeated(String topic) {
        return record(topic, tree().put("op", "r").putNull("before"));
    }

    public ProducerRecord<byte[], byte[]> deleted(String topic) {
        ObjectNode event = tree().put("op", "d");
        event.set("before", event.get(AFTER));
        return record(topic, event.putNull(AFTER));
    }

    private ProducerRecord<byte[], byte[]> record(String topic, ObjectNode event) {
        ProducerRecord<byte[], byte[]> record =
                new ProducerRecord<>(topic, 0, key == null ? null : key.value(), Utils.utf8(event.toString()));
        new TreeMap<>(Map.of(
                        ColumnHeader.TYPES,
                        types,
                        ColumnHeader.VALUES,
                        values,
                        SchemaGuard.ORIGINAL_OFFSET,
                        Long.toString(original)))
                .forEach((name, text) -> {
                    if (!text.isEmpty()) {
                        record.headers().add(name, Utils.utf8(text));
                    }
                });
        return record;
    }

    private ObjectNode tree() {
        try {
            if (MAPPER.readTree(json) instanceof ObjectNode event
                    && event.path(AFTER).isObject()) {
                return event;
            }
        } catch (JsonProcessingException _) {
            // Its message would quote the row.
        }
        throw SqlState.DATA_EXCEPTION.error(
                "the record at offset " + original + " is not a change event in plain JSON");
    }
}
