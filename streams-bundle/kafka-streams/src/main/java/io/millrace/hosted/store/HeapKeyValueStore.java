package io.millrace.hosted.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.RecordBatchingStateRestoreCallback;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.QueryResult;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.internals.CacheFlushListener;
import org.apache.kafka.streams.state.internals.CachedStateStore;

/** A key-value store on the heap. */
class HeapKeyValueStore implements KeyValueStore<Bytes, byte[]>, CachedStateStore<byte[], byte[]>, HeapStore {

    private final String name;
    private final ChangeBuffer changes;
    private final Map<Bytes, StoreEntry> entriesByKey = new HashMap<>();
    /** A sorted index of the same entries. Null until the first range query. */
    private NavigableMap<Bytes, StoreEntry> sorted;

    /** The open iterators that read from the sorted index, and so must be told of updates. */
    private final List<EntryIterator> iterators = new ArrayList<>();

    private final boolean persistent;
    private boolean cached;
    private long bytes;
    /** Excludes the entries that were deleted since the last commit. */
    private long liveEntries;

    private boolean open;

    /** @param persistent whether it replaces a RocksDB store */
    HeapKeyValueStore(String name, boolean cached, boolean persistent, ChangeBuffer.Format format) {
        this.name = name;
        this.cached = cached;
        this.persistent = persistent;
        this.changes = new ChangeBuffer(name, cached, format);
        changes.keepHistory();
    }

    /** Creates a store for values without timestamps. */
    static HeapKeyValueStore plain(String name, boolean cached, boolean persistent) {
        return new HeapKeyValueStore(name, cached, persistent, ChangelogFormats.PLAIN) {

            /** The caller may keep the array and modify it. */
            @Override
            byte[] copyIfShared(byte[] value) {
                return value == null ? null : value.clone();
            }
        };
    }

