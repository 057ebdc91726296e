package io.millrace.hosted.task;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.LRUMap;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.AggregationWithHeaders;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.ReadOnlyKeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.ValueAndTimestamp;
import org.apache.kafka.streams.state.ValueTimestampHeaders;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.apache.kafka.streams.state.VersionedRecord;
import org.apache.kafka.streams.state.WindowStore;

/** The JSON result of a store query: the key's value, or one value per window or session. */
public final class StoreQueryResult {

    private static final int REPLACEMENT_CHARACTER = 0xFFFD;

    /** Uses its own type cache, because the shared one would keep the plugin's classes from being unloaded. */
    private final ObjectMapper mapper =
            new ObjectMapper().setTypeFactory(TypeFactory.defaultInstance().withCache(new LRUMap<>(16, 64)));

    private final ObjectNode node;

    private final StoreSerializers serializers;

    public StoreQueryResult(StateStore store, Object key) {
        serializers = new StoreSerializers(store);
        node = mapper.createObjectNode().put("store", store.name());
        node.set("key", json(key, serializers::key));
    }

    /** Queries the store of one task. */
    @SuppressWarnings("unchecked")
    static Optional<String> of(StateStore store, String keyText) {
        Object key = TextKey.of(store, keyText);
        StoreQueryResult result = new StoreQueryResult(store, key);
        switch (store) {
            case VersionedKeyValueStore<?, ?> versioned -> {
                VersionedRecord<?> latest = ((VersionedKeyValueStore<Object, Object>) versioned).get(key);
                result.value(latest == null ? null : latest.value());
            }
            case WindowStore<?, ?> windows ->
                result.windows(((WindowStore<Object, Object>) windows).fetch(key, key, 0, Long.MAX_VALUE));
            case SessionStore<?, ?> sessions ->
                result.sessions(((SessionStore<Object, Object>) sessions).findSessions(key, 0, Long.MAX_VALUE));
            case ReadOnlyKeyValueStore<?, ?> keyed ->
                result.value(((ReadOnlyKeyValueStore<Object, Object>) keyed).get(key));
            default -> {}
        }
        return result.toJson();
    }

    public void value(Object value) {
        node.set("value", json(value));
    }

    /** Closes the iterator. */
    public void windows(KeyValueIterator<? extends Windowed<?>, ?> iterator) {
        ArrayNode windows = node.putArray("windows");
        try (iterator) {
            while (iterator.hasNext()) {
                KeyValue<? extends Windowed<?>, ?> window = iterator.next();
                windows.addObject().put("start", window.key.window().start()).set("value", json(window.value));
            }
        }
    }

    /** Closes the iterator. */
    public void sessions(KeyValueIterator<? extends Windowed<?>, ?> iterator) {
        ArrayNode sessions = node.putArray("sessions");
        try (iterator) {
            while (iterator.hasNext()) {
                KeyValue<? extends Windowed<?>, ?> session = iterator.next();
                sessions.addObject()
                        .put("start", session.key.window().start())
                        .put("end", session.key.window().end())
                        .set("value", json(session.value));
            }
        }
    }

    /** Returns the JSON, or empty if the store has no entry for the key. */
    public Optional<String> toJson() {
        return node.path("value").isNull()
                        || node.path("windows").isEmpty()
                                && node.path("sessions").isEmpty()
                                && !node.has("value")
                ? Optional.empty()
                : Optional.of(node.toString());
    }

    private JsonNode json(Object value) {
        return json(value, serializers::value);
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
        Optional<byte[]> stored = serializer.apply(unwrapped);
        try {
            return stored.flatMap(this::parse).orElseGet(() -> mapper.valueToTree(unwrapped));
        } catch (IllegalArgumentException e) {
            // Jackson cannot serialize this type.
            return mapper.getNodeFactory()
                    .textNode(stored.map(StoreQueryResult::text).orElseGet(unwrapped::toString));
        }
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
