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
class Found<K> implements KeyValueIterator<K, byte[]> {

    private final List<KeyValue<K, byte[]>> found;
    private int next;

    Found(List<TimedCell> cells, Function<TimedCell, K> key) {
        this.found = cells.stream().map(cell -> new KeyValue<>(key.apply(cell), cell.value.clone())).toList();
    }

    /** The variant whose keys are window start times. */
    static final class Times extends Found<Long> implements WindowStoreIterator<byte[]> {

        Times(List<TimedCell> cells) {
            super(cells, cell -> cell.time);
        }
    }

    /** Returns an iterator whose keys are windows or sessions. */
    static KeyValueIterator<Windowed<Bytes>, byte[]> windows(List<TimedCell> cells, Function<TimedCell, Windowed<Bytes>> window) {
        return new Found<>(cells, window);
    }

    @Override
    public boolean hasNext() {
        return next < found.size();
    }

    @Override
    public KeyValue<K, byte[]> next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return found.get(next++);
    }

    @Override
    public K peekNextKey() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return found.get(next).key;
    }

    @Override
    public void close() {
        // There are no resources to release.
    }
}
