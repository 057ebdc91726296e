package io.millrace.cli;

import io.millrace.cli.record.Draft;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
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
    private static final int MOST_BYTES = 256 << 10;

    private final Rest node;
    private final boolean keys;
    private final boolean values;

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
            if (i > from && (bytes + size > MOST_BYTES || !record.topic().equals(records.get(from).topic()))) {
                ask(records.subList(from, i), read);
                from = i;
                bytes = 0;
            }
            bytes += size;
        }
        ask(records.subList(from, records.size()), read);
        return read;
    }

    private void ask(List<ConsumerRecord<byte[], byte[]>> records, List<ConsumerRecord<byte[], byte[]>> read) throws IOException {
        String topic = records.getFirst().topic();
        List<Object> sent = new ArrayList<>();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            Map<String, Object> headers = new LinkedHashMap<>();
            for (Header header : record.headers()) {
                headers.put(header.key(), text(header.value()));
            }
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("key", keys ? text(record.key()) : null);
            one.put("value", values ? text(record.value()) : null);
            one.put("headers", headers);
            sent.add(one);
        }
        Object answer = node.sendJson("POST", "/console/data/topics/" + Rest.encode(topic) + "/readings", Map.of("records", sent));
        if (!(answer instanceof Map<?, ?> fields && fields.get("records") instanceof List<?> found && found.size() == records.size())) {
            throw new IOException("the node returned no deserialized records; it may run an earlier version");
        }
        for (int i = 0; i < records.size(); i++) {
            ConsumerRecord<byte[], byte[]> record = records.get(i);
            Map<?, ?> one = (Map<?, ?>) found.get(i);
            if (one.get("problem") != null) {
                throw new IOException("offset " + record.offset() + " of partition " + record.partition() + ": " + one.get("problem"));
            }
            read.add(new ConsumerRecord<>(topic, record.partition(), record.offset(), record.timestamp(), record.timestampType(), record.serializedKeySize(),
                    record.serializedValueSize(), keys ? bytes(one.get("key")) : record.key(), values ? bytes(one.get("value")) : record.value(), record.headers(),
                    Optional.empty()));
        }
    }

    /** Converts and writes the records, up to the first one that a converter rejects. */
    void write(String topic, List<Draft> drafts, Writer writer) throws IOException {
        List<Object> sent = new ArrayList<>();
        for (Draft draft : drafts) {
            Map<String, Object> one = new LinkedHashMap<>();
            one.put("key", keys ? json(draft.key()) : null);
            one.put("value", values ? json(draft.value()) : null);
            sent.add(one);
        }
        Object answer = node.sendJson("POST", "/console/data/topics/" + Rest.encode(topic) + "/writings", Map.of("records", sent));
        if (!(answer instanceof Map<?, ?> fields && fields.get("records") instanceof List<?> written && !written.isEmpty())) {
            throw new IOException("the node returned no serialized records; it may run an earlier version");
        }
        for (int i = 0; i < written.size(); i++) {
            Draft draft = drafts.get(i);
            Map<?, ?> one = (Map<?, ?>) written.get(i);
            if (one.get("problem") != null) {
                throw new IOException(draft.what() + ": " + one.get("problem") + writer.before());
            }
            List<Header> headers = new ArrayList<>();
            if (one.get("headers") instanceof List<?> added) {
                added.forEach(header -> headers.add(new RecordHeader(((Map<?, ?>) header).get("name").toString(), bytes(((Map<?, ?>) header).get("value")))));
            }
            writer.write(draft.converted(keys ? bytes(one.get("key")) : draft.key(), values ? bytes(one.get("value")) : draft.value(), headers));
        }
    }

    private static String json(byte[] text) {
        return text == null ? null : new String(text, StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return bytes == null ? null : Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] bytes(Object text) {
        return text == null ? null : Base64.getDecoder().decode(text.toString());
    }
}
