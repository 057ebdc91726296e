package io.millrace.sql.index;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.NavigableMap;

/**
 * Encodes the items that are stored under one key, with their copies. In a unique index that key is known without the row,
 * so a lookup is a point read, for which RocksDB has Bloom filters. A seek would visit each of its levels.
 *
 * <p>The value has, for each item, the length and bytes of what follows the key, and the copies. It lasts only as long as
 * the process.
 */
final class Bucket {

    private Bucket() {}

    /** @param value null for no items */
    static NavigableMap<byte[], Long> decode(byte[] key, byte[] value) {
        NavigableMap<byte[], Long> counts = IndexLayout.newCounts();
        ByteBuffer in = ByteBuffer.wrap(value == null ? new byte[0] : value);
        while (in.hasRemaining()) {
            byte[] item = Arrays.copyOf(key, key.length + in.getInt());
            in.get(item, key.length, item.length - key.length);
            counts.put(item, in.getLong());
        }
        return counts;
    }

    /** Returns null for no items. */
    static byte[] encode(byte[] key, NavigableMap<byte[], Long> counts) {
        int size = 0;
        for (byte[] item : counts.keySet()) {
            size += Integer.BYTES + item.length - key.length + Long.BYTES;
        }
        ByteBuffer out = ByteBuffer.allocate(size);
        counts.forEach((item, copies) -> out.putInt(item.length - key.length)
                .put(item, key.length, item.length - key.length)
                .putLong(copies));
        return size == 0 ? null : out.array();
    }
}
