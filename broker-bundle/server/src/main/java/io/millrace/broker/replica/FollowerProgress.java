package io.millrace.broker.replica;

/**
 * The leader's view of one follower's progress. Immutable.
 *
 * @param nodeEpoch the registration epoch of its last fetch
 * @param hasFetched whether its log is known not to diverge; until then its offsets are 0
 * @param caughtUpAt when it last had all of the leader's records, with the awaited ones on stable storage
 * @param goal what it must reach for {@code caughtUpAt} to advance
 */
record FollowerProgress(long nodeEpoch, boolean hasFetched, long appended, long journaled, long caughtUpAt, Goal goal) {

    static final long NEVER = Long.MIN_VALUE / 2;

    /**
     * The leader's position at some time.
     *
     * @param awaited the offset after the last record whose producer waits for stable storage
     */
    record Goal(long at, long appended, long awaited) {

        boolean isReached(long followerAppended, long followerJournaled) {
            return followerAppended >= appended && followerJournaled >= awaited;
        }
    }

    /** The progress before the first fetch. An ISR member counts as caught up, so that it has time to connect. */
    static FollowerProgress unknown(long nodeEpoch, boolean inSync, Goal now) {
        return new FollowerProgress(nodeEpoch, false, 0, 0, inSync ? now.at : NEVER, now);
    }

    /** @param now the leader's current position */
    FollowerProgress with(FollowerFetch fetch, Goal now) {
        if (fetch.nodeEpoch() < nodeEpoch) {
            // A stale fetch from an earlier process. The current process may have fewer records.
            return this;
        }
        boolean same = fetch.nodeEpoch() == nodeEpoch;
        // Fetches may be reordered. Within one leader epoch a follower only advances.
        long furthest = same ? Math.max(appended, fetch.appended()) : fetch.appended();
        long stable = same ? Math.max(journaled, fetch.journaled()) : fetch.journaled();
        if (now.isReached(furthest, stable)) {
            return new FollowerProgress(fetch.nodeEpoch(), true, furthest, stable, now.at, now);
        }
        long before = same ? caughtUpAt : NEVER;
        boolean reached = same && goal.isReached(furthest, stable);
        return new FollowerProgress(
                fetch.nodeEpoch(),
                true,
                furthest,
                stable,
                reached ? Math.max(before, goal.at) : before,
                reached || !same ? now : goal);
    }

    /** A follower reports nothing while nothing is written, so its lag begins with the first record that it lacks. */
    FollowerProgress beforeAppend(Goal now) {
        return now.isReached(appended, journaled)
                ? new FollowerProgress(nodeEpoch, hasFetched, appended, journaled, now.at, now)
                : this;
    }

    /** Whether the follower has all of the leader's records, or had them within the lag limit. */
    boolean isCaughtUp(Goal now, long maxLagMs) {
        return now.isReached(appended, journaled) || now.at - caughtUpAt <= maxLagMs;
    }
}
