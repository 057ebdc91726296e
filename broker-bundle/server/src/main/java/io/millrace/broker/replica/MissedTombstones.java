package io.millrace.broker.replica;

import io.millrace.broker.log.LogConfig;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/**
 * Whether a compacted replica may have missed tombstones. Compaction keeps them while a replica is out of sync, but not
 * for one that was in sync and is later restored from a backup, or that returns after it was unregistered. Nor does a
 * follower whose metadata lags, and it may lead next. Such a replica would keep deleted keys, so it has to be copied
 * again from the start.
 */
final class MissedTombstones {

    private MissedTombstones() {}

    /**
     * A tombstone that was written after the replica's newest record is kept for at least {@code delete.retention.ms}.
     * That record may have been written earlier than its timestamp says.
     */
    static boolean mayHaveExpired(long newestTimestamp, LogConfig config, long now) {
        long maxAheadMs = config.timestampType() == TimestampType.CREATE_TIME
                ? Long.parseLong(config.get("message.timestamp.after.max.ms"))
                : 0;
        return now - newestTimestamp >= Long.parseLong(config.get("delete.retention.ms")) - maxAheadMs;
    }

    /** Whether the leader has compacted away any record from that offset to the end of these. */
    static boolean skipOffsets(Records records, long offset) {
        long expected = offset;
        for (RecordBatch batch : records.batches()) {
            if (batch.baseOffset() > expected || batch.countOrNull() < batch.nextOffset() - batch.baseOffset()) {
                return true;
            }
            expected = batch.nextOffset();
        }
        return false;
    }
}
