package io.millrace.hosted.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.ProcessorRecordContext;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.QueryResult;
import org.apache.kafka.streams.state.internals.CacheFlushListener;
import org.apache.kafka.streams.state.internals.StoreQueryUtils;

/**
 * Buffers a store's changes since the last commit, and acts as both record cache and changelog writer. With caching
 * enabled, changes are forwarded downstream once per key and commit, in the order of their last update. The changelog
 * receives only the last value of each key, unless {@link #keepHistory} was called.
 */
final class ChangeBuffer {

    /** Converts a store entry to a changelog record. */
    interface Format {

        /** Returns the key of the changelog record. */
        Bytes key(PendingChange change);

        /** Returns the value of the changelog record. */
        byte[] value(byte[] value);

        /** @param updateTimestamp the timestamp of the input record that caused the last update */
        long timestamp(byte[] value, long updateTimestamp);
    }

    static final int REPORT_BYTES = 1024 * 1024;

    private static final Position EMPTY_POSITION = Position.emptyPosition();
    private static final RecordHeaders NO_HEADERS = new RecordHeaders();

    static {
        NO_HEADERS.setReadOnly();
    }

    private final String store;
    private final boolean cached;
    private final Format format;
    private final List<PendingChange> unlogged = new ArrayList<>();
    private final StorePosition position = new StorePosition();
    private InternalProcessorContext<?, ?> context;
    private Consumer<PendingChange> onDelete;
    private Runnable growthListener = () -> {};
    private long unreportedBytes;
    private boolean logged = true;
    private boolean forwardImmediately;
    private boolean keepsHistory;
    private CacheFlushListener<byte[], byte[]> listener;
    private boolean sendOldValues;
    /** The head and tail of the list of changes to forward. */
    private PendingChange head;

    private PendingChange tail;

    ChangeBuffer(String store, boolean cached, Format format) {
        this.store = store;
        this.cached = cached;
        this.format = format;
    }

    /** @param deleteListener called for each deleted entry after its tombstone is written to the changelog */
    void open(InternalProcessorContext<?, ?> processorContext, Consumer<PendingChange> deleteListener) {
        context = processorContext;
        onDelete = deleteListener;
    }

    /** Forwards each update immediately, like a record cache of size 0. */
    void enableImmediateForwarding() {
        forwardImmediately = true;
    }

    /**
     * Writes every update to the changelog unless the store is caching, as Kafka Streams does. A key-value store that is
     * later replaced by a versioned one takes its history from there.
     */
    void keepHistory() {
        keepsHistory = true;
    }

    /** Disables the changelog. The store has none, or its source topic serves as the changelog. */
    void disableLogging() {
        logged = false;
    }

    /** Returns whether updates wait in the cache until the next flush. */
    boolean isCaching() {
        return cached && !forwardImmediately;
    }

    Position position() {
        return position.get();
    }

    /** Serves a query of {@code KafkaStreams.query} through the store's own read methods. */
    <R> QueryResult<R> query(StateStore store, Query<R> query, PositionBound bound, QueryConfig config) {
        return StoreQueryUtils.handleBasicQueries(query, bound, config, store, position(), context);
    }

    void onGrowth(Runnable callback) {
        growthListener = callback;
    }

    boolean setFlushListener(CacheFlushListener<byte[], byte[]> flushListener, boolean withOldValues) {
        listener = flushListener;
        sendOldValues = withOldValues;
        return cached;
    }

    /**
     * Records an update.
     *
     * @param key      the key to pass to the flush listener
     * @param oldValue the old value for the flush listener; ignored if an earlier update is still to be forwarded
     */
    void put(Bytes key, StoreEntry entry, byte[] oldValue, byte[] value) {
        PendingChange change = entry.change;
        if (change == null) {
            change = new PendingChange(key, entry);
            entry.change = change;
            if (!cached || forwardImmediately) {
                unlogged.add(change);
            }
        } else if (keepsHistory && !isCaching()) {
            log(change);
        }
        change.recordContext = context.recordContext();
        position.advance(change.recordContext);
        if (cached) {
            if (change.awaitingForward) {
                unlink(change);
            } else {
                change.awaitingForward = true;
                change.oldValue = oldValue;
            }
            change.previous = tail;
            if (tail == null) {
                head = change;
            } else {
                tail.next = change;
            }
            tail = change;
        }
        entry.value = value;
        reportGrowth(key.get(), value);
        if (forwardImmediately) {
            forward();
        }
    }

    /** Counts a stored entry, and calls the growth listener if it is time. */
    void reportGrowth(byte[] key, byte[] value) {
        unreportedBytes += StoreEntry.heapBytes(key.length, value);
        if (unreportedBytes >= REPORT_BYTES) {
            unreportedBytes = 0;
            growthListener.run();
        }
    }

    private void unlink(PendingChange change) {
        if (change.previous == null) {
            head = change.next;
        } else {
            change.previous.next = change.next;
        }
        if (change.next == null) {
            tail = change.previous;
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
    void forward() {
        while (head != null) {
            PendingChange change = head;
            unlink(change);
            change.awaitingForward = false;
            byte[] value = change.entry.value;
            byte[] oldValue = change.oldValue;
            change.oldValue = null;
            if (listener != null && (value != null || oldValue != null)) {
                forward(change, value, oldValue);
            }
            if (!forwardImmediately && !change.awaitingForward) {
                writeChangelog(change);
            }
        }
    }

    private void forward(PendingChange change, byte[] value, byte[] oldValue) {
        ProcessorRecordContext current = context.recordContext();
        try {
            context.setRecordContext(change.recordContext);
            listener.apply(new Record<>(
                    change.key.get(),
                    new org.apache.kafka.streams.kstream.internals.Change<>(value, sendOldValues ? oldValue : null),
                    change.recordContext.timestamp(),
                    change.recordContext.headers()));
        } finally {
            context.setRecordContext(current);
        }
    }

    /** Writes the remaining changes to the changelog. */
    void writeChangelog() {
        unlogged.forEach(this::writeChangelog);
        unlogged.clear();
    }

    private void writeChangelog(PendingChange change) {
        log(change);
        change.entry.change = null;
        if (change.entry.value == null) {
            onDelete.accept(change);
        }
    }

    private void log(PendingChange change) {
        byte[] value = change.entry.value;
        if (logged && (value != null || change.inChangelog)) {
            context.logChange(
                    store,
                    format.key(change),
                    value == null ? null : format.value(value),
                    format.timestamp(value, change.recordContext.timestamp()),
                    NO_HEADERS,
                    EMPTY_POSITION);
            change.inChangelog = value != null;
        }
    }
}
