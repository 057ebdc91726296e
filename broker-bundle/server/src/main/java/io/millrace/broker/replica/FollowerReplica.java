package io.millrace.broker.replica;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.follow.LeaderBatches;
import io.millrace.broker.log.follow.LogState;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A follower replica on this node, for one leader epoch. One thread at a time applies what the leader sends. */
final class FollowerReplica {

    private static final Logger LOG = LoggerFactory.getLogger(FollowerReplica.class);

    private final PartitionId id;
    private final PartitionLog log;
    private final FollowerState state;
    private final ReplicaLog logView;
    private final int leaderEpoch;
    private final Bootstrap bootstrap;
    private volatile long highWatermark;
    private volatile boolean mayMissTombstones;
    private volatile boolean matchesLeader;
    private volatile boolean hasConsumers;

    FollowerReplica(PartitionId id, PartitionLog log, int leaderEpoch, long highWatermark, Bootstrap bootstrap) {
        this.id = id;
        this.bootstrap = bootstrap;
        this.log = log;
        this.state = new FollowerState(leaderEpoch, highWatermark);
        this.logView = new LogView(log);
        this.leaderEpoch = leaderEpoch;
        this.highWatermark = highWatermark;
    }

    /**
     * Sets whether the log must be copied from the start if the leader has compacted the next records; see
     * {@link MissedTombstones}.
     */
    void setMayMissTombstones(boolean value) {
        mayMissTombstones = value;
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

    /** Returns the high watermark as this node knows it. */
    long highWatermark() {
        return highWatermark;
    }

    /** @see FollowerState#readable */
    boolean isReadable() {
        // The leader sends nothing for a partition that has never had a record.
        return log.isOnline() && (matchesLeader || log.endOffset() == 0);
    }

    /** Records that consumers read this replica. Returns false if that was already known. */
    boolean markHasConsumers() {
        if (hasConsumers) {
            return false;
        }
        hasConsumers = true;
        return true;
    }

    /** @see Bootstrap#waitingFor */
    Optional<String> waitingFor() {
        return bootstrap.waitingFor();
    }

    ReplicateAck.Progress progress() {
        // Read in this order, so that records appended in between are not reported as stored.
        long stored = log.storedOffset();
        return new ReplicateAck.Progress(id, state.position(logView), stored, log.startOffset(), hasConsumers);
    }

    /**
     * Applies the leader's result: appends or truncates, and advances the high watermark. Blocks on the disk only to
     * truncate.
     *
     * @return whether a producer waits for the appended records to reach stable storage
     */
    boolean apply(ReplicateRequest.Part part, ByteBuffer records) {
        FetchResult result = part.result();
        boolean awaited = false;
        long start = 0;
        switch (state.onFetchResult(part.position(), result, logView)) {
            case FollowerStep.Ignore _ -> {
                return false;
            }
            case FollowerStep.Truncate(long offset) -> {
                bootstrap.cancel();
                truncate(offset);
            }
            case FollowerStep.RestartAt(long offset) -> {
                if (!restartAt(offset, result.tiered())) {
                    return false;
                }
            }
            case FollowerStep.Append(long startOffset, boolean journal) -> {
                bootstrap.cancel();
                awaited = journal;
                if (records.hasRemaining()) {
                    requireNoLaterEpoch(MemoryRecords.readableRecords(records));
                    requireTombstones(MemoryRecords.readableRecords(records));
                    restartIfWithinBatch(MemoryRecords.readableRecords(records), startOffset);
                    log.appendAsReplica(MemoryRecords.readableRecords(records), journal);
                }
                // Until its own metadata says that it is tiered, the log would delete its state with the records.
                start = result.tiered() && !log.config().tiered() ? 0 : startOffset;
            }
        }
        state.onStepDone(result, logView);
        // Before the high watermark, which wakes the consumers.
        matchesLeader = state.readable().isPresent();
        if (state.highWatermark() != highWatermark) {
            highWatermark = state.highWatermark();
            log.follow(highWatermark);
            if (hasConsumers) {
                log.notifyListeners();
            }
        }
        // This comes last, because only records below the high watermark can be deleted.
        advanceLogStart(start);
        return awaited;
    }

    /** Returns false while the state is being loaded. */
    private boolean restartAt(long offset, boolean tiered) {
        if (!tiered) {
            bootstrap.cancel();
            log.restartAt(offset);
            return true;
        }
        if (!log.config().tiered()) {
            throw new KafkaException("this node's metadata does not say yet that the topic is tiered");
        }
        Optional<LogState> loaded = bootstrap.poll(offset);
        loaded.ifPresent(log.replica()::restartWith);
        return loaded.isPresent();
    }

    /**
     * The leader knows no epochs before its log start offset, so a log that diverges there is truncated only to that
     * offset. If DeleteRecords has put it inside a batch, that batch replaces this log, all of which is deleted anyway.
     */
    private void restartIfWithinBatch(MemoryRecords next, long leaderStart) {
        if (log.endOffset() == leaderStart) {
            LeaderBatches.startWithin(next, leaderStart).ifPresent(log::restartAt);
        }
    }

    /**
     * No CRC covers a batch's leader epoch, and a log that adopted a corrupt high one would fence every leader. A
     * deposed leader can also send its successor's batches, if its log was truncated after the read (KAFKA-18723).
     */
    private void requireNoLaterEpoch(MemoryRecords next) {
        for (RecordBatch batch : next.batches()) {
            if (batch.partitionLeaderEpoch() > leaderEpoch) {
                throw new KafkaException("the leader of epoch " + leaderEpoch + " sent offset " + batch.baseOffset()
                        + " with leader epoch " + batch.partitionLeaderEpoch()
                        + "; either its log is corrupt, or it is no longer the leader");
            }
        }
    }

    private void requireTombstones(MemoryRecords next) {
        if (mayMissTombstones && MissedTombstones.skipOffsets(next, log.endOffset())) {
            log.replica().markDamaged(log.startOffset());
            throw new KafkaException(
                    "this replica may have missed tombstones, and the leader has compacted the records after it,"
                            + " so it is copied again from the start");
        }
    }

    private void truncate(long offset) {
        if (offset < highWatermark) {
            List<Path> copies = log.replica().copyFrom(offset);
            LOG.error(
                    "{}: truncating offsets {} to {}, which were below the high watermark: the leader of epoch {} does"
                            + " not have them, as after an unclean leader election; they are kept in {}",
                    log.topicPartition(),
                    offset,
                    highWatermark - 1,
                    leaderEpoch,
                    copies);
            if (offset > log.startOffset() && log.replica().mayHaveBeenCompacted()) {
                // Compaction may have removed earlier records for the sake of these, and the leader still has them.
                // Damage is forgotten once the log start offset passes it, so this marks the last of those offsets.
                log.replica().markDamaged(offset - 1);
            }
        }
        // If no committed record remains, the leader may have earlier ones that this replica has never had. A tiered
        // replica may also have to upload them again. From offset 0 it restarts where the leader's local log starts.
        boolean startsOver = offset < log.startOffset() || (offset == log.startOffset() && offset < highWatermark);
        log.truncateTo(startsOver ? 0 : offset);
    }

    private void advanceLogStart(long startOffset) {
        if (startOffset > log.startOffset() && startOffset <= log.highWatermark()) {
            log.deleteBefore(startOffset);
        }
    }

    private record LogView(PartitionLog log) implements ReplicaLog {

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
