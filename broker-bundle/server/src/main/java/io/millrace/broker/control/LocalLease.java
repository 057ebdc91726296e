package io.millrace.broker.control;

/**
 * A node's view of its own lease. Without a valid lease it acknowledges no writes, serves no reads as a leader and runs
 * no tasks. Immutable.
 *
 * @param expiresAt the expiry time, in milliseconds on the node's own clock
 */
public record LocalLease(long expiresAt) {

    public static final LocalLease NONE = new LocalLease(Long.MIN_VALUE);

    /** @param sentAt the send time of a heartbeat to which the controller responded that the node is not fenced */
    public LocalLease renewed(long sentAt, LeaseTimes times) {
        return new LocalLease(Math.max(expiresAt, sentAt + times.selfFenceTimeout()));
    }

    /** Must be checked again after anything that may have taken time, such as a pause of the whole process. */
    public boolean isValid(long now) {
        return now < expiresAt;
    }
}
