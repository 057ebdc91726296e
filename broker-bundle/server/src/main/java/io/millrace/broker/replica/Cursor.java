package io.millrace.broker.replica;

/**
 * A follower's position in one partition, and the state that the leader last sent it. Immutable.
 *
 * @param awaited the offset up to which the follower knows that a producer waits for stable storage
 * @param highWatermark the high watermark that was sent at this position; 0 if none
 * @param start the leader's log start offset as last sent
 */
record Cursor(Report.Progress progress, long awaited, long highWatermark, long start) {

    /** @param before null if the follower has not reported its progress yet */
    static Cursor of(Report.Progress reported, Cursor before) {
        if (before == null || before.position().leaderEpoch() != reported.position().leaderEpoch()) {
            return new Cursor(reported, 0, 0, 0);
        }
        return new Cursor(reported, before.awaited, before.position().equals(reported.position()) ? before.highWatermark : 0, before.start);
    }

    FetchPosition position() {
        return progress.position();
    }

    Cursor told(FetchAnswer answer) {
        return new Cursor(progress, Math.max(awaited, answer.awaited()), answer.highWatermark(), answer.startOffset());
    }

    /** Whether the result must be sent at once, even without records. */
    boolean isUrgent(FetchAnswer answer) {
        return answer.diverging() != null || answer.awaited() > Math.max(awaited, progress.journaled()) || answer.startOffset() > position().offset()
                || answer.startOffset() > Math.max(start, progress.start());
    }

    /**
     * Whether the result is worth a periodic update. A log start offset that the follower could not apply is resent.
     */
    boolean isNews(FetchAnswer answer) {
        return answer.highWatermark() > highWatermark || answer.startOffset() > progress.start();
    }

    /** Whether there is nothing left to send until the leader's log changes. */
    boolean isSettled(FetchAnswer answer) {
        return highWatermark >= position().offset() && progress.start() >= answer.startOffset();
    }
}
