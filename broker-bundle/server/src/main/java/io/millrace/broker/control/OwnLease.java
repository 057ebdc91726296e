package io.millrace.broker.control;

/**
 * A node's view of its lease: without one it acknowledges nothing, serves no reads as leader and runs no tasks. Immutable.
 *
 * @param until when it ends, in milliseconds of the node's own clock
 */
public record OwnLease(long until) {

    public static final OwnLease NONE = new OwnLease(Long.MIN_VALUE);

    /** @param sent when the heartbeat was sent that the controller answered, with the node not fenced */
    public OwnLease answered(long sent, LeaseTimes times) {
        return new OwnLease(Math.max(until, sent + times.own()));
    }

    /** To be asked again after whatever may have taken time, such as a pause of the whole process. */
    public boolean isValid(long now) {
        return now < until;
    }
}
