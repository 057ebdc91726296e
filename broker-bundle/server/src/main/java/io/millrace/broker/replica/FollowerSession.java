package io.millrace.broker.replica;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.ReplicaReads;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a leader does with its logs for one follower's connection. Has no threads and no socket. */
final class FollowerSession {

    private static final Logger LOG = LoggerFactory.getLogger(FollowerSession.class);

    /** @param records empty if the follower has everything, or must truncate its log first */
    record Response(FetchResult result, Records records) {}

    private final int follower;
    private final long nodeEpoch;
    /** The offset from which records were last sent. */
    private final Map<PartitionId, Long> sentFrom = new HashMap<>();

    FollowerSession(int follower, long nodeEpoch) {
        this.follower = follower;
        this.nodeEpoch = nodeEpoch;
    }

    /** Records the follower's progress if its log is a prefix of the leader's. May be called by any thread. */
    void recordProgress(LeaderReplica leader, ReplicateAck.Progress progress) {
        FetchPosition position = progress.position();
        try {
            if (diverging(leader.log(), position) == null
                    && position.offset() <= leader.log().endOffset()) {
                leader.fetched(
                        new FollowerFetch(follower, nodeEpoch, position.offset(), progress.journaled()),
                        progress.logStartOffset());
            }
        } catch (ApiException e) {
            LOG.debug("{}: {}", leader.log().topicPartition(), e.getMessage());
        }
    }

    static EpochEnd diverging(PartitionLog log, FetchPosition position) {
        if (position.lastEpoch() < 0) {
            // An empty log that starts after the leader's log end offset, as after an unclean leader election.
            return position.offset() > log.endOffset() ? new EpochEnd(log.leaderEpoch(), log.endOffset()) : null;
        }
        return EpochEnd.diverging(endOfEpoch(log, position.lastEpoch()), position.lastEpoch(), position.offset())
                .orElse(null);
    }

    /**
     * A log that was copied from a compacted one can start with a gap of unknown leader epochs. An earlier epoch may
     * have ended anywhere in it, so a follower must not keep what it has there.
     */
    private static EpochEnd endOfEpoch(PartitionLog log, int epoch) {
        PartitionLog.EpochEnd end = log.endOfEpoch(epoch);
        long start = log.startOffset();
        boolean endsInGap = epoch < log.leaderEpoch()
                && end.endOffset() > start
                && log.epochAt(end.endOffset() - 1) < 0
                && log.read(start, 1, end.endOffset(), true).sizeInBytes() == 0;
        return new EpochEnd(end.leaderEpoch(), endsInGap ? start : end.endOffset());
    }

    /**
     * Reads what the follower needs next. The caller must send the records if there are any. Confined to one thread.
     *
     * @param maxBytes is exceeded if the first batch is larger
     * @throws KafkaException if the log cannot be read
     */
    Response read(PartitionId partition, LeaderReplica leader, FetchPosition position, int maxBytes) {
        PartitionLog log = leader.log();
        EpochEnd diverging = diverging(log, position);
        Records records =
                diverging == null ? records(partition, log, position.offset(), maxBytes) : MemoryRecords.EMPTY;
        if (leader.readError(follower).isPresent()) {
            UnreadableRecords.check(records);
        }
        OptionalLong damage = records.sizeInBytes() > 0
                ? verifyIfRepeated(partition, log, position.offset(), maxBytes)
                : OptionalLong.empty();
        if (damage.isPresent()) {
            leader.setReadError(follower, "its records are corrupt from offset " + damage.getAsLong());
        } else {
            leader.clearReadError(follower);
        }
        return new Response(leader.fetchResult(diverging), records);
    }

    /** Until a {@link #read} works again, each one checks its records, also in the follower's next session. */
    void onReadFailure(LeaderReplica leader, long offset, KafkaException failure) {
        if (leader.setReadError(follower, String.valueOf(failure.getMessage()))) {
            LOG.warn(
                    "{}: cannot replicate to node {}, will retry: {}",
                    leader.log().topicPartition(),
                    follower,
                    failure.getMessage());
        }
        if (UnreadableRecords.isTruncation(failure)) {
            leader.log().replica().markDamaged(offset);
        }
    }

    private Records records(PartitionId partition, PartitionLog log, long offset, int maxBytes) {
        long end = log.endOffset();
        if (offset < log.startOffset() || offset >= end) {
            return MemoryRecords.EMPTY;
        }
        OptionalLong lost = log.replica().lostSegmentFrom(offset);
        if (lost.isPresent()) {
            return recordsBeforeGap(log, offset, maxBytes, lost.getAsLong());
        }
        // Other logs are spared the extra read until a follower rejects one: they may have been compacted once.
        boolean mayHavePlaceholders = log.config().compacted() || Objects.equals(sentFrom.get(partition), offset);
        return mayHavePlaceholders
                ? ReplicaReads.skippingPlaceholders(log, offset, maxBytes, end)
                : log.read(offset, maxBytes, end, true);
    }

    /** A follower would take the gap for compaction, and then pass for an intact replica. */
    private static Records recordsBeforeGap(PartitionLog log, long offset, int maxBytes, long gap) {
        Records records = offset < gap ? log.read(offset, maxBytes, gap, true) : MemoryRecords.EMPTY;
        if (records.sizeInBytes() == 0) {
            throw new KafkaException("its segment from offset " + gap + " is missing or short");
        }
        return records;
    }

    /**
     * A follower that requests the same offset again may have found a bad CRC. The leader otherwise checks each CRC
     * only once after a start.
     *
     * @return where the leader's log is damaged, if the request is a repetition
     */
    private OptionalLong verifyIfRepeated(PartitionId partition, PartitionLog log, long offset, int maxBytes) {
        Long previous = sentFrom.put(partition, offset);
        if (previous != null && previous == offset) {
            log.replica().verify(offset, maxBytes);
            return log.replica().damagedFrom();
        }
        return OptionalLong.empty();
    }
}
