package io.millrace.broker.replica;

/** The action that a follower applies to its log after a result from the leader. */
public sealed interface FollowerStep {

    /** The result is for an outdated position. Fetch again. */
    record Ignore() implements FollowerStep {}

    /**
     * Append the records, if any, and delete those before the leader's log start offset.
     *
     * @param journal whether a producer waits for them to reach stable storage
     */
    record Append(long startOffset, boolean journal) implements FollowerStep {}

    /**
     * Truncate the log to that offset, and drop leader epochs that start at or after it, even empty ones. Then fetch
     * again.
     */
    record Truncate(long offset) implements FollowerStep {}

    /** Truncate the log fully and restart it at that offset. No replica has the records in between. */
    record RestartAt(long offset) implements FollowerStep {}
}
