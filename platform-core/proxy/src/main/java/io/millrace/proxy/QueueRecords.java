package io.millrace.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.api.http.HttpError;
import io.millrace.api.schema.WireFormat;
import io.millrace.caller.CallerSchemas;
import io.millrace.caller.Json;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * The records of one receive, as JSON. Data that does not fit its format is in Base64, in a field that ends in
 * {@code _base64}, so that one record cannot fail the others. Not thread-safe.
 */
final class QueueRecords implements QueueReceiver.Sink {

    private static final int MAX_RESPONSE_BYTES = 16 << 20;

    final ArrayNode json = Json.MAPPER.createArrayNode();

    private final HttpQueues queues;
    private final HttpQueues.Lease lease;
    private final Format format;
    private final CallerSchemas schemas;
    private final int maxRecords;
    private long bytes;

    /** @param format that of the values; null for text */
    QueueRecords(HttpQueues queues, HttpQueues.Lease lease, Format format, CallerSchemas schemas, int maxRecords) {
        this.queues = queues;
        this.lease = lease;
        this.format = format;
        this.schemas = schemas;
        this.maxRecords = maxRecords;
    }

    /** A record that is acquired but does not fit loses an attempt. */
    @Override
    public int room() {
        return Math.clamp(Math.min(MAX_RESPONSE_BYTES, queues.freeBytes()) / lease.queue.recordBytes, 1, maxRecords);
    }

    @Override
    public boolean offer(String receipt, int partition, Record record, int deliveryCount) {
        if (json.size() >= maxRecords || bytes >= MAX_RESPONSE_BYTES) {
            return false;
        }
        ObjectNode entry = Json.object()
                .put("receipt", receipt)
                .put("topic", lease.id.topic())
                .put("partition", partition)
                .put("offset", record.offset())
                .put("timestamp", record.timestamp())
                .put("delivery_count", deliveryCount);
        ConsumerRecord<byte[], byte[]> data = new ConsumerRecord<>(
                lease.id.topic(),
                partition,
                record.offset(),
                Utils.toNullableArray(record.key()),
                Utils.toNullableArray(record.value()));
        Stream.of(record.headers()).forEach(data.headers()::add);
        put(entry, "key", data.key(), hasKeyInFormat(data) ? () -> format.read(data, true, schemas) : null);
        put(entry, "value", data.value(), format == null ? null : () -> format.read(data, false, schemas));
        ArrayNode headers = entry.putArray("headers");
        for (Header header : record.headers()) {
            put(headers.addObject().put("name", header.key()), "value", header.value(), null);
        }
        String text = entry.toString();
        if (!queues.charge(lease, text.length())) {
            return false;
        }
        bytes += text.length();
        json.addRawValue(new RawValue(text));
        return true;
    }

    /** Many topics have values with a schema and keys of plain text. */
    private boolean hasKeyInFormat(ConsumerRecord<byte[], byte[]> data) {
        boolean hasSchema = data.headers().lastHeader(WireFormat.header(true)) != null
                || (data.key() != null && WireFormat.schemaId(data.key()).isPresent());
        return format == Format.BINARY || (hasSchema && format != null && format.schemaType() != null);
    }

    /** @param decoder null for text */
    private static void put(ObjectNode object, String name, byte[] data, Supplier<JsonNode> decoder) {
        try {
            if (decoder != null || data == null) {
                object.set(name, data == null ? null : decoder.get());
            } else {
                object.put(
                        name,
                        StandardCharsets.UTF_8
                                .newDecoder()
                                .decode(ByteBuffer.wrap(data))
                                .toString());
            }
        } catch (CharacterCodingException | ProxyError | HttpError _) {
            object.put(name + "_base64", data);
        }
    }
}
