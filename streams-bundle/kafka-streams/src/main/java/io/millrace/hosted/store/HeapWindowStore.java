package io.millrace.hosted.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.TimeWindow;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.WindowStore;
import org.apache.kafka.streams.state.WindowStoreIterator;
import org.apache.kafka.streams.state.internals.WindowKeySchema;

/** A window store on the heap. With duplicates retained, it buffers one side of a stream-stream join. */
class HeapWindowStore extends SegmentedHeapStore implements WindowStore<Bytes, byte[]> {

    /** Segments per retention period. More segments free expired entries sooner but make fetches slower. */
    private static final int SEGMENTS = 4;

    private final long windowSize;
    private final boolean retainDuplicates;
    private int sequence;

    /** @param retainDuplicates whether a key may have several values with the same timestamp */
    HeapWindowStore(
            String name,
            long retention,
            long windowSize,
            boolean retainDuplicates,
            boolean cached,
            ChangeBuffer.Format format) {
        super(name, new TimeSegments(retention, Math.max(1, retention / SEGMENTS), true), cached, format);
        this.windowSize = windowSize;
        this.retainDuplicates = retainDuplicates;
    }

    @Override
    Bytes serializeKey(TimedEntry entry) {
        return WindowKeySchema.toStoreKeyBinary(entry.key, entry.time, (int) entry.tieBreaker);
    }

    @Override
    void restore(byte[] key, byte[] value) {
        int end = key.length - Long.BYTES - Integer.BYTES;
        ByteBuffer times = ByteBuffer.wrap(key, end, key.length - end);
        long time = times.getLong();
        int restoredSequence = times.getInt();
        sequence = Math.max(sequence, restoredSequence);
        restore(Bytes.wrap(Arrays.copyOf(key, end)), time, restoredSequence, value);
    }

    @Override
    long sequence() {
        return sequence;
    }

    @Override
    public void put(Bytes key, byte[] value, long start) {
        if (!retainDuplicates) {
            put(key, start, 0, value);
        } else if (value != null) {
            sequence = sequence + 1 & Integer.MAX_VALUE;
            put(key, start, sequence, value);
        }
    }

    @Override
    public byte[] fetch(Bytes key, long start) {
        return get(key, start, 0);
    }

    @Override
    public WindowStoreIterator<byte[]> fetch(Bytes key, long from, long to) {
        return new SnapshotIterator.ByTime(this, () -> segments.fetch(key, from, to), false);
    }

    @Override
    public WindowStoreIterator<byte[]> backwardFetch(Bytes key, long from, long to) {
        return new SnapshotIterator.ByTime(this, () -> segments.fetch(key, from, to), true);
    }

    private KeyValueIterator<Windowed<Bytes>, byte[]> windows(
            Bytes keyFrom, Bytes keyTo, long from, long to, boolean backward) {
        return new SnapshotIterator<>(
                this,
                () -> entriesBetween(keyFrom, keyTo, from, to),
                backward,
                entry -> new Windowed<>(
                        entry.key,
                        new TimeWindow(
                                entry.time, entry.time + windowSize < 0 ? Long.MAX_VALUE : entry.time + windowSize)));
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> fetch(Bytes keyFrom, Bytes keyTo, long from, long to) {
        return windows(keyFrom, keyTo, from, to, false);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetch(Bytes keyFrom, Bytes keyTo, long from, long to) {
        return windows(keyFrom, keyTo, from, to, true);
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
