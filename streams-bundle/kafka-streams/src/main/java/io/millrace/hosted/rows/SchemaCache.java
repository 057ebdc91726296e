package io.millrace.hosted.rows;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Splits a message of Connect's {@code JsonConverter} into schema and payload. The schema is most of a message and
 * rarely changes, so it is recognized by comparing bytes and parsed only once. Thread-safe.
 *
 * @param <B> what the caller derives from a schema
 */
final class SchemaCache<B> {

    /** Partitions pass a schema change at different times, so several schemas can alternate. */
    private static final int CAPACITY = 8;

    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** A schema's binding, and the bytes that precede the payload in a message with that schema. */
    static final class Entry<B> {
        private final byte[] prefix;
        private final B binding;

        private Entry(byte[] prefix, B binding) {
            this.prefix = prefix;
            this.binding = binding;
        }

        int payloadOffset() {
            return prefix.length;
        }

        B binding() {
            return binding;
        }
    }

    private final Function<JsonNode, B> binder;
    /** Immutable, newest first. If two threads replace it at once, one schema is merely parsed again. */
    private volatile List<Entry<B>> entries = List.of();

    SchemaCache(Function<JsonNode, B> binder) {
        this.binder = binder;
    }

    Entry<B> lookUp(String topic, byte[] message) {
        List<Entry<B>> known = entries;
        for (Entry<B> entry : known) {
            int length = entry.prefix.length;
            if (message.length > length && Arrays.equals(entry.prefix, 0, length, message, 0, length)) {
                return entry;
            }
        }
        Entry<B> entry = JsonBytes.read(topic, message, 0, in -> parse(in, message));
        entries =
                Stream.concat(Stream.of(entry), known.stream()).limit(CAPACITY).toList();
        return entry;
    }

    private Entry<B> parse(JsonParser in, byte[] message) throws IOException {
        if (in.hasToken(JsonToken.START_OBJECT)
                && "schema".equals(in.nextFieldName())
                && in.nextToken() == JsonToken.START_OBJECT) {
            JsonNode schema = MAPPER.readTree(in);
            if ("payload".equals(in.nextFieldName())) {
                in.nextToken();
                int offset = (int) in.currentTokenLocation().getByteOffset();
                return new Entry<>(Arrays.copyOf(message, offset), binder.apply(schema));
            }
        }
        throw new RowException("expected JSON of the form {\"schema\": {..}, \"payload\": ..}; the connector must use"
                + " its default converter, JsonConverter with schemas.enable=true, for keys and values");
    }
}
