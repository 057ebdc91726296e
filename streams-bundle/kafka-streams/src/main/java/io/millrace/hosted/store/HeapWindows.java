package io.millrace.hosted.store;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.TimeWindow;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.WindowStore;
import org.apache.kafka.streams.state.WindowStoreIterator;
import org.apache.kafka.streams.state.internals.WindowKeySchema;

/** A window store on the heap. With duplicates retained, it buffers one side of a stream-stream join. */
class HeapWindows extends TimedStore implements WindowStore<Bytes, byte[]> {

    /** Segments per retention period. More segments free expired entries sooner but make fetches slower. */
    private static final int SEGMENTS = 4;

    private final long size;
    private final boolean duplicates;
    private int number;

    /** @param retainDuplicates whether a key may have several values with the same timestamp */
    HeapWindows(String name, long retention, long size, boolean duplicates, boolean cached, Changes.Format format) {
        super(name, new Timeline(retention, Math.max(1, retention / SEGMENTS), true), cached, format);
        this.size = size;
        this.duplicates = duplicates;
    }

    @Override
    Bytes binary(TimedCell cell) {
        return WindowKeySchema.toStoreKeyBinary(cell.key, cell.time, (int) cell.minor);
    }

    @Override
    void restore(byte[] key, byte[] value) {
        int end = key.length - Long.BYTES - Integer.BYTES;
        ByteBuffer times = ByteBuffer.wrap(key, end, key.length - end);
        long time = times.getLong();
        int found = times.getInt();
        number = Math.max(number, found);
        restore(Bytes.wrap(Arrays.copyOf(key, end)), time, found, value);
    }

    @Override
    public void put(Bytes key, byte[] value, long start) {
        if (!duplicates) {
            put(key, start, 0, value);
        } else if (value != null) {
            number = number + 1 & Integer.MAX_VALUE;
            put(key, start, number, value);
        }
    }

    @Override
    public byte[] fetch(Bytes key, long start) {
        return get(key, start, 0);
    }

    @Override
    public WindowStoreIterator<byte[]> fetch(Bytes key, long from, long to) {
        return new Found.Times(timeline.of(key, from, to));
    }

    @Override
    public WindowStoreIterator<byte[]> backwardFetch(Bytes key, long from, long to) {
        return new Found.Times(timeline.of(key, from, to).reversed());
    }

    private KeyValueIterator<Windowed<Bytes>, byte[]> windows(List<TimedCell> cells) {
        return Found.windows(cells, cell -> new Windowed<>(cell.key, new TimeWindow(cell.time, cell.time + size < 0 ? Long.MAX_VALUE : cell.time + size)));
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> fetch(Bytes keyFrom, Bytes keyTo, long from, long to) {
        return windows(timeline.of(keyFrom, keyTo, from, to));
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetch(Bytes keyFrom, Bytes keyTo, long from, long to) {
        return windows(timeline.of(keyFrom, keyTo, from, to).reversed());
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> fetchAll(long from, long to) {
        return fetch(null, null, from, to);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetchAll(long from, long to) {
        return backwardFetch(null, null, from, to);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> all() {
        return fetch(null, null, 0, Long.MAX_VALUE);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardAll() {
        return backwardFetch(null, null, 0, Long.MAX_VALUE);
    }
}
