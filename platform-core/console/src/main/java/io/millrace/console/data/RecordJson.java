package io.millrace.console.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.caller.Json;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/**
 * A record as lossless JSON, in the format of {@code millrace consume --json}. Bytes that are not valid UTF-8 go as
 * Base64 into a field that ends in {@code _base64}.
 */
final class RecordJson {

    private RecordJson() {}

    static ObjectNode of(ConsumerRecord<byte[], byte[]> record) {
        ObjectNode json = Json.object()
                .put("topic", record.topic())
                .put("partition", record.partition())
                .put("offset", record.offset())
                .put("timestamp", record.timestamp());
        put(json, "key", record.key());
        put(json, "value", record.value());
        ArrayNode headers = json.putArray("headers");
        for (Header header : record.headers()) {
            put(headers.addObject().put("name", header.key()), "value", header.value());
        }
        return json;
    }

    private static void put(ObjectNode json, String name, byte[] bytes) {
        try {
            json.put(
                    name,
                    bytes == null
                            ? null
                            : StandardCharsets.UTF_8
                                    .newDecoder()
                                    .decode(ByteBuffer.wrap(bytes))
                                    .toString());
        } catch (CharacterCodingException _) {
            json.put(name + "_base64", bytes);
        }
    }
}
