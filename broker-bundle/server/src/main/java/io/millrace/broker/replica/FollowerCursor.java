package io.millrace.broker.replica;

/**
 * A follower's position in one partition, and the state that the leader last sent it. Immutable.
 *
 * @param awaited the offset up to which the follower knows that a producer waits for stable storage
 * @param highWatermark the high watermark that was sent at this position; 0 if none
 * @param logStartOffset the leader's log start offset as last sent
 */
record FollowerCursor(ReplicateAck.Progress progress, long awaited, long highWatermark, long logStartOffset) {

    /** @param previous null if the follower has not reported its progress yet */
    static FollowerCursor of(ReplicateAck.Progress reported, FollowerCursor previous) {
        if (previous == null
                || previous.position().leaderEpoch() != reported.position().leaderEpoch()) {
            return new FollowerCursor(reported, 0, 0, 0);
        }
        return new FollowerCursor(
                reported,
                previous.awaited,
                previous.position().equals(reported.position()) ? previous.highWatermark : 0,
                previous.logStartOffset);
    }

    FetchPosition position() {
        return progress.position();
    }

    FollowerCursor afterSending(FetchResult result) {
        return new FollowerCursor(
                progress, Math.max(awaited, result.awaited()), result.highWatermark(), result.startOffset());
    }

    /** Whether the result must be sent at once, even without records. */
    boolean isUrgent(FetchResult result) {
        return result.diverging() != null
                || progress.hasConsumers() && result.highWatermark() > highWatermark
                || result.awaited() > Math.max(awaited, progress.journaled())
                || result.startOffset() > position().offset()
                || result.startOffset() > Math.max(logStartOffset, progress.logStartOffset());
    }

    /**
     * Whether the result is worth a periodic update. A log start offset that the follower could not apply is resent.
     */
    boolean hasUpdate(FetchResult result) {
        return result.highWatermark() > highWatermark || result.startOffset() > progress.logStartOffset();
    }

    /** Whether there is nothing left to send until the leader's log changes. */
    boolean isSettled(FetchResult result) {
        return highWatermark >= position().offset() && progress.logStartOffset() >= result.startOffset();
    }
}
