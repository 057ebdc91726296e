package io.millrace.sql.state;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** Values by group and item. The items of a group are sorted as unsigned bytes. For one thread; arrays are never modified. */
interface Store extends AutoCloseable {

    /** Returns null if there is no value. */
    byte[] get(byte[] group, byte[] item);

    /** @param value null deletes the item */
    void put(byte[] group, byte[] item, byte[] value);

    /**
     * Returns the first items of a group, starting at {@code from}.
     *
     * @param to the first item to leave out, or null. With one, threads may call this at once while none does anything else
     */
    List<State.Entry> page(byte[] group, byte[] from, byte[] to, int limit);

    /** An estimate of the number of items. */
    long size();

    void save(Path directory) throws IOException;

    @Override
    void close();

    /** Joins a group and an item. It is the key in changelogs, checkpoints and RocksDB, so it never changes. */
    static byte[] key(byte[] group, byte[] item) {
        return ByteBuffer.allocate(Integer.BYTES + group.length + item.length)
                .putInt(group.length)
                .put(group)
                .put(item)
                .array();
    }
}
