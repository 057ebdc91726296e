package io.millrace.hosted.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.LRUMap;
import java.util.Optional;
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

    /** Uses its own type cache, because the shared one would keep the plugin's classes from being unloaded. */
    private final ObjectMapper mapper =
            new ObjectMapper().setTypeFactory(TypeFactory.defaultInstance().withCache(new LRUMap<>(16, 64)));

    private final ObjectNode node;

    public StoreQueryResult(String store, Object key) {
        node = mapper.createObjectNode().put("store", store);
        node.set("key", json(key));
    }

    /** Queries the store of one task. */
    @SuppressWarnings("unchecked")
    static Optional<String> of(StateStore store, String keyText) {
        Object key = TextKey.of(store, keyText);
        StoreQueryResult result = new StoreQueryResult(store.name(), key);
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
        Object unwrapped = switch (value) {
            case ValueAndTimestamp<?> timed -> timed.value();
            case ValueTimestampHeaders<?> timed -> timed.value();
            case AggregationWithHeaders<?> aggregate -> aggregate.aggregation();
            case Bytes bytes -> bytes.get();
            case null, default -> value;
        };
        try {
            return mapper.valueToTree(unwrapped);
        } catch (IllegalArgumentException e) {
            // Jackson cannot serialize this type.
            return mapper.getNodeFactory().textNode(String.valueOf(unwrapped));
        }
    }
}
