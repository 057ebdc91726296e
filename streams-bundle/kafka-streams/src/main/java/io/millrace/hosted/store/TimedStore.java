package io.millrace.hosted.store;

import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.RecordBatchingStateRestoreCallback;
import org.apache.kafka.streams.processor.internals.metrics.TaskMetrics;
import org.apache.kafka.streams.query.Position;
import org.apache.kafka.streams.state.internals.CacheFlushListener;
import org.apache.kafka.streams.state.internals.CachedStateStore;

/** The base class of the window and session stores. */
abstract class TimedStore implements CachedStateStore<byte[], byte[]>, HeapStore {

    final Timeline timeline;
    private final String name;
    private final Changes changes;
    private Sensor dropped;
    private boolean open;

    TimedStore(String name, Timeline timeline, boolean cached, Changes.Format format) {
        this.name = name;
        this.timeline = timeline;
        this.changes = new Changes(name, cached, format);
    }

    /** Returns the entry's serialized key, as the changelog and the flush listener expect it. */
    abstract Bytes binary(TimedCell cell);

    /** Restores one changelog record. */
    abstract void restore(byte[] key, byte[] value);

    final void restore(Bytes key, long time, long minor, byte[] value) {
        if (timeline.observe(time)) {
            TimedCell cell = timeline.at(key, time, minor);
            timeline.count(cell, value);
            cell.value = value;
            if (value == null) {
                timeline.remove(cell);
            }
        }
    }

    final void put(Bytes key, long time, long minor, byte[] value) {
        if (!timeline.observe(time)) {
            dropped.record();
            return;
        }
        TimedCell cell = value == null ? timeline.find(key, time, minor) : timeline.at(key, time, minor);
        if (cell != null) {
            timeline.count(cell, value);
            changes.put(cell.change == null ? binary(cell) : cell.change.key, cell, timeline.isWithinRetention(time) ? cell.value : null, value);
        }
    }

    final byte[] get(Bytes key, long time, long minor) {
        TimedCell cell = timeline.find(key, time, minor);
        return cell == null || cell.value == null ? null : cell.value.clone();
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final void init(StateStoreContext context, StateStore root) {
        InternalProcessorContext<?, ?> internal = (InternalProcessorContext<?, ?>) context;
        changes.open(internal, gone -> timeline.remove((TimedCell) gone.cell));
        dropped = TaskMetrics.droppedRecordsSensor(Thread.currentThread().getName(), context.taskId().toString(), internal.metrics());
        context.register(root, (RecordBatchingStateRestoreCallback) records -> records.forEach(record -> restore(record.key(), record.value())));
        open = true;
    }

    @Override
    public final boolean setFlushListener(CacheFlushListener<byte[], byte[]> listener, boolean sendOldValues) {
        return changes.listen(listener, sendOldValues);
    }

    @Override
    public final void flushCache() {
        changes.send();
    }

    @Override
    public final void clearCache() {
        // Only needed when an active task becomes a standby task.
    }

    @Override
    public final void writeChanges() {
        changes.log();
    }

    @Override
    public final void sendAtOnce() {
        changes.sendAtOnce();
    }

    @Override
    public final void logNothing() {
        changes.logNothing();
    }

    @Override
    public final long entries() {
        return timeline.size();
    }

    @Override
    public final long bytes() {
        return timeline.bytes();
    }

    @Override
    public final Position getPosition() {
        return Position.emptyPosition();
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
        timeline.clear();
    }
}
