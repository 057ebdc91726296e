package io.millrace.cli;

import io.millrace.cli.record.InputRecord;
import io.millrace.cli.record.Printable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/** Converts keys and values on a running node, with the converters of the connectors that use their topic. */
final class TopicConverters {

    /** Keeps a request below the node's size limit, unless a single record exceeds it. */
    private static final int MAX_BATCH_BYTES = 256 << 10;

    private final Rest node;
    private final boolean keys;
    private final boolean values;

    /** The choice of a schema for the {@code key} and the {@code value}; without one the node chooses a converter. */
    private final Map<String, Object> selections = new HashMap<>();
    /** Whether a record that cannot be deserialized is returned as stored. */
    private boolean isLenient;

    private boolean hasWarned;

    /** Returns converters that read only with the built-in schema registry, and leave other records as they are. */
    static TopicConverters ofRegistry(Rest node, boolean keys, boolean values) {
        TopicConverters converters = new TopicConverters(node, keys, values);
        converters.useSchema("key", 0);
        converters.useSchema("value", 0);
        converters.isLenient = true;
        return converters;
    }

    /** @param part {@code key} or {@code value} */
    void useSchema(String part, Object id) {
        selections.put(part, Map.of("schemaId", id));
    }

    private Map<String, Object> body(List<Object> records) {
        Map<String, Object> body = new HashMap<>(selections);
        body.put("records", records);
        return body;
    }

    TopicConverters(Rest node, boolean keys, boolean values) {
        this.node = node;
        this.keys = keys;
        this.values = values;
    }

    /** @return the records with the converted keys and values replaced by JSON */
    List<ConsumerRecord<byte[], byte[]>> read(List<ConsumerRecord<byte[], byte[]>> records) throws IOException {
        List<ConsumerRecord<byte[], byte[]>> read = new ArrayList<>();
        int from = 0;
        int bytes = 0;
        for (int i = 0; i < records.size(); i++) {
            ConsumerRecord<byte[], byte[]> record = records.get(i);
            int size = Math.max(0, record.serializedKeySize()) + Math.max(0, record.serializedValueSize());
            if (i > from
                    && (bytes + size > MAX_BATCH_BYTES
                            || !record.topic().equals(records.get(from).topic()))) {
                readBatch(records.subList(from, i), read);
                from = i;
                bytes = 0;
            }
            bytes += size;
        }
        readBatch(records.subList(from, records.size()), read);
        return read;
    }

    private void readBatch(List<ConsumerRecord<byte[], byte[]>> records, List<ConsumerRecord<byte[], byte[]>> read)
            throws IOException {
        String topic = records.getFirst().topic();
        List<Object> request = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            Map<String, Object> headers = new LinkedHashMap<>();
            for (Header header : record.headers()) {
                headers.put(header.key(), toBase64(header.value()));
            }
            Map<String, Object> item = new LinkedHashMap<>();
            item.put("key", keys ? toBase64(record.key()) : null);
            item.put("value", values ? toBase64(record.value()) : null);
            item.put("headers", headers);
            request.add(item);
        }
        Object response =
                node.sendJson("POST", "/console/data/topics/" + Rest.encode(topic) + "/readings", body(request));
        if (!(response instanceof Map<?, ?> fields
                && fields.get("records") instanceof List<?> found
                && found.size() == records.size())) {
            throw new IOException("the node returned no deserialized records; it may run an earlier version");
        }
        for (int i = 0; i < records.size(); i++) {
            ConsumerRecord<byte[], byte[]> record = records.get(i);
            Map<?, ?> item = (Map<?, ?>) found.get(i);
            if (item.get("problem") != null && !isLenient) {
                throw new IOException("offset " + record.offset() + " of partition " + record.partition() + ": "
                        + item.get("problem"));
            }
            if (item.get("problem") != null && !hasWarned) {
                hasWarned = true;
                System.err.println("warning: records that cannot be decoded are printed as stored: "
                        + Printable.of(item.get("problem").toString()));
            }
            read.add(new ConsumerRecord<>(
                    topic,
                    record.partition(),
                    record.offset(),
                    record.timestamp(),
                    record.timestampType(),
                    record.serializedKeySize(),
                    record.serializedValueSize(),
                    keys ? fromBase64(item.get("key")) : record.key(),
                    values ? fromBase64(item.get("value")) : record.value(),
                    record.headers(),
                    Optional.empty()));
        }
    }

    /** Converts and writes the records, up to the first one that a converter rejects. */
    void write(String topic, List<InputRecord> records, RecordWriter writer) throws IOException {
        List<Object> request = new ArrayList<>();
        for (InputRecord input : records) {
            Map<String, Object> item = new LinkedHashMap<>();
            item.put("key", keys ? json(input.key()) : null);
            item.put("value", values ? json(input.value()) : null);
            request.add(item);
        }
        Object response =
                node.sendJson("POST", "/console/data/topics/" + Rest.encode(topic) + "/writings", body(request));
        if (!(response instanceof Map<?, ?> fields
                && fields.get("records") instanceof List<?> written
                && !written.isEmpty())) {
            throw new IOException("the node returned no serialized records; it may run an earlier version");
        }
        for (int i = 0; i < written.size(); i++) {
            InputRecord input = records.get(i);
            Map<?, ?> item = (Map<?, ?>) written.get(i);
            if (item.get("problem") != null) {
                throw new IOException(input.label() + ": " + item.get("problem") + writer.writtenSuffix());
            }
            List<Header> headers = new ArrayList<>();
            if (item.get("headers") instanceof List<?> added) {
                added.forEach(header -> headers.add(new RecordHeader(
                        ((Map<?, ?>) header).get("name").toString(), fromBase64(((Map<?, ?>) header).get("value")))));
            }
            writer.write(input.withContent(
                    keys ? fromBase64(item.get("key")) : input.key(),
                    values ? fromBase64(item.get("value")) : input.value(),
                    headers));
        }
    }

    private static String json(byte[] text) {
        return text == null ? null : new String(text, StandardCharsets.UTF_8);
    }

    private static String toBase64(byte[] bytes) {
        return bytes == null ? null : Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] fromBase64(Object text) {
        return text == null ? null : Base64.getDecoder().decode(text.toString());
    }
}
