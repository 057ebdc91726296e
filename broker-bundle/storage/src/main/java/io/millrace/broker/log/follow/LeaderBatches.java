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
 * Batches from the leader's log, which a follower stores unchanged. They only have to be intact and to follow the
 * follower's log end. Offsets may be missing and batches may be empty where the leader's log was compacted. Immutable
 * and free of I/O.
 *
 * @param records whole batches of one leader epoch
 * @param baseOffset the base offset of the first batch
 * @param nextOffset the offset after the last batch
 * @param maxTimestamp the largest timestamp of the records
 */
public record LeaderBatches(
        MemoryRecords records, long baseOffset, long nextOffset, long maxTimestamp, int leaderEpoch) {

    /**
     * Splits fetched records where the leader epoch changes, and where they would not fit into one segment.
     *
     * @param end the follower's log end offset
     * @param epoch the follower's latest leader epoch
     * @param maxBytes the maximum size of a group, unless a single batch is larger
     * @throws CorruptRecordException if a batch is corrupt
     * @throws InvalidRecordException if the first batch does not follow the log, which must be truncated first
     */
    public static List<LeaderBatches> of(
            TopicPartition partition, MemoryRecords fetched, long end, int epoch, int maxBytes) {
        if (fetched.validBytes() != fetched.sizeInBytes()) {
            throw new CorruptRecordException(partition + ": of " + fetched.sizeInBytes()
                    + " bytes from the leader, only " + fetched.validBytes() + " are complete record batches");
        }
        List<LeaderBatches> all = new ArrayList<>(1);
        int from = 0;
        int at = 0;
        LeaderBatches run = null;
        long next = end;
        int latest = epoch;
        for (MutableRecordBatch batch : fetched.batches()) {
            check(partition, batch, next, latest);
            if (run != null
                    && (batch.partitionLeaderEpoch() != latest
                            || at - from + batch.sizeInBytes() > maxBytes
                            || batch.lastOffset() - run.baseOffset > Integer.MAX_VALUE)) {
                all.add(run.with(slice(fetched, from, at)));
                run = null;
                from = at;
            }
            next = batch.nextOffset();
            latest = batch.partitionLeaderEpoch();
            run = new LeaderBatches(
                    fetched,
                    run == null ? batch.baseOffset() : run.baseOffset,
                    next,
                    run == null ? batch.maxTimestamp() : Math.max(run.maxTimestamp, batch.maxTimestamp()),
                    latest);
            at += batch.sizeInBytes();
        }
        if (run != null) {
            all.add(from == 0 ? run : run.with(slice(fetched, from, at)));
        }
        return all;
    }

    /**
     * Finds where a follower's log must start if DeleteRecords has moved the leader's log start offset into a batch.
     *
     * @return the base offset of that batch; empty if the first batch starts at or after the offset
     */
    public static OptionalLong startWithin(MemoryRecords fetched, long offset) {
        for (RecordBatch first : fetched.batches()) {
            return first.baseOffset() < offset && first.lastOffset() >= offset
                    ? OptionalLong.of(first.baseOffset())
                    : OptionalLong.empty();
        }
        return OptionalLong.empty();
    }

    /** Returns whether offsets are missing between the log end offset and the first batch, or between two batches. */
    public static boolean hasGap(MemoryRecords records, long end) {
        long expected = end;
        for (RecordBatch batch : records.batches()) {
            if (batch.baseOffset() > expected) {
                return true;
            }
            expected = batch.nextOffset();
        }
        return false;
    }

    private static void check(TopicPartition partition, RecordBatch batch, long next, int epoch) {
        if (batch.magic() != RecordBatch.MAGIC_VALUE_V2) {
            throw new InvalidRecordException(partition + ": the leader sent a batch with magic " + batch.magic()
                    + "; its log must be in record format v2");
        }
        batch.ensureValid();
        if (batch.baseOffset() < next || batch.lastOffset() < batch.baseOffset()) {
            throw new InvalidRecordException(partition + ": the leader sent offsets " + batch.baseOffset() + " to "
                    + batch.lastOffset() + ", expected offsets from " + next + " on");
        }
        if (batch.partitionLeaderEpoch() < epoch) {
            throw new InvalidRecordException(partition + ": the leader sent offset " + batch.baseOffset()
                    + " with leader epoch " + batch.partitionLeaderEpoch() + ", but this log already has epoch " + epoch
                    + "; it must be truncated to the common prefix");
        }
    }

    private LeaderBatches with(MemoryRecords slice) {
        return new LeaderBatches(slice, baseOffset, nextOffset, maxTimestamp, leaderEpoch);
    }

    private static MemoryRecords slice(MemoryRecords records, int from, int to) {
        ByteBuffer buffer = records.buffer();
        return MemoryRecords.readableRecords(buffer.slice(buffer.position() + from, to - from));
    }
}
