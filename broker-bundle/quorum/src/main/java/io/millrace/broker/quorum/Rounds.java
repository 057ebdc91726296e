package io.millrace.broker.quorum;

/**
 * The sequence numbers of a leader's requests. Followers of every release echo them, so they also encode the send time,
 * from which the leader lease is measured.
 */
final class Rounds {

    private static final int PER_MILLISECOND = 1 << 16;

    private Rounds() {}

    static long after(long last, long now) {
        return Math.max(last + 1, now * PER_MILLISECOND);
    }

    /** Returns a negative round, so that the rejection of a plain heartbeat always counts as stale. */
    static long forHeartbeat(long now) {
        return -now * PER_MILLISECOND;
    }

    static long sentAt(long round) {
        return Math.abs(round) / PER_MILLISECOND;
    }
}
