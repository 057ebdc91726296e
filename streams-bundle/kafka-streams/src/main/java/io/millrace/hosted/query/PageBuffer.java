package io.millrace.hosted.query;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Window;

/** Keeps the first entries after a cursor, from entries that arrive in any order. Not thread-safe. */
final class PageBuffer {

    /** Bounds the heap that one query takes. A page has at least one entry. */
    private static final long MAX_BYTES = 4 << 20;

    /** @param window null in a key-value store */
    record RawEntry(StorePartition source, Bytes key, Window window, byte[] value) {

        long bytes() {
            return (long) key.get().length + value.length;
        }
    }

    private final NavigableMap<String, RawEntry> entries = new TreeMap<>();
    private final String after;
    private final int limit;
    private long bytes;

    /** The lowest cursor that did not fit, or null. */
    private String overflow;

    /** @param after null to start at the first entry */
    PageBuffer(String after, int limit) {
        this.after = after;
        this.limit = limit;
    }

    /** Returns false if this entry and all higher ones are beyond the page. */
    boolean offer(String cursor, RawEntry entry) {
        if (overflow != null && cursor.compareTo(overflow) >= 0) {
            return false;
        }
        if (after == null || cursor.compareTo(after) > 0) {
            entries.put(cursor, entry);
            bytes += entry.bytes();
        }
        while (entries.size() > limit || (bytes > MAX_BYTES && entries.size() > 1)) {
            Map.Entry<String, RawEntry> last = entries.pollLastEntry();
            overflow = last.getKey();
            bytes -= last.getValue().bytes();
        }
        return !cursor.equals(overflow);
    }

    NavigableMap<String, RawEntry> entries() {
        return entries;
    }

    boolean hasMore() {
        return overflow != null;
    }
}
