package io.millrace.hosted.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.kstream.internals.SessionWindow;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.internals.SessionKeySchema;

/** A session store on the heap. */
final class HeapSessionStore extends SegmentedHeapStore implements SessionStore<Bytes, byte[]> {

    /**
     * The minimum segment interval, as in Kafka Streams. With caching enabled, a late record may still merge into a
     * session that is older than the retention period.
     */
    private static final long MIN_SEGMENT_INTERVAL_MS = 60_000;

    HeapSessionStore(String name, long retention, boolean cached) {
        super(
                name,
                new TimeSegments(retention, Math.max(retention / 2, MIN_SEGMENT_INTERVAL_MS), !cached),
                cached,
                ChangelogFormats.PLAIN);
    }

    private static Windowed<Bytes> session(TimedEntry entry) {
        return new Windowed<>(entry.key, new SessionWindow(entry.tieBreaker, entry.time));
    }

    @Override
    Bytes serializeKey(TimedEntry entry) {
        return SessionKeySchema.toBinary(entry.key, entry.tieBreaker, entry.time);
    }

    @Override
    void restore(byte[] key, byte[] value) {
        int end = key.length - 2 * Long.BYTES;
        ByteBuffer times = ByteBuffer.wrap(key, end, key.length - end);
        long time = times.getLong();
        restore(Bytes.wrap(Arrays.copyOf(key, end)), time, times.getLong(), value);
    }

    @Override
    public void put(Windowed<Bytes> session, byte[] aggregate) {
        put(session.key(), session.window().end(), session.window().start(), aggregate);
    }

    @Override
    public void remove(Windowed<Bytes> session) {
        put(session, null);
    }

    @Override
    public byte[] fetchSession(Bytes key, long start, long end) {
        return get(key, end, start);
    }

    private KeyValueIterator<Windowed<Bytes>, byte[]> sessions(Supplier<List<TimedEntry>> query, boolean backward) {
        return new SnapshotIterator<>(this, query, backward, HeapSessionStore::session);
    }

    private List<TimedEntry> find(Bytes keyFrom, Bytes keyTo, long earliestEnd, long latestStart) {
        return entriesBetween(keyFrom, keyTo, earliestEnd, Long.MAX_VALUE).stream()
                .filter(entry -> entry.tieBreaker <= latestStart)
                .toList();
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> findSessions(long earliestEnd, long latestEnd) {
        return sessions(() -> entriesBetween(null, null, earliestEnd, latestEnd), false);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> findSessions(Bytes key, long earliestEnd, long latestStart) {
        return sessions(() -> find(key, key, earliestEnd, latestStart), false);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFindSessions(
            Bytes key, long earliestEnd, long latestStart) {
        return sessions(() -> find(key, key, earliestEnd, latestStart), true);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> findSessions(
            Bytes keyFrom, Bytes keyTo, long earliestEnd, long latestStart) {
        return sessions(() -> find(keyFrom, keyTo, earliestEnd, latestStart), false);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFindSessions(
            Bytes keyFrom, Bytes keyTo, long earliestEnd, long latestStart) {
        return sessions(() -> find(keyFrom, keyTo, earliestEnd, latestStart), true);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> fetch(Bytes key) {
        return findSessions(key, 0, Long.MAX_VALUE);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetch(Bytes key) {
        return backwardFindSessions(key, 0, Long.MAX_VALUE);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> fetch(Bytes keyFrom, Bytes keyTo) {
        return findSessions(keyFrom, keyTo, 0, Long.MAX_VALUE);
    }

    @Override
    public KeyValueIterator<Windowed<Bytes>, byte[]> backwardFetch(Bytes keyFrom, Bytes keyTo) {
        return backwardFindSessions(keyFrom, keyTo, 0, Long.MAX_VALUE);
    }
}
