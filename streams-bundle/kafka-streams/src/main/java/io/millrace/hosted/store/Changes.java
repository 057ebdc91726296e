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
 * The changes of a store since the last commit. If the store has a cache, they are handed on once per key and commit, in the order of their last updates;
 * the changelog gets the last value of each key in any case.
 */
final class Changes {

    /** What a changelog's record is made of. */
    interface Format {

        /** In the changelog. */
        Bytes key(Change change);

        /** In the changelog. */
        byte[] value(byte[] value);

        /** @param update of the record that made the last change */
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
    /** Ends of the list of those that are to be handed on. */
    private Change first;
    private Change last;

    Changes(String store, boolean cached, Format format) {
        this.store = store;
        this.cached = cached;
        this.format = format;
    }

    /** @param whenGone told about each cell that has no value any more, once that is in the changelog */
    void open(InternalProcessorContext<?, ?> toContext, Consumer<Change> whenGone) {
        context = toContext;
        gone = whenGone;
    }

    /** Hands on each update, as a cache without room does. */
    void sendAtOnce() {
        atOnce = true;
    }

    /** Writes no changelog: there is none, or others write it, as with a table that is read from a topic. */
    void logNothing() {
        logged = false;
    }

    boolean listen(CacheFlushListener<byte[], byte[]> toListener, boolean withOldValues) {
        listener = toListener;
        withOld = withOldValues;
        return cached;
    }

    /**
     * To be called for each update.
     *
     * @param key    by which the listener knows it
     * @param before what the listener is to know as the old value, if it has not been told of another since the last commit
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

    /** Hands on what waits for it, and writes it to the changelog while it is at hand. What that changes in this store is handed on, too. */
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

    /** Writes to the changelog what is not there yet. */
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
