package io.millrace.broker.replica;

/**
 * Where a follower is in one partition, and what its leader has told it. Immutable.
 *
 * @param awaited       up to where it knows that somebody waits for records to be on stable storage
 * @param highWatermark that it was told at this position; 0 if none
 * @param start         of the leader's log, as it was told
 */
record Cursor(Report.Progress progress, long awaited, long highWatermark, long start) {

    /** @param before null if it has not reported yet */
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

    /** Whether the answer is worth a message at once, though no records go with it. */
    boolean isUrgent(FetchAnswer answer) {
        return answer.diverging() != null || answer.awaited() > Math.max(awaited, progress.journaled()) || answer.startOffset() > position().offset()
                || answer.startOffset() > Math.max(start, progress.start());
    }

    /** Whether it is worth one now and then. A start that it could not heed is told again. */
    boolean isNews(FetchAnswer answer) {
        return answer.highWatermark() > highWatermark || answer.startOffset() > progress.start();
    }

    /** Whether there is nothing left to tell until the leader's log changes. */
    boolean isSettled(FetchAnswer answer) {
        return highWatermark >= position().offset() && progress.start() >= answer.startOffset();
    }
}
