package io.millrace.hosted.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.RecordBatchingStateRestoreCallback;
import org.apache.kafka.streams.processor.internals.metrics.TaskMetrics;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.query.PositionBound;
import org.apache.kafka.streams.query.Query;
import org.apache.kafka.streams.query.QueryConfig;
import org.apache.kafka.streams.query.QueryResult;
import org.apache.kafka.streams.state.internals.CacheFlushListener;
import org.apache.kafka.streams.state.internals.CachedStateStore;

/** The base class of the window and session stores. */
abstract class SegmentedHeapStore implements CachedStateStore<byte[], byte[]>, HeapStore {

    final TimeSegments segments;
    private final String name;
    private final ChangeBuffer changes;
    private Sensor droppedRecordsSensor;
    private boolean open;
    /** The time span within which iterators order entries by key. */
    private long orderInterval = 1;

    private long uncachedUpdates;

    SegmentedHeapStore(String name, TimeSegments segments, boolean cached, ChangeBuffer.Format format) {
        this.name = name;
        this.segments = segments;
        this.changes = new ChangeBuffer(name, cached, format);
    }

    /** Returns the entry's serialized key, as the changelog and the flush listener expect it. */
    abstract Bytes serializeKey(TimedEntry entry);

    /** Restores one changelog record. */
    abstract void restore(byte[] key, byte[] value);

    final void restore(Bytes key, long time, long tieBreaker, byte[] value) {
        if (segments.observe(time)) {
            TimedEntry entry = segments.getOrCreate(key, time, tieBreaker);
            segments.updateHeapUsage(entry, value);
            entry.value = value;
            if (value == null) {
                segments.remove(entry);
            }
        }
    }

    /** Returns the highest sequence number that was used, or 0 if the store has none. */
    long sequence() {
        return 0;
    }

    @Override
    public final void save(EntryFile file) throws IOException {
        if (segments.observedStreamTime() >= 0) {
            // This tombstone restores the stream time and the sequence number, even if their entries were deleted.
            TimedEntry marker = new TimedEntry(Bytes.wrap(Bytes.EMPTY), segments.observedStreamTime(), sequence());
            file.write(serializeKey(marker).get(), null);
        }
        List<TimedEntry> entries = new ArrayList<>();
        for (Collection<TimedEntry> segment : segments.newestEntries()) {
            for (TimedEntry newest : segment) {
                for (TimedEntry entry = newest; entry != null; entry = entry.older) {
                    entries.add(entry);
                }
                // Oldest first, so that loading inserts each entry at the head of its list.
                while (!entries.isEmpty()) {
                    TimedEntry entry = entries.removeLast();
                    file.write(serializeKey(entry).get(), entry.value);
                }
            }
        }
    }

    @Override
    public final void load(byte[] key, byte[] value) {
        restore(key, value);
        changes.reportGrowth(key, value);
    }

    final void put(Bytes key, long time, long tieBreaker, byte[] value) {
        if (!segments.observe(time)) {
            droppedRecordsSensor.record();
            return;
        }
        TimedEntry entry =
                value == null ? segments.find(key, time, tieBreaker) : segments.getOrCreate(key, time, tieBreaker);
        if (entry != null) {
            if (!changes.isCaching()) {
                uncachedUpdates++;
            }
            segments.updateHeapUsage(entry, value);
            changes.put(
                    entry.change == null ? serializeKey(entry) : entry.change.key,
                    entry,
                    segments.isWithinRetention(time) ? entry.value : null,
                    value);
        }
    }

    final byte[] get(Bytes key, long time, long tieBreaker) {
        TimedEntry entry = segments.find(key, time, tieBreaker);
        return entry == null || entry.value == null ? null : entry.value.clone();
    }

    /** Orders entries like a RocksDB store with this segment interval, instead of by time like an in-memory store. */
    final void orderByKeyWithin(long segmentInterval) {
        orderInterval = segmentInterval;
    }

    /** Defines the forward order of iterators. */
    final int compare(TimedEntry left, TimedEntry right) {
        int order = Long.compare(left.time / orderInterval, right.time / orderInterval);
        if (order != 0) {
            return order;
        }
        // RocksDB compares key and time together, which matters if one key is a prefix of the other.
        if (orderInterval > 1 && left.key.get().length != right.key.get().length) {
            return serializeKey(left).compareTo(serializeKey(right));
        }
        order = left.key.compareTo(right.key);
        order = order != 0 ? order : Long.compare(left.time, right.time);
        return order != 0 ? order : Long.compare(left.tieBreaker, right.tieBreaker);
    }

    /** Returns the entries in a key range and time range, in forward order. A null key leaves that end unbounded. */
    final List<TimedEntry> entriesBetween(Bytes keyFrom, Bytes keyTo, long from, long to) {
        if (KeyRange.warnIfReversed(name, keyFrom, keyTo)) {
            return List.of();
        }
        List<TimedEntry> entries = segments.fetch(keyFrom, keyTo, from, to);
        entries.sort(this::compare);
        return entries;
    }

    /** Counts the updates that bypass the cache. Only these are visible to an iterator that is already open. */
    final long uncachedUpdates() {
        return uncachedUpdates;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final void init(StateStoreContext context, StateStore root) {
        InternalProcessorContext<?, ?> internal = (InternalProcessorContext<?, ?>) context;
        changes.open(internal, deleted -> segments.remove((TimedEntry) deleted.entry));
        droppedRecordsSensor = TaskMetrics.droppedRecordsSensor(
                Thread.currentThread().getName(), context.taskId().toString(), internal.metrics());
        context.register(root, (RecordBatchingStateRestoreCallback)
                records -> records.forEach(record -> restore(record.key(), record.value())));
        open = true;
    }

    @Override
    public final boolean setFlushListener(CacheFlushListener<byte[], byte[]> listener, boolean sendOldValues) {
        return changes.setFlushListener(listener, sendOldValues);
    }

    @Override
    public final void flushCache() {
        changes.forward();
    }

    @Override
    public final void clearCache() {
        // Only needed when an active task becomes a standby task.
    }

    @Override
    public final void writeChangelog() {
        changes.writeChangelog();
    }

    @Override
    public final void enableImmediateForwarding() {
        changes.enableImmediateForwarding();
    }

    @Override
    public final void disableLogging() {
        changes.disableLogging();
    }

    @Override
    public final void onGrowth(Runnable listener) {
        changes.onGrowth(listener);
    }

    @Override
    public final long entries() {
        return segments.size();
    }

    @Override
    public final long bytes() {
        return segments.bytes();
    }

    @Override
    public final Position getPosition() {
        return changes.position();
    }

    @Override
    public final <R> QueryResult<R> query(Query<R> query, PositionBound bound, QueryConfig config) {
        return changes.query(this, query, bound, config);
    }

    @Override
    public final boolean persistent() {
        return false;
    }

    @Override
    public final boolean isOpen() {
        return open;
    }

    @Override
    public final void close() {
        open = false;
        segments.clear();
    }
}
