package io.millrace.hosted.store;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.WindowStore;
import org.apache.kafka.streams.state.internals.MeteredKeyValueStore;
import org.apache.kafka.streams.state.internals.MeteredSessionStore;
import org.apache.kafka.streams.state.internals.MeteredTimestampedKeyValueStore;
import org.apache.kafka.streams.state.internals.MeteredTimestampedWindowStore;
import org.apache.kafka.streams.state.internals.MeteredWindowStore;
import org.apache.kafka.streams.state.internals.PlainToHeadersWindowStoreAdapter;
import org.apache.kafka.streams.state.internals.WrappedStateStore;

/**
 * Inspects the wrappers of a Kafka Streams state store by reflection. From the outside in, they are a metered store
 * with
 * the serdes, an optional cache, an optional changelog writer, and a bytes store. A single heap store can replace all
 * layers below the metered one.
 */
public final class StoreLayers {

    /** The bytes stores that a heap store can replace without a change in behaviour. */
    private static final Set<String> REPLACEABLE_STORES = Set.of(
            "RocksDBStore",
            "RocksDBTimestampedStore",
            "InMemoryKeyValueStore",
            "RocksDBWindowStore",
            "RocksDBTimestampedWindowStore",
            "InMemoryWindowStore",
            "RocksDBSessionStore",
            "InMemorySessionStore");

    private static final List<String> WRAPPER_PREFIXES =
            List.of("Metered", "Caching", "ChangeLogging", "InMemoryTimestamped");
    private static final String PACKAGE = "org.apache.kafka.streams.state.internals.";

    /** The instance fields of all layers by name. The outermost non-null value wins. */
    private final Map<String, Object> fields = new HashMap<>();

    private boolean cached;
    private boolean logged;
    /** Whether any layer has behaviour that the heap stores lack. */
    private boolean unsupported;

    private String innermost = "";

    private StoreLayers(StateStore store) {
        StateStore layer = store;
        while (layer instanceof WrappedStateStore<?, ?, ?> wrapper && !REPLACEABLE_STORES.contains(innermost)) {
            read(layer);
            layer = wrapper.wrapped();
        }
        if (!REPLACEABLE_STORES.contains(innermost)) {
            read(layer);
        } else {
            // Inner layers hold further settings. For example, a window store's segments have the retention period.
            for (; layer instanceof WrappedStateStore<?, ?, ?> wrapper; layer = wrapper.wrapped()) {
                readFields(layer);
            }
            readFields(layer);
        }
    }

    private void read(StateStore layer) {
        Class<?> type = layer.getClass();
        innermost = type.getName().startsWith(PACKAGE) ? type.getSimpleName() : type.getName();
        cached |= innermost.startsWith("Caching");
        logged |= innermost.startsWith("ChangeLogging");
        unsupported |= !REPLACEABLE_STORES.contains(innermost)
                && WRAPPER_PREFIXES.stream().noneMatch(innermost::startsWith);
        readFields(layer);
    }

