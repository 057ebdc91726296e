package io.millrace.broker.replica;

/** What a follower has to do with its log after an answer. */
public sealed interface FollowerStep {

    /** The answer is to another question than the log would ask by now: fetch again. */
    record Ignore() implements FollowerStep {
    }

    /**
     * Append the records, if there are any, and remove what is before the leader's start.
     *
     * @param journal whether somebody waits until they are on stable storage
     */
    record Append(long startOffset, boolean journal) implements FollowerStep {
    }

    /** Remove the records from that offset on, and whatever is known of epochs that began there or later, even if there are no records: then fetch again. */
    record Cut(long offset) implements FollowerStep {
    }

    /** Remove everything and begin at that offset: what is between is gone everywhere. */
    record BeginAt(long offset) implements FollowerStep {
    }
}
