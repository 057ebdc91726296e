package io.millrace.hosted.store;

import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.kstream.Windowed;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.WindowStoreIterator;

/** Iterates over a copy of the matching entries, so later updates of the store are not visible. */
class SnapshotIterator<K> implements KeyValueIterator<K, byte[]> {

    private final List<KeyValue<K, byte[]>> snapshot;
    private int next;

    SnapshotIterator(List<TimedEntry> entries, Function<TimedEntry, K> key) {
        this.snapshot = entries.stream()
                .map(entry -> new KeyValue<>(key.apply(entry), entry.value.clone()))
                .toList();
    }

    /** The variant whose keys are window start times. */
    static final class ByTime extends SnapshotIterator<Long> implements WindowStoreIterator<byte[]> {

        ByTime(List<TimedEntry> entries) {
            super(entries, entry -> entry.time);
        }
    }

    /** Returns an iterator whose keys are windows or sessions. */
    static KeyValueIterator<Windowed<Bytes>, byte[]> windows(
            List<TimedEntry> entries, Function<TimedEntry, Windowed<Bytes>> window) {
        return new SnapshotIterator<>(entries, window);
    }

    @Override
    public boolean hasNext() {
        return next < snapshot.size();
    }

    @Override
    public KeyValue<K, byte[]> next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return snapshot.get(next++);
    }

    @Override
    public K peekNextKey() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return snapshot.get(next).key;
    }

    @Override
    public void close() {
        // There are no resources to release.
    }
}
