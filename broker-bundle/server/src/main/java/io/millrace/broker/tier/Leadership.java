package io.millrace.broker.tier;

import io.millrace.broker.log.LocalTier;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.follow.LogState;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;

/** This node's leadership of a partition in one epoch. No change to the log outlasts it. Thread-safe. */
final class Leadership {

    private final PartitionLog log;
    private final int epoch;
    private volatile boolean ended;

    Leadership(PartitionLog log, int epoch) {
        this.log = log;
        this.epoch = epoch;
    }

    PartitionLog log() {
        return log;
    }

    int epoch() {
        return epoch;
    }

    /** Waits for a change to the local log that is under way. */
    synchronized void end() {
        ended = true;
    }

    boolean hasEnded() {
        return ended;
    }

    /** If this returns, the log had not been truncated when it was read before. */
    void require() {
        if (ended) {
            throw lost();
        }
    }

    NotLeaderOrFollowerException lost() {
        return new NotLeaderOrFollowerException(log.topicPartition() + ": this node no longer leads in epoch " + epoch);
    }

    /** Returns the local start offset. */
    synchronized long deleteBefore(long offset) {
        require();
        return offset > log.startOffset() ? log.deleteBefore(offset) : log.startOffset();
    }

    /** Does nothing unless the log has never had a record. */
    synchronized void restartWith(LogState state) {
        require();
        if (log.endOffset() == 0) {
            LocalTier.of(log).restartWith(state, epoch);
        }
    }
}
