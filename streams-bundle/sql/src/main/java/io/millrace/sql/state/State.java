package io.millrace.sql.state;

import io.millrace.streams.flow.CheckpointedStore;
import io.millrace.streams.flow.StoreCheckpoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * Values by group and item, with the items of a group in the order of their unsigned bytes. It starts on the heap, and
 * moves to disk when the node's {@link StateSpace} is full. For one thread, except that calls of {@link #lookup} and
 * {@link #range} may overlap with each other. Arrays are never modified.
 */
public final class State implements CheckpointedStore, AutoCloseable {

    /** The empty item, which precedes all others. */
    static final byte[] FIRST = new byte[0];

    private static final String FORMAT = "format";
    private static final int MAX_PAGE = 1024;

    public record Entry(byte[] item, byte[] value) {}

    private final StateSpace space;
    private final ChangelogBuffer changelog;
    private Store store = new HeapStore();
    private long reportedBytes;
    private boolean loaded;

    /** @param changelog receives records for {@link #restore}, at the latest in {@link #flush}; null for a temporary state */
    public State(StateSpace space, BiConsumer<byte[], byte[]> changelog) {
        this.space = space;
        this.changelog = changelog == null ? null : new ChangelogBuffer(changelog);
    }

    /** Names a group. The slot tells apart the kinds of state that one operator has. */
    public static byte[] group(int operator, int slot, byte[] key) {
        return ByteBuffer.allocate(2 * Short.BYTES + key.length)
                .putShort((short) operator)
                .putShort((short) slot)
                .put(key)
                .array();
    }

    public static byte[] group(int operator, int slot) {
        return group(operator, slot, FIRST);
    }

    /** Whether the key of a changelog record belongs to the group. */
    public static boolean isInGroup(ByteBuffer key, byte[] group) {
        return key.getInt(key.position()) == group.length
                && key.slice(key.position() + Integer.BYTES, group.length).equals(ByteBuffer.wrap(group));
    }

    /** Returns the value of a group that has no items of its own, or null. */
    public byte[] get(byte[] group) {
        return store.get(group, FIRST);
    }

    public byte[] get(byte[] group, byte[] item) {
        return store.get(group, item);
    }

    public void put(byte[] group, byte[] value) {
        put(group, FIRST, value);
    }

    /** @param value null deletes the item */
    public void put(byte[] group, byte[] item, byte[] value) {
        apply(group, item, value, changelog);
    }

    /** Brings the changelog up to date. It must follow the last change of a transaction. */
    public void flush() {
        if (changelog != null) {
            changelog.flush();
        }
    }

    public void clear(byte[] group) {
        for (Entry entry : scan(group)) {
            put(group, entry.item(), null);
        }
    }

    /** Applies a record of the changelog. */
    public void restore(byte[] key, byte[] value) {
        int itemStart = Integer.BYTES + ByteBuffer.wrap(key).getInt();
        apply(
                Arrays.copyOfRange(key, Integer.BYTES, itemStart),
                Arrays.copyOfRange(key, itemStart, key.length),
                value,
                null);
    }

    private void apply(byte[] group, byte[] item, byte[] value, ChangelogBuffer buffer) {
        if (!(store instanceof HeapStore heap)) {
            if (buffer != null) {
                buffer.write(group, item, value);
            }
            store.put(group, item, value);
            return;
        }
        heap.put(group, item, value, buffer);
        if (Math.abs(heap.bytes() - reportedBytes) >= space.step()) {
            long growth = heap.bytes() - reportedBytes;
            reportedBytes = heap.bytes();
            if (space.grow(growth, reportedBytes)) {
                flush();
                store = new DiskStore(space.newDirectory(), null);
                heap.copyTo(store);
                releaseHeap();
            }
        }
    }

    private void releaseHeap() {
        space.grow(-reportedBytes, 0);
        reportedBytes = 0;
    }

    public Iterable<Entry> scan(byte[] group) {
        return scan(group, FIRST);
    }

    /** Iterates from an item on. Meanwhile, the caller may change other groups and the items that it has been given. */
    public Iterable<Entry> scan(byte[] group, byte[] from) {
        return scan(group, from, null);
    }

    /** As {@link #get}, for one of several concurrent readers. */
    public byte[] lookup(byte[] group, byte[] item) {
        return store instanceof HeapStore heap ? heap.lookup(group, item) : store.get(group, item);
    }

    /** Iterates from an item on and before another. */
    public Iterable<Entry> range(byte[] group, byte[] from, byte[] to) {
        return scan(group, from, Objects.requireNonNull(to));
    }

    private Iterable<Entry> scan(byte[] group, byte[] from, byte[] to) {
        return () -> new Iterator<>() {
            private int limit = 2;
            private List<Entry> page = store.page(group, from, to, limit);
            private int index;

            @Override
            public boolean hasNext() {
                if (index == limit) {
                    byte[] last = page.getLast().item();
                    limit = Math.min(MAX_PAGE, limit * 8);
                    page = store.page(group, Arrays.copyOf(last, last.length + 1), to, limit);
                    index = 0;
                }
                return index < page.size();
            }

            @Override
            public Entry next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return page.get(index++);
            }
        };
    }

    /** An estimate of the number of items. */
    public long size() {
        return store.size();
    }

    public boolean isOnDisk() {
        return !(store instanceof HeapStore);
    }

    /** Fills an empty state. */
    public void load(StoreCheckpoint checkpoint) throws IOException {
        if ("rocksdb".equals(checkpoint.properties().get(FORMAT))) {
            store = new DiskStore(space.newDirectory(), checkpoint.directory());
        } else {
            HeapStore.load(checkpoint.directory(), this::restore);
        }
        loaded = true;
    }

    @Override
    public boolean isLoaded() {
        return loaded;
    }

    @Override
    public long copyBytes() {
        return store instanceof HeapStore heap ? heap.recordBytes() : 0;
    }

    @Override
    public Map<String, String> save(Path directory) throws IOException {
        store.save(directory);
        return Map.of(FORMAT, isOnDisk() ? "rocksdb" : "heap");
    }

    @Override
    public void close() {
        store.close();
        store = new HeapStore();
        releaseHeap();
    }
}
