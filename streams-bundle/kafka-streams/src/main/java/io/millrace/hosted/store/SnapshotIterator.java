package io.millrace.hosted.store;

import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.state.KeyValueIterator;
import org.apache.kafka.streams.state.WindowStoreIterator;

/**
 * Iterates over a copy of the matching entries of a window or session store. As with RocksDB, the copy is made at the
 * first use of the iterator, so only updates before that are visible. Entries do not expire from an open iterator.
 */
class SnapshotIterator<K> implements KeyValueIterator<K, byte[]> {

    private final SegmentedHeapStore store;
    private final Supplier<List<TimedEntry>> query;
    private final boolean backward;
    private final Function<TimedEntry, K> key;
    private final List<TimedEntry> initialEntries;
    private final long initialUpdates;
    private final boolean wasOpen;
    /** Null until the first use. */
    private List<KeyValue<K, byte[]>> snapshot;

    private int next;

    /** @param query returns the matching entries in the store's forward order */
    SnapshotIterator(
            SegmentedHeapStore store, Supplier<List<TimedEntry>> query, boolean backward, Function<TimedEntry, K> key) {
        this.store = store;
        this.query = query;
        this.backward = backward;
        this.key = key;
        this.initialEntries = query.get();
        this.initialUpdates = store.uncachedUpdates();
        this.wasOpen = store.isOpen();
    }

    /** The variant whose keys are window start times. */
    static final class ByTime extends SnapshotIterator<Long> implements WindowStoreIterator<byte[]> {

        ByTime(SegmentedHeapStore store, Supplier<List<TimedEntry>> query, boolean backward) {
            super(store, query, backward, entry -> entry.time);
        }
    }

    private List<KeyValue<K, byte[]>> copy() {
        List<TimedEntry> entries = store.uncachedUpdates() == initialUpdates
                ? initialEntries
                : Stream.concat(initialEntries.stream(), query.get().stream())
                        .distinct()
                        .sorted(store::compare)
                        .toList();
        List<KeyValue<K, byte[]>> copy = new ArrayList<>(entries.size());
        for (TimedEntry entry : backward ? entries.reversed() : entries) {
            if (entry.value != null) {
                copy.add(new KeyValue<>(key.apply(entry), entry.value.clone()));
            }
        }
        return copy;
    }

    @Override
    public boolean hasNext() {
        if (snapshot == null) {
            snapshot = copy();
        }
        boolean closedMeanwhile = wasOpen && !store.isOpen();
        return next < snapshot.size() && !closedMeanwhile;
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
