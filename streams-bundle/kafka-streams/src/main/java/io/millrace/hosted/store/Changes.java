package io.millrace.hosted.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.state.internals.CacheFlushListener;

/**
 * Buffers a store's changes since the last commit, and acts as both record cache and changelog writer. With caching
 * enabled, changes are forwarded downstream once per key and commit, in the order of their last update. The changelog
 * always receives only the last value of each key.
 */
final class Changes {

    /** Converts a store entry to a changelog record. */
    interface Format {

        /** Returns the key of the changelog record. */
        Bytes key(Change change);

        /** Returns the value of the changelog record. */
        byte[] value(byte[] value);

        /** @param updateTimestamp the timestamp of the input record that caused the last update */
        long timestamp(byte[] value, long update);
    }

    private static final Position NOWHERE = Position.emptyPosition();
    private static final RecordHeaders NO_HEADERS = new RecordHeaders();

    static {
        NO_HEADERS.setReadOnly();
    }

    private final String store;
    private final boolean cached;
    private final Format format;
    private final List<Change> unlogged = new ArrayList<>();
    private InternalProcessorContext<?, ?> context;
    private Consumer<Change> gone;
    private boolean logged = true;
    private boolean atOnce;
    private CacheFlushListener<byte[], byte[]> listener;
    private boolean withOld;
    /** The head and tail of the list of changes to forward. */
    private Change first;
    private Change last;

    Changes(String store, boolean cached, Format format) {
        this.store = store;
        this.cached = cached;
        this.format = format;
    }

    /** @param deleteListener called for each deleted entry after its tombstone is written to the changelog */
    void open(InternalProcessorContext<?, ?> toContext, Consumer<Change> whenGone) {
        context = toContext;
        gone = whenGone;
    }

    /** Forwards each update immediately, like a record cache of size 0. */
    void sendAtOnce() {
        atOnce = true;
    }

    /** Disables the changelog. The store has none, or its source topic serves as the changelog. */
    void logNothing() {
        logged = false;
    }

    boolean listen(CacheFlushListener<byte[], byte[]> toListener, boolean withOldValues) {
        listener = toListener;
        withOld = withOldValues;
        return cached;
    }

    /**
     * Records an update.
     *
     * @param key      the key to pass to the flush listener
     * @param oldValue the old value for the flush listener; ignored if an earlier update is still to be forwarded
     */
    void put(Bytes key, Cell cell, byte[] before, byte[] value) {
        Change change = cell.change;
        if (change == null) {
            change = new Change(key, cell);
            cell.change = change;
            if (!cached || atOnce) {
                unlogged.add(change);
            }
        }
        change.record = context.recordContext();
        if (cached) {
            if (change.unsent) {
                unlink(change);
            } else {
                change.unsent = true;
                change.before = before;
            }
            change.previous = last;
            if (last == null) {
                first = change;
            } else {
                last.next = change;
            }
            last = change;
        }
        cell.value = value;
        if (atOnce) {
            send();
        }
    }

    private void unlink(Change change) {
        if (change.previous == null) {
            first = change.next;
        } else {
            change.previous.next = change.next;
        }
        if (change.next == null) {
            last = change.previous;
        } else {
            change.next.previous = change.previous;
        }
        change.previous = null;
        change.next = null;
    }

    /**
     * Forwards the pending changes, and writes each to the changelog in the same pass. Also forwards any updates that
     * downstream processors make to this store meanwhile.
     */
    void send() {
        while (first != null) {
            Change change = first;
            unlink(change);
            change.unsent = false;
            byte[] value = change.cell.value;
            byte[] before = change.before;
            change.before = null;
            if (listener != null && (value != null || before != null)) {
                send(change, value, before);
            }
            if (!atOnce && !change.unsent) {
                log(change);
            }
        }
    }

    private void send(Change change, byte[] value, byte[] before) {
        ProcessorRecordContext current = context.recordContext();
        try {
            context.setRecordContext(change.record);
            listener.apply(new Record<>(change.key.get(), new org.apache.kafka.streams.kstream.internals.Change<>(value, withOld ? before : null),
                    change.record.timestamp(), change.record.headers()));
        } finally {
            context.setRecordContext(current);
        }
    }

    /** Writes the remaining changes to the changelog. */
    void log() {
        unlogged.forEach(this::log);
        unlogged.clear();
    }

    private void log(Change change) {
        byte[] value = change.cell.value;
        if (logged && (value != null || change.stored)) {
            context.logChange(store, format.key(change), value == null ? null : format.value(value),
                    format.timestamp(value, change.record.timestamp()), NO_HEADERS, NOWHERE);
        }
        change.cell.change = null;
        if (value == null) {
            gone.accept(change);
        }
    }
}