    /** Copies a value on its way into or out of the store, if other code could modify the array. */
    byte[] copyIfShared(byte[] value) {
        return value;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void init(StateStoreContext context, StateStore root) {
        changes.open((InternalProcessorContext<?, ?>) context, this::remove);
        context.register(root, (RecordBatchingStateRestoreCallback)
                records -> records.forEach(record -> restore(Bytes.wrap(record.key()), record.value())));
        open = true;
    }

    private void restore(Bytes key, byte[] value) {
        StoreEntry entry = entriesByKey.get(key);
        updateHeapUsage(key, entry == null ? null : entry.value, value);
        if (value == null) {
            entriesByKey.remove(key);
        } else if (entry != null) {
            entry.value = value;
        } else {
            StoreEntry created = new StoreEntry();
            created.value = value;
            entriesByKey.put(key, created);
        }
    }

    @Override
    public void save(EntryFile file) throws IOException {
        for (Map.Entry<Bytes, StoreEntry> entry : entriesByKey.entrySet()) {
            file.write(entry.getKey().get(), entry.getValue().value);
        }
    }

    @Override
    public void load(byte[] key, byte[] value) {
        restore(Bytes.wrap(key), value);
        changes.reportGrowth(key, value);
    }

    private void updateHeapUsage(Bytes key, byte[] oldValue, byte[] value) {
        liveEntries += (value == null ? 0 : 1) - (oldValue == null ? 0 : 1);
        bytes += StoreEntry.heapBytes(key.get().length, value) - StoreEntry.heapBytes(key.get().length, oldValue);
    }

    @Override
    public byte[] get(Bytes key) {
        StoreEntry entry = entriesByKey.get(key);
        return entry == null ? null : copyIfShared(entry.value);
    }

    @Override
    public void put(Bytes key, byte[] value) {
        StoreEntry entry = entriesByKey.get(key);
        if (entry == null) {
            if (value == null) {
                return;
            }
            entry = new StoreEntry();
            entriesByKey.put(key, entry);
            if (sorted != null) {
                sorted.put(key, entry);
            }
        }
        for (int i = 0; i < iterators.size(); i++) {
            iterators.get(i).beforeUpdate(entry);
        }
        updateHeapUsage(key, entry.value, value);
        changes.put(key, entry, entry.value, copyIfShared(value));
    }

    @Override
    public byte[] putIfAbsent(Bytes key, byte[] value) {
        byte[] oldValue = get(key);
        if (oldValue == null) {
            put(key, value);
        }
        return oldValue;
    }

    @Override
    public void putAll(List<KeyValue<Bytes, byte[]>> entries) {
        entries.forEach(entry -> put(entry.key, entry.value));
    }

    @Override
    public byte[] delete(Bytes key) {
        byte[] oldValue = get(key);
        put(key, null);
        return oldValue;
    }

    private NavigableMap<Bytes, StoreEntry> sorted() {
        if (sorted == null) {
            sorted = new ConcurrentSkipListMap<>(entriesByKey);
        }
        return sorted;
    }

    private NavigableMap<Bytes, StoreEntry> between(Bytes from, Bytes to) {
        NavigableMap<Bytes, StoreEntry> all = sorted();
        if (KeyRange.warnIfReversed(name, from, to)) {
            return Collections.emptyNavigableMap();
        }
        NavigableMap<Bytes, StoreEntry> tail = from == null ? all : all.tailMap(from, true);
        return to == null ? tail : tail.headMap(to, true);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> range(Bytes from, Bytes to) {
        return new EntryIterator(between(from, to).entrySet());
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> reverseRange(Bytes from, Bytes to) {
        return new EntryIterator(between(from, to).descendingMap().entrySet());
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> all() {
        return range(null, null);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> reverseAll() {
        return reverseRange(null, null);
    }

    @Override
    public <S extends Serializer<P>, P> KeyValueIterator<Bytes, byte[]> prefixScan(P prefix, S serializer) {
        Bytes from = Bytes.wrap(serializer.serialize(null, prefix));
        NavigableMap<Bytes, StoreEntry> tail = sorted().tailMap(from, true);
        Bytes end;
        try {
            end = Bytes.increment(from);
        } catch (IndexOutOfBoundsException e) {
            // The prefix consists of 0xFF bytes, so the range has no upper bound.
            return new EntryIterator(tail.entrySet());
        }
        return new EntryIterator(tail.headMap(end, false).entrySet());
    }

    @Override
    public long approximateNumEntries() {
        return liveEntries;
    }

    @Override
    public void enableImmediateForwarding() {
        cached = false;
        changes.enableImmediateForwarding();
    }

    @Override
    public void disableLogging() {
        changes.disableLogging();
    }

    @Override
    public void onGrowth(Runnable listener) {
        changes.onGrowth(listener);
    }

    @Override
    public long entries() {
        return entriesByKey.size();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public boolean setFlushListener(CacheFlushListener<byte[], byte[]> listener, boolean sendOldValues) {
        return changes.setFlushListener(listener, sendOldValues);
    }

    @Override
    public void flushCache() {
        changes.forward();
    }

    @Override
    public void clearCache() {
        // Only needed when an active task becomes a standby task.
    }

    @Override
    public void writeChangelog() {
        detachIterators();
        changes.writeChangelog();
    }

    /** Called before entries leave the index, and at each commit, so that unclosed iterators do not slow down updates. */
    private void detachIterators() {
        while (!iterators.isEmpty()) {
            iterators.removeLast().detach();
        }
    }

    private void remove(PendingChange deleted) {
        detachIterators();
        entriesByKey.remove(deleted.key);
        if (sorted != null) {
            sorted.remove(deleted.key);
        }
    }

    @Override
    public Position getPosition() {
        return changes.position();
    }

    @Override
    public <R> QueryResult<R> query(Query<R> query, PositionBound bound, QueryConfig config) {
        return changes.query(this, query, bound, config);
    }

    @Override
    public boolean persistent() {
        return false;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public void close() {
        open = false;
        iterators.clear();
        entriesByKey.clear();
        liveEntries = 0;
        sorted = null;
    }

    /**
     * Iterates over the keys that existed when it was opened. Like RocksDB, it returns the values of that time. Like
     * Kafka's in-memory store and record cache, it returns the current values if it replaces one of those.
     */
    private final class EntryIterator implements KeyValueIterator<Bytes, byte[]> {

        private Iterator<Map.Entry<Bytes, StoreEntry>> entries;
        /** The original value of each entry that was updated since the iterator was opened. Null until then. */
        private Map<StoreEntry, byte[]> originals;
        /** The estimated heap usage of the copy that {@link #detach} made. */
        private long copiedBytes;

        private KeyValue<Bytes, byte[]> next;

        EntryIterator(Collection<Map.Entry<Bytes, StoreEntry>> entries) {
            this.entries = entries.iterator();
            iterators.add(this);
        }

        void beforeUpdate(StoreEntry entry) {
            if (originals == null) {
                originals = new IdentityHashMap<>();
            }
            if (!originals.containsKey(entry)) {
                originals.put(entry, entry.value);
            }
        }

        private byte[] originalValue(StoreEntry entry) {
            return originals == null ? entry.value : originals.getOrDefault(entry, entry.value);
        }

        /** Copies the remaining entries, so that the iterator no longer depends on the store. */
        void detach() {
            List<Map.Entry<Bytes, StoreEntry>> remaining = new ArrayList<>();
            entries.forEachRemaining(entry -> {
                StoreEntry copy = new StoreEntry();
                copy.value = originalValue(entry.getValue());
                remaining.add(Map.entry(entry.getKey(), copy));
            });
            entries = remaining.iterator();
            originals = null;
            copiedBytes = (long) remaining.size() * HeapBudget.ENTRY_OVERHEAD;
            bytes += copiedBytes;
        }

        @Override
        public boolean hasNext() {
            if (persistent && !open) {
                throw new InvalidStateStoreException("store " + name + " is closed");
            }
            while (next == null && entries.hasNext()) {
                Map.Entry<Bytes, StoreEntry> entry = entries.next();
                byte[] value = originalValue(entry.getValue());
                if (value != null && (cached || !persistent)) {
                    StoreEntry current = copiedBytes == 0 ? entry.getValue() : entriesByKey.get(entry.getKey());
                    value = current == null ? null : current.value;
                }
                if (value != null) {
                    next = new KeyValue<>(entry.getKey(), copyIfShared(value));
                }
            }
            if (next == null) {
                close();
            }
            return next != null;
        }

        @Override
        public KeyValue<Bytes, byte[]> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            KeyValue<Bytes, byte[]> found = next;
            next = null;
            return found;
        }

        @Override
        public Bytes peekNextKey() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return next.key;
        }

        @Override
        public void close() {
            iterators.remove(this);
            entries = Collections.emptyIterator();
            originals = null;
            bytes -= copiedBytes;
            copiedBytes = 0;
        }
    }
}
