package io.millrace.hosted.task;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.ReadOnlyKeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.apache.kafka.streams.state.VersionedRecord;
import org.apache.kafka.streams.state.WindowStore;

/** The JSON result of a store query: the key's value, or one value per window or session. */
public final class StoreQueryResult {

    private final ObjectNode node;
    private final StoreJson json;

    public StoreQueryResult(StateStore store, Object key) {
        json = new StoreJson(store);
        node = JsonNodeFactory.instance.objectNode().put("store", store.name());
        node.set("key", json.key(key));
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
        node.set("value", json.value(value));
    }

    /** Closes the iterator. */
    public void windows(KeyValueIterator<? extends Windowed<?>, ?> iterator) {
        ArrayNode windows = node.putArray("windows");
        try (iterator) {
            while (iterator.hasNext()) {
                KeyValue<? extends Windowed<?>, ?> window = iterator.next();
                windows.addObject().put("start", window.key.window().start()).set("value", json.value(window.value));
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
                        .set("value", json.value(session.value));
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
}
