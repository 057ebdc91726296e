package io.millrace.broker.replica;

import java.util.OptionalLong;

/**
 * One partition while this node follows one leader. Its log becomes equal to the leader's: it is cut where the epochs tell that the two part, never at the
 * high watermark, behind which there may be acknowledged records (KIP-101). Has no thread, no clock and no files: one thread at a time calls it.
 */
public final class FollowerState {

    private final int leaderEpoch;
    private long highWatermark;
    private boolean equal;

    /** @param highWatermark as this node knew it until now */
    public FollowerState(int leaderEpoch, long highWatermark) {
        this.leaderEpoch = leaderEpoch;
        this.highWatermark = highWatermark;
    }

    /** Up to where the log is known to be committed. */
    public long highWatermark() {
        return highWatermark;
    }

    /**
     * Up to where consumers may read here; empty before the leader has told that this log is a beginning of its own: after a power loss even records that
     * were read may have been replaced.
     */
    public OptionalLong readable() {
        return equal ? OptionalLong.of(highWatermark) : OptionalLong.empty();
    }

    public FetchPosition position(ReplicaLog log) {
        return new FetchPosition(leaderEpoch, log.endOffset(), log.latestEpoch());
    }

    /**
     * @param asked the position that the answer is for
     * @param log   as it is now
     */
    public FollowerStep answered(FetchPosition asked, FetchAnswer answer, ReplicaLog log) {
        if (!asked.equals(position(log))) {
            return new FollowerStep.Ignore();
        }
        if (answer.diverging() != null) {
            return new FollowerStep.Cut(common(answer.diverging(), log));
        }
        if (log.endOffset() < answer.startOffset()) {
            return new FollowerStep.BeginAt(answer.startOffset());
        }
        return new FollowerStep.Append(answer.startOffset(), answer.awaited() > log.journaledEnd());
    }

    /** To be called when a step is done. @param answer the one that led to it */
    public void done(FetchAnswer answer, ReplicaLog log) {
        // After one cut the logs may still part earlier: only an answer without another one tells that what is here is the leader's.
        equal |= answer.diverging() == null;
        highWatermark = Math.min(equal ? Math.max(highWatermark, answer.highWatermark()) : highWatermark, log.endOffset());
    }

    /** The leader's end of an epoch this log may not have: the next answer leads further back, until both have it. It may be before this log's start. */
    private static long common(EpochEnd leaders, ReplicaLog log) {
        EpochEnd own = log.endOfEpoch(leaders.epoch());
        return Math.min(own.epoch() < 0 ? log.endOffset() : own.offset(), leaders.offset());
    }
}
