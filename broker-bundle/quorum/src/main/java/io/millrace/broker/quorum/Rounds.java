package io.millrace.broker.quorum;

/**
 * The numbers of a leader's messages. Followers of every release echo them, so they carry the time of sending, from
 * which the leader's lease counts.
 */
final class Rounds {

    private static final int PER_MILLISECOND = 1 << 16;

    private Rounds() {}

    static long after(long last, long now) {
        return Math.max(last + 1, now * PER_MILLISECOND);
    }

    /** Negative, so that the refusal of a mere sign of life is never taken for news. */
    static long ofSign(long now) {
        return -now * PER_MILLISECOND;
    }

    static long sentAt(long round) {
        return Math.abs(round) / PER_MILLISECOND;
    }
}
