package io.millrace.broker.replica;

import io.millrace.broker.log.PartitionLog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A partition that this node follows, in one epoch of its leader. One thread at a time takes in what the leader sends. */
final class Followed {

    private static final Logger LOG = LoggerFactory.getLogger(Followed.class);

    private final PartitionId id;
    private final PartitionLog log;
    private final FollowerState state;
    private final ReplicaLog seen;
    private final int leaderEpoch;
    private volatile long highWatermark;
    private volatile boolean mayMissTombstones;

    Followed(PartitionId id, PartitionLog log, int leaderEpoch, long highWatermark) {
        this.id = id;
        this.log = log;
        this.state = new FollowerState(leaderEpoch, highWatermark);
        this.seen = new Seen(log);
        this.leaderEpoch = leaderEpoch;
        this.highWatermark = highWatermark;
    }

    /** Whether the log has to be copied from the start if the leader has compacted what follows it; see {@link MissedTombstones}. */
    void mayMissTombstones(boolean may) {
        mayMissTombstones = may;
    }

    PartitionId id() {
        return id;
    }

    PartitionLog log() {
        return log;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    /** As this node knows it. */
    long highWatermark() {
        return highWatermark;
    }

    Report.Progress progress() {
        // In this order: what is appended between the two is not told to be stored.
        long stored = log.storedOffset();
        return new Report.Progress(id, state.position(seen), stored, log.startOffset());
    }

    /**
     * Takes in what the leader answered. Blocks for the disk only where the log has to be cut.
     *
     * @return whether somebody waits for what was appended to be on stable storage
     */
    boolean take(Supply.Part part, ByteBuffer records) {
        FetchAnswer answer = part.answer();
        boolean awaited = false;
        long start = 0;
        switch (state.answered(part.asked(), answer, seen)) {
            case FollowerStep.Ignore _ -> {
                return false;
            }
            case FollowerStep.Cut(long offset) -> truncate(offset);
            case FollowerStep.BeginAt(long offset) -> log.restartAt(offset);
            case FollowerStep.Append(long startOffset, boolean journal) -> {
                awaited = journal;
                if (records.hasRemaining()) {
                    requireTombstones(MemoryRecords.readableRecords(records));
                    log.appendAsReplica(MemoryRecords.readableRecords(records), journal);
                }
                start = startOffset;
            }
        }
        state.done(answer, seen);
        if (state.highWatermark() != highWatermark) {
            highWatermark = state.highWatermark();
            log.follow(highWatermark);
        }
        // After that, since only what is committed can be removed.
        removeBefore(start);
        return awaited;
    }

    private void requireTombstones(MemoryRecords next) {
        if (mayMissTombstones && MissedTombstones.skipOffsets(next, log.endOffset())) {
            log.replica().markDamaged(log.startOffset());
            throw new KafkaException("its log is older than delete.retention.ms and the leader has compacted what follows it, so it is copied from the start");
        }
    }

    private void truncate(long offset) {
        if (offset < highWatermark) {
            List<Path> copies = log.replica().copyFrom(offset);
            LOG.error("{}: truncating offsets {} to {}, which were below the high watermark: the leader of epoch {} does not have them,"
                    + " as after an unclean leader election; they are kept in {}", log.topicPartition(), offset, highWatermark - 1, leaderEpoch, copies);
        }
        log.truncateTo(offset);
    }

    private void removeBefore(long startOffset) {
        if (startOffset > log.startOffset() && startOffset <= log.highWatermark()) {
            log.deleteBefore(startOffset);
        }
    }

    private record Seen(PartitionLog log) implements ReplicaLog {

        @Override
        public long startOffset() {
            return log.startOffset();
        }

        @Override
        public long endOffset() {
            return log.endOffset();
        }

        @Override
        public long journaledEnd() {
            return log.storedOffset();
        }

        @Override
        public int latestEpoch() {
            return log.leaderEpoch();
        }

        @Override
        public EpochEnd endOfEpoch(int epoch) {
            PartitionLog.EpochEnd end = log.endOfEpoch(epoch);
            return new EpochEnd(end.leaderEpoch(), end.endOffset());
        }
    }
}
