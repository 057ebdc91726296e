package io.millrace.broker.replica;

/**
 * How far a leader knows one follower to be. Immutable.
 *
 * @param nodeEpoch  of the registration it fetched with last
 * @param caughtUpAt when it last had all that the leader had then, and on stable storage what somebody waited for
 * @param goal       what it must reach to have been caught up later than that
 */
record FollowerProgress(long nodeEpoch, long appended, long journaled, long caughtUpAt, Goal goal) {

    static final long NEVER = Long.MIN_VALUE / 2;

    /**
     * How far the leader was at some time.
     *
     * @param awaited offset behind the last record whose producer waits for stable storage
     */
    record Goal(long at, long appended, long awaited) {

        boolean isReached(long appendedThere, long journaledThere) {
            return appendedThere >= appended && journaledThere >= awaited;
        }
    }

    /** Before it has fetched. Who is in sync counts as caught up, so that it has time to come. */
    static FollowerProgress unknown(long nodeEpoch, boolean inSync, Goal now) {
        return new FollowerProgress(nodeEpoch, 0, 0, inSync ? now.at : NEVER, now);
    }

    /** @param now how far the leader is */
    FollowerProgress with(FollowerFetch fetch, Goal now) {
        if (fetch.nodeEpoch() < nodeEpoch) {
            // Of a process that is no more; the one that there is may have less.
            return this;
        }
        boolean same = fetch.nodeEpoch() == nodeEpoch;
        // Fetches that overtook each other: within one leadership a follower only goes on.
        long furthest = same ? Math.max(appended, fetch.appended()) : fetch.appended();
        long stable = same ? Math.max(journaled, fetch.journaled()) : fetch.journaled();
        if (now.isReached(furthest, stable)) {
            return new FollowerProgress(fetch.nodeEpoch(), furthest, stable, now.at, now);
        }
        long before = same ? caughtUpAt : NEVER;
        boolean reached = same && goal.isReached(furthest, stable);
        return new FollowerProgress(fetch.nodeEpoch(), furthest, stable, reached ? Math.max(before, goal.at) : before, reached || !same ? now : goal);
    }

    /** Whether it has what the leader has, or had it not long ago. */
    boolean isCaughtUp(Goal now, long lagLimit) {
        return now.isReached(appended, journaled) || now.at - caughtUpAt <= lagLimit;
    }
}
