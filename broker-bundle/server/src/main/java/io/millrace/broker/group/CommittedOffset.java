package io.millrace.broker.group;

/**
 * A position of a group in a partition.
 *
 * @param leaderEpoch of the last record read, or -1
 * @param metadata    the client's own words, never null
 * @param committedAt milliseconds since 1970
 * @param expiresAt   likewise, where an old client said for how long it wants to have it kept; or {@link #BY_SETTING}
 * @param order       grows with every commit of the shard, whether it was part of a transaction or not
 */
record CommittedOffset(long offset, int leaderEpoch, String metadata, long committedAt, long expiresAt, long order) {

    static final long BY_SETTING = -1;

    CommittedOffset(long offset, int leaderEpoch, String metadata, long committedAt) {
        this(offset, leaderEpoch, metadata, committedAt, BY_SETTING, 0);
    }

    CommittedOffset until(long time) {
        return new CommittedOffset(offset, leaderEpoch, metadata, committedAt, time, order);
    }

    CommittedOffset inOrder(long number) {
        return new CommittedOffset(offset, leaderEpoch, metadata, committedAt, expiresAt, number);
    }

    /** A transaction's offsets are as old as its commit of them, however late it ends. */
    CommittedOffset newer(CommittedOffset other) {
        return order > other.order ? this : other;
    }

    /** @param committedUntil what is older is kept no longer, unless its client said so */
    boolean isOver(long committedUntil, long now) {
        return expiresAt == BY_SETTING ? committedAt <= committedUntil : expiresAt <= now;
    }
}
