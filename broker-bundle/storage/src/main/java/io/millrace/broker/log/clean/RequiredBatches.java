package io.millrace.broker.log.clean;

import io.millrace.broker.log.clean.CleanableLog.LastRecord;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The batches that one compaction keeps even if they become empty, because a new replica, or recovery after a crash,
 * has nothing but the batches to learn from. Has no clock and does no I/O.
 *
 * <ul>
 *   <li>The first batch of a leader epoch. A replica that took a later one for the epoch's start would, as the leader,
 *       let a former leader keep records that were never committed.
 *   <li>The last batch of a producer, which has its sequence and epoch. While a failover or a power failure can still
 *       remove that batch, the last one that is being compacted stays too.
 * </ul>
 */
final class RequiredBatches {

    private final Map<Long, LastRecord> producers;
    /** For each producer whose last batch can be lost, the offset of its last indexed batch; -1 if there is none. */
    private final Map<Long, Long> lastIndexed = new HashMap<>();

    private int leaderEpoch;

    /** @param settledOffset see {@link CleanableLog#settledOffset}; must have been read before the producers */
    RequiredBatches(long settledOffset, Map<Long, LastRecord> producers) {
        this.producers = producers;
        producers.forEach((id, last) -> {
            if (last.dataOffset() >= settledOffset) {
                lastIndexed.put(id, -1L);
            }
        });
    }

    /** Must be called for each batch whose keys were added to the offset map, in order. */
    void onIndexed(RecordBatch batch) {
        if (batch.hasProducerId() && !batch.isControlBatch()) {
            lastIndexed.replace(batch.producerId(), batch.lastOffset());
        }
    }

    /** Returns whether the batch is required. Must be called after the indexing, for the log's batches in order. */
    boolean pass(RecordBatch batch) {
        boolean startsEpoch = batch.partitionLeaderEpoch() > leaderEpoch;
        leaderEpoch = Math.max(leaderEpoch, batch.partitionLeaderEpoch());
        return startsEpoch || (batch.hasProducerId() && (isLastOfProducer(batch) || mayBecomeLastOfProducer(batch)));
    }

    private boolean isLastOfProducer(RecordBatch batch) {
        LastRecord last = producers.get(batch.producerId());
        if (last == null) {
            return false;
        }
        return last.dataOffset() >= 0
                ? batch.lastOffset() == last.dataOffset()
                : batch.isControlBatch() && batch.producerEpoch() == last.producerEpoch();
    }

    private boolean mayBecomeLastOfProducer(RecordBatch batch) {
        return !batch.isControlBatch()
                && batch.lastOffset() >= lastIndexed.getOrDefault(batch.producerId(), Long.MAX_VALUE);
    }
}
