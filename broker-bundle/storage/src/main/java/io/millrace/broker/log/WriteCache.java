package io.millrace.broker.log;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Which records of a log with {@code write.caching} must be synced all the same: those that decide a transaction. The
 * coordinator never repeats an acknowledged marker. If that were lost, its transaction would hang, and then take the
 * outcome of the producer's next one.
 *
 * <p>Changed under the log's append lock, and read without it.
 */
final class WriteCache {

    /** The end offset before the first such append that may not be durable yet. */
    private volatile long syncFrom;

    private volatile long syncUntil;

    /** @param records not those of a client, which are not validated yet */
    static boolean mustBeSynced(TopicPartition partition, MemoryRecords records) {
        for (RecordBatch batch : records.batches()) {
            if (batch.isControlBatch()) {
                return true;
            }
        }
        return partition.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME);
    }

    /** Announces an append that must be synced. It comes first, so that no reader sees those records as stored. */
    void beforeSyncedAppend(long end, long durable) {
        syncFrom = durable < syncUntil ? Math.min(syncFrom, end) : end;
        syncUntil = Long.MAX_VALUE;
    }

    /** Also if the append failed. */
    void afterSyncedAppend(long end) {
        syncUntil = end;
    }

    /** Returns the offset below which records may be acknowledged. */
    long storedOffset(long end, long durable) {
        return durable >= syncUntil ? end : Math.min(end, Math.max(durable, syncFrom));
    }
}
