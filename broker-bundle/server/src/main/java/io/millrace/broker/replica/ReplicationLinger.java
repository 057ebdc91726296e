package io.millrace.broker.replica;

/**
 * Decides how long a leader collects records before its next request to a follower, like a producer's {@code
 * linger.ms}. A request costs both nodes several system calls and thread wake-ups, however small it is, so a steady
 * stream of {@code acks=1} records is cheaper to replicate in fewer requests. Nothing lingers while a producer waits, or
 * while records arrive one at a time.
 *
 * <p>Has no threads or clocks. Times are milliseconds from any origin.
 */
final class ReplicationLinger {

    static final long LINGER_MS = 2;
    /** Smaller requests mean so little traffic that their cost does not matter. */
    static final int MIN_BYTES = 16 * 1024;
    /** Larger requests are efficient already, and the follower may be catching up. */
    static final int MAX_BYTES = 256 * 1024;

    private int updates;
    private boolean isUrgent;
    private boolean isStreaming;
    private boolean lingers;
    private long sentAt;

    /** @param urgent whether a client waits until the follower has the update */
    void onUpdate(boolean urgent) {
        updates++;
        isUrgent |= urgent;
    }

    /** Records that the next request will cover all updates so far. */
    void onPrepare() {
        isStreaming = updates > 1 && !isUrgent;
        updates = 0;
        isUrgent = false;
    }

    /** @param bytes the size of the request's records */
    void onSend(int bytes, long now) {
        lingers = isStreaming && bytes >= MIN_BYTES && bytes <= MAX_BYTES;
        sentAt = now;
    }

    /** Returns the time until the next request may be sent; 0 if at once. */
    long remainingMs(long now) {
        return lingers && !isUrgent ? Math.max(0, sentAt + LINGER_MS - now) : 0;
    }
}
