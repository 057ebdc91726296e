package io.millrace.sql.state;

import io.millrace.sql.type.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** A store on the heap. */
final class HeapStore implements Store {

    static final String FILE = "entries";
    private static final int ITEM_OVERHEAD = 80;
    private static final int GROUP_OVERHEAD = 120;

    private final Map<Bytes, TreeMap<byte[], byte[]>> groups = new HashMap<>();
    private long size;
    private long bytes;

    @Override
    public byte[] get(byte[] group, byte[] item) {
        TreeMap<byte[], byte[]> items = groups.get(new Bytes(group));
        return items == null ? null : items.get(item);
    }

    @Override
    public void put(byte[] group, byte[] item, byte[] value) {
        Bytes name = new Bytes(group);
        TreeMap<byte[], byte[]> items = groups.get(name);
        if (items == null) {
            items = new TreeMap<>(Arrays::compareUnsigned);
            groups.put(name, items);
            bytes += GROUP_OVERHEAD + group.length;
        }
        byte[] previous = value == null ? items.remove(item) : items.put(item, value);
        count(item, previous, -1);
        count(item, value, 1);
        if (items.isEmpty()) {
            groups.remove(name);
            bytes -= GROUP_OVERHEAD + group.length;
        }
    }

    private void count(byte[] item, byte[] value, long sign) {
        if (value != null) {
            size += sign;
            bytes += sign * (ITEM_OVERHEAD + item.length + value.length);
        }
    }

    @Override
    public List<State.Entry> page(byte[] group, byte[] from, int limit) {
        TreeMap<byte[], byte[]> items = groups.get(new Bytes(group));
        if (items == null) {
            return List.of();
        }
        List<State.Entry> page = new ArrayList<>(Math.min(limit, items.size()));
        for (Map.Entry<byte[], byte[]> entry : (from.length == 0 ? items : items.tailMap(from)).entrySet()) {
            page.add(new State.Entry(entry.getKey(), entry.getValue()));
            if (page.size() == limit) {
                break;
            }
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

    void copyTo(Store target) {
        groups.forEach((group, items) -> items.forEach((item, value) -> target.put(group.value(), item, value)));
    }

    @Override
    public void save(Path directory) throws IOException {
        try (DataOutputStream out = new DataOutputStream(
                new BufferedOutputStream(Files.newOutputStream(directory.resolve(FILE)), 1 << 16))) {
            out.writeLong(size);
            for (Map.Entry<Bytes, TreeMap<byte[], byte[]>> group : groups.entrySet()) {
                for (Map.Entry<byte[], byte[]> item : group.getValue().entrySet()) {
                    write(out, Store.key(group.getKey().value(), item.getKey()));
                    write(out, item.getValue());
                }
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
    }
}
