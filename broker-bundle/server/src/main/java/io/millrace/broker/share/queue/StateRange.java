package io.millrace.broker.share.queue;

/**
 * The durable state of consecutive offsets. Acquisition locks are not durable.
 *
 * @param last inclusive
 * @param count failed deliveries
 * @param notBefore the end of the back-off in epoch milliseconds, or 0
 */
public record StateRange(long first, long last, State state, int count, long notBefore) {

    /** In the order in which a record passes them. */
    public enum State {
        AVAILABLE,
        /** Given up, but not in the dead-letter topic yet. */
        ARCHIVING,
        /** Accepted or archived. */
        COMPLETE
    }

    public static StateRange complete(long first, long last) {
        return new StateRange(first, last, State.COMPLETE, 0, 0);
    }

    public StateRange over(long from, long to) {
        return new StateRange(from, to, state, count, notBefore);
    }

    /** Whether this state follows the other in a record's life. */
    public boolean isAfter(StateRange other) {
        return state != other.state ? state.compareTo(other.state) > 0 : count > other.count;
    }

    public long size() {
        return last - first + 1;
    }
}
