package io.millrace.hosted.store;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.RecordBatchingStateRestoreCallback;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.internals.CacheFlushListener;
import org.apache.kafka.streams.state.internals.CachedStateStore;

/** A key-value store on the heap. */
class HeapTable implements KeyValueStore<Bytes, byte[]>, CachedStateStore<byte[], byte[]>, HeapStore {

    private final String name;
    private final Changes changes;
    private final Map<Bytes, Cell> cells = new HashMap<>();
    /** A sorted index of the same entries. Null until the first range query. */
    private NavigableMap<Bytes, Cell> ordered;
    private long bytes;
    private boolean open;

    HeapTable(String name, boolean cached, Changes.Format format) {
        this.name = name;
        this.changes = new Changes(name, cached, format);
    }

    /** Creates a store for values without timestamps. */
    static HeapTable plain(String name, boolean cached) {
        return new HeapTable(name, cached, Formats.PLAIN) {

            /** The caller may keep the array and modify it. */
            @Override
            byte[] own(byte[] value) {
                return value == null ? null : value.clone();
            }
        };
    }

    /** Copies a value on its way into or out of the store, if other code could modify the array. */
    byte[] own(byte[] value) {
        return value;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void init(StateStoreContext context, StateStore root) {
        changes.open((InternalProcessorContext<?, ?>) context, this::remove);
        context.register(root, (RecordBatchingStateRestoreCallback) records -> records.forEach(record -> restore(Bytes.wrap(record.key()), record.value())));
        open = true;
    }

    private void restore(Bytes key, byte[] value) {
        Cell cell = cells.get(key);
        count(key, cell == null ? null : cell.value, value);
        if (value == null) {
            cells.remove(key);
        } else if (cell != null) {
            cell.value = value;
        } else {
            Cell made = new Cell();
            made.value = value;
            cells.put(key, made);
        }
    }

    private void count(Bytes key, byte[] before, byte[] value) {
        bytes += Cell.bytes(key.get().length, value) - Cell.bytes(key.get().length, before);
    }

    @Override
    public byte[] get(Bytes key) {
        Cell cell = cells.get(key);
        return cell == null ? null : own(cell.value);
    }

    @Override
    public void put(Bytes key, byte[] value) {
        Cell cell = cells.get(key);
        if (cell == null) {
            if (value == null) {
                return;
            }
            cell = new Cell();
            cells.put(key, cell);
            if (ordered != null) {
                ordered.put(key, cell);
            }
        }
        count(key, cell.value, value);
        changes.put(key, cell, cell.value, own(value));
    }

    @Override
    public byte[] putIfAbsent(Bytes key, byte[] value) {
        byte[] before = get(key);
        if (before == null) {
            put(key, value);
        }
        return before;
    }

    @Override
    public void putAll(List<KeyValue<Bytes, byte[]>> entries) {
        entries.forEach(entry -> put(entry.key, entry.value));
    }

    @Override
    public byte[] delete(Bytes key) {
        byte[] before = get(key);
        put(key, null);
        return before;
    }

    private NavigableMap<Bytes, Cell> ordered() {
        if (ordered == null) {
            ordered = new ConcurrentSkipListMap<>(cells);
        }
        return ordered;
    }

    private NavigableMap<Bytes, Cell> between(Bytes from, Bytes to) {
        NavigableMap<Bytes, Cell> all = ordered();
        if (from != null && to != null && from.compareTo(to) > 0) {
            return Collections.emptyNavigableMap();
        }
        NavigableMap<Bytes, Cell> above = from == null ? all : all.tailMap(from, true);
        return to == null ? above : above.headMap(to, true);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> range(Bytes from, Bytes to) {
        return new Entries(between(from, to).entrySet());
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> reverseRange(Bytes from, Bytes to) {
        return new Entries(between(from, to).descendingMap().entrySet());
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
        NavigableMap<Bytes, Cell> above = ordered().tailMap(from, true);
        Bytes end;
        try {
            end = Bytes.increment(from);
        } catch (IndexOutOfBoundsException e) {
            // The prefix consists of 0xFF bytes, so the range has no upper bound.
            return new Entries(above.entrySet());
        }
        return new Entries(above.headMap(end, false).entrySet());
    }

    @Override
    public long approximateNumEntries() {
        return cells.size();
    }

    @Override
    public void sendAtOnce() {
        changes.sendAtOnce();
    }

    @Override
    public void logNothing() {
        changes.logNothing();
    }

    @Override
    public long entries() {
        return cells.size();
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public boolean setFlushListener(CacheFlushListener<byte[], byte[]> listener, boolean sendOldValues) {
        return changes.listen(listener, sendOldValues);
    }

    @Override
    public void flushCache() {
        changes.send();
    }

    @Override
    public void clearCache() {
        // Only needed when an active task becomes a standby task.
    }

    @Override
    public void writeChanges() {
        changes.log();
    }

    private void remove(Change gone) {
        cells.remove(gone.key);
        if (ordered != null) {
            ordered.remove(gone.key);
        }
    }

    @Override
    public Position getPosition() {
        return Position.emptyPosition();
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
        cells.clear();
        ordered = null;
    }

    /** Skips deleted entries, including those deleted during the iteration. */
    private final class Entries implements KeyValueIterator<Bytes, byte[]> {

        private final Iterator<Map.Entry<Bytes, Cell>> entries;
        private KeyValue<Bytes, byte[]> next;

        Entries(Collection<Map.Entry<Bytes, Cell>> entries) {
            this.entries = entries.iterator();
        }

        @Override
        public boolean hasNext() {
            while (next == null && entries.hasNext()) {
                Map.Entry<Bytes, Cell> entry = entries.next();
                if (entry.getValue().value != null) {
                    next = new KeyValue<>(entry.getKey(), own(entry.getValue().value));
                }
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
            // There are no resources to release.
        }
    }
}
