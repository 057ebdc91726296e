package io.millrace.broker.log.follow;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Batches as the leader has them in its log, which a follower stores as they are: it asks of them only that they are whole and follow what it has. Offsets may
 * be missing, and batches be empty, where the leader's log was compacted. Immutable; decides only.
 *
 * @param records      whole batches of one leader epoch
 * @param baseOffset   of the first batch
 * @param nextOffset   behind the last batch
 * @param maxTimestamp of the records
 */
public record LeaderBatches(MemoryRecords records, long baseOffset, long nextOffset, long maxTimestamp, int leaderEpoch) {

    /**
     * Takes what was fetched apart where the leader epoch changes, and where it would be too much for one segment.
     *
     * @param end       where the follower's log ends
     * @param epoch     the latest leader epoch that it knows
     * @param mostBytes that belong together, unless a single batch has more
     * @throws CorruptRecordException if a batch is damaged
     * @throws InvalidRecordException if the first batch cannot follow: the log has to be cut first
     */
    public static List<LeaderBatches> of(TopicPartition partition, MemoryRecords fetched, long end, int epoch, int mostBytes) {
        if (fetched.validBytes() != fetched.sizeInBytes()) {
            throw new CorruptRecordException(partition + ": of " + fetched.sizeInBytes() + " bytes of the leader's log only " + fetched.validBytes()
                    + " hold whole record batches");
        }
        List<LeaderBatches> all = new ArrayList<>(1);
        int from = 0;
        int at = 0;
        LeaderBatches run = null;
        long next = end;
        int latest = epoch;
        for (MutableRecordBatch batch : fetched.batches()) {
            check(partition, batch, next, latest);
            if (run != null && (batch.partitionLeaderEpoch() != latest || at - from + batch.sizeInBytes() > mostBytes
                    || batch.lastOffset() - run.baseOffset > Integer.MAX_VALUE)) {
                all.add(run.with(slice(fetched, from, at)));
                run = null;
                from = at;
            }
            next = batch.nextOffset();
            latest = batch.partitionLeaderEpoch();
            run = new LeaderBatches(fetched, run == null ? batch.baseOffset() : run.baseOffset, next,
                    run == null ? batch.maxTimestamp() : Math.max(run.maxTimestamp, batch.maxTimestamp()), latest);
            at += batch.sizeInBytes();
        }
        if (run != null) {
            all.add(from == 0 ? run : run.with(slice(fetched, from, at)));
        }
        return all;
    }

    /**
     * Where a follower's log has to begin whose leader's begins at the offset, but within a batch: records before it were deleted by request.
     *
     * @return the first offset of that batch; empty if one begins at the offset or behind it
     */
    public static OptionalLong startWithin(MemoryRecords fetched, long offset) {
        for (RecordBatch first : fetched.batches()) {
            return first.baseOffset() < offset && first.lastOffset() >= offset ? OptionalLong.of(first.baseOffset()) : OptionalLong.empty();
        }
        return OptionalLong.empty();
    }

    private static void check(TopicPartition partition, RecordBatch batch, long next, int epoch) {
        if (batch.magic() != RecordBatch.MAGIC_VALUE_V2) {
            throw new InvalidRecordException(partition + ": the leader sent a batch of magic " + batch.magic() + ", its log must be in today's format");
        }
        batch.ensureValid();
        if (batch.baseOffset() < next || batch.lastOffset() < batch.baseOffset()) {
            throw new InvalidRecordException(partition + ": the leader sent offsets " + batch.baseOffset() + " to " + batch.lastOffset() + ", expected some from "
                    + next + " on");
        }
        if (batch.partitionLeaderEpoch() < epoch) {
            throw new InvalidRecordException(partition + ": the leader sent offset " + batch.baseOffset() + " of its epoch " + batch.partitionLeaderEpoch()
                    + ", this log knows epoch " + epoch + " already: it must be cut to what both have");
        }
    }

    private LeaderBatches with(MemoryRecords some) {
        return new LeaderBatches(some, baseOffset, nextOffset, maxTimestamp, leaderEpoch);
    }

    private static MemoryRecords slice(MemoryRecords records, int from, int to) {
        ByteBuffer buffer = records.buffer();
        return MemoryRecords.readableRecords(buffer.slice(buffer.position() + from, to - from));
    }
}
