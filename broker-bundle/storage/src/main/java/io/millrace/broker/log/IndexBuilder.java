package io.millrace.broker.log;

import org.apache.kafka.common.record.internal.RecordBatch;

/** Builds the index of a whole segment from its batches, before any reader can see it. Not thread-safe. */
final class IndexBuilder {

    private final GrowingIndex index = new GrowingIndex();
    private final long baseOffset;
    private final int intervalBytes;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
    private int offsetOfMaxTimestamp;
    private long bytesSinceEntry;

    IndexBuilder(long baseOffset, int intervalBytes) {
        this.baseOffset = baseOffset;
        this.intervalBytes = intervalBytes;
    }

    void add(RecordBatch batch, int position) {
        int relativeOffset = (int) (batch.lastOffset() - baseOffset);
        if (batch.maxTimestamp() > maxTimestamp) {
            maxTimestamp = batch.maxTimestamp();
            offsetOfMaxTimestamp = relativeOffset;
        }
        if (bytesSinceEntry > intervalBytes) {
            index.add(relativeOffset, position);
            index.addTime(maxTimestamp, offsetOfMaxTimestamp);
            bytesSinceEntry = 0;
        }
        bytesSinceEntry += batch.sizeInBytes();
    }

    /** The next batch gets an entry, whatever its distance from the last one. */
    void requireEntry() {
        bytesSinceEntry = intervalBytes + 1L;
    }

    /** Returns the index. Its last time entry has the greatest timestamp. */
    GrowingIndex build() {
        index.addTime(maxTimestamp, offsetOfMaxTimestamp);
        return index;
    }
}
