package io.millrace.hosted.task;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.LRUMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.AggregationWithHeaders;
import org.apache.kafka.streams.state.ValueAndTimestamp;
import org.apache.kafka.streams.state.ValueTimestampHeaders;

/** Converts the keys and values of one store to JSON. Not thread-safe, because the store's serdes need not be. */
public final class StoreJson {

    private static final int REPLACEMENT_CHARACTER = 0xFFFD;

    /** Uses its own type cache, because the shared one would keep the plugin's classes from being unloaded. */
    private final ObjectMapper mapper =
            new ObjectMapper().setTypeFactory(TypeFactory.defaultInstance().withCache(new LRUMap<>(16, 64)));

    private final StoreSerializers serializers;

    public StoreJson(StateStore store) {
        serializers = new StoreSerializers(store);
    }

    public JsonNode key(Object key) {
        return json(key, serializers::key);
    }

    public JsonNode value(Object value) {
        return json(value, serializers::value);
    }

    /** @throws java.util.NoSuchElementException for a custom store */
    public byte[] serializeKey(Object key) {
        return serializers.key(key).orElseThrow();
    }

    /** Prefers the store's own format if that is a JSON object or array, then Jackson's, then the bytes as text. */
    private JsonNode json(Object value, Function<Object, Optional<byte[]>> serializer) {
        Object unwrapped = switch (value) {
            case ValueAndTimestamp<?> timed -> timed.value();
            case ValueTimestampHeaders<?> timed -> timed.value();
            case AggregationWithHeaders<?> aggregate -> aggregate.aggregation();
            case Bytes bytes -> bytes.get();
            case null, default -> value;
        };
        if (unwrapped == null
                || unwrapped instanceof String
                || unwrapped instanceof Number
                || unwrapped instanceof byte[]) {
            return mapper.valueToTree(unwrapped);
        }
        Optional<byte[]> stored = isAvroRecord(unwrapped.getClass())
                ? Optional.of(unwrapped.toString().getBytes(StandardCharsets.UTF_8))
                : serializer.apply(unwrapped);
        try {
            return stored.flatMap(this::parse).orElseGet(() -> mapper.valueToTree(unwrapped));
        } catch (IllegalArgumentException e) {
            // Jackson cannot serialize this type.
            return mapper.getNodeFactory().textNode(stored.map(StoreJson::text).orElseGet(unwrapped::toString));
        }
    }

    /** Avro stores binary data, and its records print themselves as JSON. The program has its own copy of Avro. */
    private static boolean isAvroRecord(Class<?> type) {
        return type != null && (type.getName().startsWith("org.apache.avro.") || isAvroRecord(type.getSuperclass()));
    }

    private Optional<JsonNode> parse(byte[] bytes) {
        try {
            return Optional.ofNullable(mapper.reader()
                            .with(
                                    DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                                    DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                            .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                            .readTree(bytes))
                    .filter(JsonNode::isContainerNode);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns printable UTF-8 as it is, and anything else in Base64. */
    private static String text(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        boolean binary = text.chars()
                .anyMatch(c -> c == REPLACEMENT_CHARACTER || Character.isISOControl(c) && !Character.isWhitespace(c));
        return binary ? Base64.getEncoder().encodeToString(bytes) : text;
    }
}
