package io.millrace.broker.replica;

import java.util.OptionalLong;

/**
 * The follower's state of one partition in one leader epoch. The log is truncated where the leader epochs diverge,
 * never to the high watermark, above which there may be acknowledged records (KIP-101). Has no threads, clocks or
 * files. Confined to one thread at a time.
 */
public final class FollowerState {

    private final int leaderEpoch;
    private long highWatermark;
    private boolean matchesLeader;

    /** @param highWatermark the last high watermark that this node knew */
    public FollowerState(int leaderEpoch, long highWatermark) {
        this.leaderEpoch = leaderEpoch;
        this.highWatermark = highWatermark;
    }

    /** Returns the offset up to which the log is known to be committed. */
    public long highWatermark() {
        return highWatermark;
    }

    /**
     * Returns the offset up to which consumers may read this replica. Empty until the leader has confirmed that this
     * log is a prefix of its own: after a power loss, even records that were read may have been replaced.
     */
    public OptionalLong readable() {
        return matchesLeader ? OptionalLong.of(highWatermark) : OptionalLong.empty();
    }

    public FetchPosition position(ReplicaLog log) {
        return new FetchPosition(leaderEpoch, log.endOffset(), log.latestEpoch());
    }

    /**
     * Decides what to do with the log for a result from the leader.
     *
     * @param requested the position that the result is for
     * @param log the log in its current state
     */
    public FollowerStep onFetchResult(FetchPosition requested, FetchResult result, ReplicaLog log) {
        if (!requested.equals(position(log))) {
            return new FollowerStep.Ignore();
        }
        if (result.diverging() != null) {
            return new FollowerStep.Truncate(truncationOffset(result.diverging(), log));
        }
        if (log.endOffset() < result.startOffset()) {
            return new FollowerStep.RestartAt(result.startOffset());
        }
        return new FollowerStep.Append(result.startOffset(), result.awaited() > log.journaledEnd());
    }

    /**
     * Must be called when a step is done.
     *
     * @param result the result that led to the step
     */
    public void onStepDone(FetchResult result, ReplicaLog log) {
        // After one truncation the logs may still diverge earlier. Only a result without a diverging epoch confirms a
        // match.
        matchesLeader |= result.diverging() == null;
        highWatermark = Math.min(
                matchesLeader ? Math.max(highWatermark, result.highWatermark()) : highWatermark, log.endOffset());
    }

    /**
     * Returns the offset to truncate to, which may be below the log start offset. If this log lacks the leader's epoch,
     * the next result goes further back, until both logs have the epoch.
     */
    private static long truncationOffset(EpochEnd leaderEnd, ReplicaLog log) {
        EpochEnd localEnd = log.endOfEpoch(leaderEnd.epoch());
        return Math.min(localEnd.epoch() < 0 ? log.endOffset() : localEnd.offset(), leaderEnd.offset());
    }
}
