package io.millrace.broker.log;

import io.millrace.broker.log.format.PlaceholderBatch;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the leader epochs of stored batches, which no CRC covers. A follower cannot copy past a wrong epoch, and a log
 * that has adopted a high one fences every leader.
 */
final class BatchEpochs {

    private static final Logger LOG = LoggerFactory.getLogger(BatchEpochs.class);

    /** @param position of the batch in the records that were checked */
    record Mismatch(long offset, int position, int epoch, int expected) {}

    private BatchEpochs() {}

    /** Compares batches with the log's leader epoch cache, where that knows their offsets. */
    static Optional<Mismatch> firstMismatch(Records records, PartitionLog log) {
        int position = 0;
        int checkedEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
        long checkedUntil = 0;
        for (RecordBatch batch : records.batches()) {
            int epoch = batch.partitionLeaderEpoch();
            if ((epoch != checkedEpoch || batch.baseOffset() >= checkedUntil) && hasEpoch(batch)) {
                int expected = log.epochAt(batch.baseOffset());
                if (expected == epoch) {
                    checkedEpoch = epoch;
                    checkedUntil = log.endOfEpoch(epoch).endOffset();
                } else if (expected >= 0) {
                    return Optional.of(new Mismatch(batch.baseOffset(), position, epoch, expected));
                }
            }
            position += batch.sizeInBytes();
        }
        return Optional.empty();
    }

    private static boolean hasEpoch(RecordBatch batch) {
        return batch.partitionLeaderEpoch() != RecordBatch.NO_PARTITION_LEADER_EPOCH && !PlaceholderBatch.is(batch);
    }

    /** Adds the epochs of replayed batches to the cache, except a new one that the next batch contradicts. */
    static final class Replay {

        private final LeaderEpochs epochs;
        private final LongConsumer onDamage;
        private int pendingEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
        private long pendingOffset;

        /** @param onDamage receives the offset of the first of two batches whose epochs are out of order */
        Replay(LeaderEpochs epochs, LongConsumer onDamage) {
            this.epochs = epochs;
            this.onDamage = onDamage;
        }

        void add(Segment segment, RecordBatch batch) {
            if (pendingEpoch > epochs.latest() && batch.partitionLeaderEpoch() < pendingEpoch && hasEpoch(batch)) {
                LOG.error(
                        "{} is damaged: the batch at offset {} has leader epoch {}, but the next one has {}",
                        segment.folder().path(),
                        pendingOffset,
                        pendingEpoch,
                        batch.partitionLeaderEpoch());
                onDamage.accept(pendingOffset);
            } else {
                flush();
            }
            pendingEpoch = batch.partitionLeaderEpoch();
            pendingOffset = batch.baseOffset();
        }

        /** Accepts the last batch's epoch. */
        void flush() {
            epochs.begin(pendingEpoch, pendingOffset);
        }
    }
}
