package io.millrace.hosted;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;
import org.apache.kafka.streams.state.TimestampedKeyValueStore;
import org.apache.kafka.streams.state.TimestampedWindowStore;
import org.apache.kafka.streams.state.ValueAndTimestamp;
import org.apache.kafka.streams.state.VersionedKeyValueStore;
import org.apache.kafka.streams.state.WindowStore;

/** Programs that use each type of store through the Processor API, and write what they read from it. */
final class StoreComparisons {

    private static final Serde<String> STRING = Serdes.String();
    private static final Duration RETENTION = Duration.ofMillis(60);
    private static final Duration SIZE = Duration.ofMillis(10);

    private StoreComparisons() {}

    static Stream<Comparison> all() {
        return Stream.of(
                new Comparison("key-value stores", StoreComparisons::keyValueStores),
                new Comparison("window stores", StoreComparisons::windowStores),
                new Comparison("session stores", StoreComparisons::sessionStores),
                new Comparison(
                        "versioned store",
                        builder -> use(
                                builder.stream("a"),
                                builder,
                                Stores.versionedKeyValueStoreBuilder(
                                        Stores.persistentVersionedKeyValueStore("versions", RETENTION), STRING, STRING),
                                StoreComparisons::useVersions)));
    }

    private static void keyValueStores(StreamsBuilder builder) {
        KStream<String, String> in = builder.stream("a");
        List<Function<String, StoreBuilder<?>>> types = List.of(
                name -> Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(name), STRING, STRING),
                name -> Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore(name), STRING, STRING),
                name -> Stores.timestampedKeyValueStoreBuilder(
                        Stores.persistentTimestampedKeyValueStore(name), STRING, STRING),
                name -> Stores.timestampedKeyValueStoreBuilder(Stores.inMemoryKeyValueStore(name), STRING, STRING));
        withAndWithoutCache("values", types).forEach(store -> use(in, builder, store, StoreComparisons::useKeyValues));
    }

    private static void windowStores(StreamsBuilder builder) {
        KStream<String, String> in = builder.stream("a");
        for (boolean duplicates : List.of(false, true)) {
            List<Function<String, StoreBuilder<?>>> types = List.of(
                    name -> Stores.windowStoreBuilder(
                            Stores.persistentWindowStore(name, RETENTION, SIZE, duplicates), STRING, STRING),
                    name -> Stores.windowStoreBuilder(
                            Stores.inMemoryWindowStore(name, RETENTION, SIZE, duplicates), STRING, STRING),
                    name -> Stores.timestampedWindowStoreBuilder(
                            Stores.persistentTimestampedWindowStore(name, RETENTION, SIZE, duplicates), STRING, STRING),
                    name -> Stores.timestampedWindowStoreBuilder(
                            Stores.inMemoryWindowStore(name, RETENTION, SIZE, duplicates), STRING, STRING));
            withAndWithoutCache(duplicates ? "duplicates" : "windows", types)
                    .forEach(store -> use(in, builder, store, StoreComparisons::useWindows));
        }
    }

    private static void sessionStores(StreamsBuilder builder) {
        KStream<String, String> in = builder.stream("a");
        List<Function<String, StoreBuilder<?>>> types = List.of(
                name -> Stores.sessionStoreBuilder(Stores.persistentSessionStore(name, RETENTION), STRING, STRING),
                name -> Stores.sessionStoreBuilder(Stores.inMemorySessionStore(name, RETENTION), STRING, STRING));
        withAndWithoutCache("sessions", types).forEach(store -> use(in, builder, store, StoreComparisons::useSessions));
    }

    private static List<StoreBuilder<?>> withAndWithoutCache(
            String name, List<Function<String, StoreBuilder<?>>> types) {
        List<StoreBuilder<?>> stores = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            stores.add(types.get(i).apply(name + "-" + i).withCachingDisabled());
            stores.add(types.get(i).apply(name + "-" + i + "-cached").withCachingEnabled());
        }
        return stores;
    }

    /** Writes the result of the action for each record to a topic named after the store. */
    static <S extends StateStore> void use(
            KStream<String, String> in,
            StreamsBuilder builder,
            StoreBuilder<?> store,
            BiFunction<S, Record<String, String>, Object> action) {
        apply(in, builder, store, action).to(store.name());
    }

    /** Replaces the value of each record that has a key with the result of the action. */
    static <S extends StateStore> KStream<String, String> apply(
            KStream<String, String> in,
            StreamsBuilder builder,
            StoreBuilder<?> store,
            BiFunction<S, Record<String, String>, Object> action) {
        builder.addStateStore(store);
        return in.process(
                () -> new ContextualProcessor<String, String, String, String>() {
                    @Override
                    public void process(Record<String, String> record) {
                        if (record.key() != null) {
                            S opened = context().getStateStore(store.name());
                            context().forward(record.withValue(String.valueOf(action.apply(opened, record))));
                        }
                    }
                },
                store.name());
    }

    private static Object value(StateStore store, Record<String, String> record) {
        return store instanceof TimestampedKeyValueStore || store instanceof TimestampedWindowStore
                ? ValueAndTimestamp.make(record.value(), record.timestamp())
                : record.value();
    }

    private static Object useKeyValues(KeyValueStore<String, Object> store, Record<String, String> record) {
        Object value = value(store, record);
        Object previous = store.get(record.key());
        store.put(record.key(), value);
        List<Object> seen = new ArrayList<>();
        // Updates, deletes and inserts ahead of an open iterator.
        try (KeyValueIterator<String, Object> all = store.all()) {
            while (all.hasNext() && seen.size() < 100) {
                KeyValue<String, Object> entry = all.next();
                seen.add(entry);
                if (entry.key.equals(record.key())) {
                    store.putIfAbsent("z" + record.timestamp(), value);
                    store.delete("k3");
                    store.put("k4", value);
                } else if (entry.key.startsWith("z")) {
                    store.delete(entry.key);
                }
            }
        }
        // Only the count of an in-memory store without a cache is exact.
        long count = store.name().matches("values-[13]") ? store.approximateNumEntries() : -1;
        return previous + " " + count + seen + list(store.reverseRange("k1", "k3"))
                + list(store.prefixScan("k", STRING.serializer()));
    }

    static Object useWindows(WindowStore<String, Object> store, Record<String, String> record) {
        long start = record.timestamp() / 10 * 10;
        store.put(record.key(), value(store, record), start);
        return list(store.fetch(record.key(), start - 30, start)) + " "
                + inStoreOrder(store, store.fetchAll(start - 20, start))
                + inStoreOrder(store, store.backwardFetch("k1", "k3", start - 20, start));
    }

    static Object useSessions(SessionStore<String, String> store, Record<String, String> record) {
        long time = record.timestamp();
        List<KeyValue<Windowed<String>, String>> near = list(store.findSessions(record.key(), time - 8, time + 8));
        long start =
                near.stream().mapToLong(session -> session.key.window().start()).reduce(time, Math::min);
        long end =
                near.stream().mapToLong(session -> session.key.window().end()).reduce(time, Math::max);
        near.forEach(session -> store.remove(session.key));
        store.put(new Windowed<>(record.key(), new SessionWindow(start, end)), record.value());
        return near + " " + inStoreOrder(store, store.findSessions("k1", "k3", time - 20, time));
    }

    private static Object useVersions(VersionedKeyValueStore<String, String> store, Record<String, String> record) {
        long validTo = store.put(record.key(), record.value(), record.timestamp());
        return validTo + " " + store.get(record.key()) + " " + store.get(record.key(), record.timestamp() - 10);
    }

    private static <K, V> List<KeyValue<K, V>> list(KeyValueIterator<K, V> iterator) {
        try (iterator) {
            List<KeyValue<K, V>> entries = new ArrayList<>();
            iterator.forEachRemaining(entries::add);
            // A reverse range over Kafka's record cache may return deleted keys, with a null value.
            entries.removeIf(entry -> entry.value == null);
            return entries;
        }
    }

    /** Sorts the entries of a cached store, because Kafka's order depends on which of them are in the cache. */
    private static List<String> inStoreOrder(StateStore store, KeyValueIterator<?, ?> iterator) {
        Stream<String> entries = list(iterator).stream().map(KeyValue::toString);
        return (store.name().endsWith("-cached") ? entries.sorted() : entries).toList();
    }
}
