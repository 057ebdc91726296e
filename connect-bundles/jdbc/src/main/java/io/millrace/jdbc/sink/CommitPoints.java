package io.millrace.jdbc.sink;

import io.millrace.database.event.CommitMarker;
import java.util.function.LongSupplier;

/**
 * Decides after which {@link CommitMarker} a table has a state that its view had. That is any marker while no record is
 * missing. After a restart the table may be ahead of the records, and compaction leaves gaps; then it is only a marker
 * after all records that existed when that was noticed, or one that ends the topic.
 */
final class CommitPoints {

    private final LongSupplier endOffset;
    private CommitMarker last;
    private long lastOffset;
    private long records;
    private long requiredOffset;

    CommitPoints(LongSupplier endOffset) {
        this.endOffset = endOffset;
    }

    void row() {
        records++;
    }

    void marker(CommitMarker marker, long offset) {
        lastOffset = offset;
        if (last == null || marker.number() != last.number() + 1 || marker.records() != records) {
            requiredOffset = endOffset.getAsLong();
        }
        last = marker;
        records = 0;
    }

    /** Whether the marker begins a rebuilt view, whose columns may be wider. */
    boolean beginsRevision(CommitMarker marker) {
        return last != null && marker.number() <= last.number();
    }

    /** Returns the marker at which to commit if no record is left before this offset; null if there is none. */
    CommitMarker before(long offset) {
        return records == 0
                        && (lastOffset >= requiredOffset
                                || (offset >= requiredOffset && offset >= endOffset.getAsLong()))
                ? last
                : null;
    }
}