    private void readFields(StateStore layer) {
        for (Class<?> type = layer.getClass();
                type != null && type.getName().startsWith(PACKAGE);
                type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    try {
                        field.setAccessible(true);
                        fields.putIfAbsent(field.getName(), field.get(layer));
                    } catch (IllegalAccessException e) {
                        throw new IllegalStateException(e);
                    }
                }
            }
        }
    }

    /** Returns an equivalent store on the heap, or empty for a custom or unsupported kind of store. */
    public static Optional<HeapLayer> onHeap(StateStore store) {
        Optional<HeapLayer> joined = joinStoreOnHeap(store);
        if (joined.isPresent()) {
            return joined;
        }
        StoreLayers layers = new StoreLayers(store);
        if (layers.unsupported) {
            return Optional.empty();
        }
        Optional<HeapLayer> replacement = layers.onHeap(store.getClass(), store.name());
        if (!layers.logged) {
            replacement.ifPresent(layer -> layer.bytes().disableLogging());
        }
        if (layers.isRocksDb() && replacement.map(HeapLayer::bytes).orElse(null) instanceof SegmentedHeapStore heap) {
            heap.orderByKeyWithin(layers.segmentInterval());
        }
        return replacement;
    }

    /**
     * Replaces only the innermost layer of a stream-stream join's window store. The outer layers must stay because they
     * write headers to the changelog, which are not restored.
     */
    private static Optional<HeapLayer> joinStoreOnHeap(StateStore store) {
        StateStore layer = store;
        while (layer instanceof WrappedStateStore<?, ?, ?> wrapper) {
            layer = wrapper.wrapped();
        }
        if (!(layer instanceof PlainToHeadersWindowStoreAdapter adapter)) {
            return Optional.empty();
        }
        try {
            Field storeField = PlainToHeadersWindowStoreAdapter.class.getDeclaredField("store");
            storeField.setAccessible(true);
            StoreLayers inner = new StoreLayers((StateStore) storeField.get(adapter));
            if (!inner.innermost.equals("RocksDBWindowStore")) {
                return Optional.empty();
            }
            HeapWindowStore windows = new HeapWindowStore(
                    store.name(),
                    inner.retention(),
                    (Long) inner.fields.get("windowSize"),
                    inner.retainDuplicates(),
                    false,
                    ChangelogFormats.PLAIN);
            windows.disableLogging();
            storeField.set(adapter, windows);
            return Optional.of(new HeapLayer(store, windows));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private Optional<HeapLayer> onHeap(Class<?> type, String name) {
        if (type == MeteredTimestampedKeyValueStore.class) {
            return Optional.of(meteredKeyValueStore(type, new TimestampedHeapKeyValueStore(name, cached, isRocksDb())));
        } else if (type == MeteredKeyValueStore.class) {
            return Optional.of(meteredKeyValueStore(type, HeapKeyValueStore.plain(name, cached, isRocksDb())));
        } else if (type == MeteredTimestampedWindowStore.class) {
            return Optional.of(meteredWindowStore(
                    type, new TimestampedHeapWindowStore(name, retention(), windowSize(), retainDuplicates(), cached)));
        } else if (type == MeteredWindowStore.class) {
            return Optional.of(meteredWindowStore(
                    type,
                    new HeapWindowStore(
                            name, retention(), windowSize(), retainDuplicates(), cached, ChangelogFormats.PLAIN)));
        } else if (type == MeteredSessionStore.class) {
            HeapSessionStore sessions = new HeapSessionStore(name, retention(), cached);
            return Optional.of(new HeapLayer(
                    construct(
                            type,
                            new Class<?>[] {SessionStore.class, String.class, Serde.class, Serde.class, Time.class},
                            sessions,
                            "heap",
                            fields.get("keySerde"),
                            fields.get("valueSerde"),
                            Time.SYSTEM),
                    sessions));
        }
        return Optional.empty();
    }

    /** Returns the time before which a Kafka Streams window store has expired all entries, or 0 if unknown. */
    public static long oldestRetainedTime(StateStore windows) {
        Map<String, Object> values = new StoreLayers(windows).fields;
        return values.get("observedStreamTime") instanceof Long now
                        && values.get("retentionPeriod") instanceof Long retention
                ? Math.max(0, now - retention)
                : 0;
    }

    /** @param typed the metered store that processors use, which wraps {@code bytes} */
    public record HeapLayer(StateStore typed, HeapStore bytes) {}

    private boolean isRocksDb() {
        return innermost.startsWith("RocksDB");
    }

    private boolean retainDuplicates() {
        return (Boolean) fields.get("retainDuplicates");
    }

    private long retention() {
        return (Long) fields.get("retentionPeriod");
    }

    private long segmentInterval() {
        return (Long) Fields.get(fields.get("segments"), "segmentInterval").orElseThrow();
    }

    private long windowSize() {
        return (Long) fields.get("windowSizeMs");
    }

    private HeapLayer meteredKeyValueStore(Class<?> type, HeapKeyValueStore table) {
        return new HeapLayer(
                construct(
                        type,
                        new Class<?>[] {KeyValueStore.class, String.class, Time.class, Serde.class, Serde.class},
                        table,
                        "heap",
                        Time.SYSTEM,
                        fields.get("keySerde"),
                        fields.get("valueSerde")),
                table);
    }

    private HeapLayer meteredWindowStore(Class<?> type, HeapWindowStore windows) {
        return new HeapLayer(
                construct(
                        type,
                        new Class<?>[] {
                            WindowStore.class, long.class, String.class, Time.class, Serde.class, Serde.class
                        },
                        windows,
                        windowSize(),
                        "heap",
                        Time.SYSTEM,
                        fields.get("keySerde"),
                        fields.get("valueSerde")),
                windows);
    }

    /** Calls a package-private constructor, which Kafka Streams otherwise calls only from its store builders. */
    private static StateStore construct(Class<?> type, Class<?>[] parameters, Object... arguments) {
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(parameters);
            constructor.setAccessible(true);
            return (StateStore) constructor.newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
