package io.millrace.sql.state;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** A store on the heap. */
final class HeapStore implements Store {

    static final String FILE = "entries";
    private static final int ITEM_OVERHEAD = 64;
    private static final int GROUP_OVERHEAD = 184;

    /** What the engine adds to the key and value of a changelog record when it schedules checkpoints. */
    private static final int RECORD_OVERHEAD = 120;

    private final Map<Key, SortedItems> groups = new HashMap<>();
    private long size;
    private long bytes;
    private long recordBytes;

    /** Operators often use the same group several times in a row. Its items are null if it has none. */
    private Key recentGroup = new Key(State.FIRST);

    private SortedItems recentItems;

    private SortedItems items(byte[] group) {
        if (group != recentGroup.bytes()) {
            recentGroup = new Key(group);
            recentItems = groups.get(recentGroup);
        }
        return recentItems;
    }

    @Override
    public byte[] get(byte[] group, byte[] item) {
        SortedItems items = items(group);
        return items == null ? null : items.get(item);
    }

    /** Leaves the recent group alone, so that threads may call it at once. */
    byte[] lookup(byte[] group, byte[] item) {
        SortedItems items = groups.get(new Key(group));
        return items == null ? null : items.get(item);
    }

    @Override
    public void put(byte[] group, byte[] item, byte[] value) {
        put(group, item, value, null);
    }

    /** @param buffer null if the change needs no changelog record */
    void put(byte[] group, byte[] item, byte[] value, ChangelogBuffer buffer) {
        if (items(group) == null) {
            if (value == null) {
                return;
            }
            recentItems = new SortedItems(group);
            groups.put(recentGroup, recentItems);
            bytes += GROUP_OVERHEAD + group.length;
        }
        byte[] previous = value == null ? recentItems.remove(item, buffer) : recentItems.put(item, value, buffer);
        count(group, item, previous, -1);
        count(group, item, value, 1);
        if (recentItems.isEmpty()) {
            groups.remove(recentGroup);
            recentItems = null;
            bytes -= GROUP_OVERHEAD + group.length;
        }
    }

    private void count(byte[] group, byte[] item, byte[] value, long sign) {
        if (value != null) {
            size += sign;
            bytes += sign * (ITEM_OVERHEAD + item.length + value.length);
            recordBytes += sign * (RECORD_OVERHEAD + Integer.BYTES + group.length + item.length + value.length);
        }
    }

    @Override
    public List<State.Entry> page(byte[] group, byte[] from, byte[] to, int limit) {
        SortedItems items = to == null ? items(group) : groups.get(new Key(group));
        List<State.Entry> page = items == null ? List.of() : items.page(from, limit);
        while (to != null
                && !page.isEmpty()
                && Arrays.compareUnsigned(page.getLast().item(), to) >= 0) {
            page.removeLast();
        }
        return page;
    }

    @Override
    public long size() {
        return size;
    }

    /** An estimate of the heap in use. */
    long bytes() {
        return bytes;
    }

    /**
     * The size of the items as changelog records. With a smaller figure, a state that only grows would be copied whole
     * after every so many items.
     */
    long recordBytes() {
        return recordBytes;
    }

    void copyTo(Store target) {
        groups.forEach((group, items) -> items.forEach((item, value) -> target.put(group.bytes(), item, value)));
    }

    @Override
    public void save(Path directory) throws IOException {
        try (DataOutputStream out = new DataOutputStream(
                new BufferedOutputStream(Files.newOutputStream(directory.resolve(FILE)), 1 << 16))) {
            out.writeLong(size);
            for (Map.Entry<Key, SortedItems> group : groups.entrySet()) {
                group.getValue().forEach((item, value) -> {
                    write(out, Store.key(group.getKey().bytes(), item));
                    write(out, value);
                });
            }
        }
    }

    private static void write(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /** Passes on the keys and values that {@link #save} has written. */
    static void load(Path directory, BiConsumer<byte[], byte[]> each) throws IOException {
        try (DataInputStream in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(directory.resolve(FILE)), 1 << 16))) {
            for (long left = in.readLong(); left > 0; left--) {
                each.accept(in.readNBytes(in.readInt()), in.readNBytes(in.readInt()));
            }
        }
    }

    @Override
    public void close() {
        groups.clear();
        recentItems = null;
    }
}
