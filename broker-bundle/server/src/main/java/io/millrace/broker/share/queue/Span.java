package io.millrace.broker.share.queue;

/** Consecutive unfinished offsets that share a state. Only {@link Spans} changes one. */
final class Span {

    enum State {
        AVAILABLE,
        /** Until {@link #time}, in epoch milliseconds: the earliest delivery time of its records, or a back-off. */
        WAITING,
        /** By {@link #member} until {@link #time}, in ticks. */
        ACQUIRED,
        /** A member rejected it; on its way to the dead-letter topic. {@link #time} orders the refused letters. */
        REJECTED,
        /** It reached the delivery limit; otherwise like {@link #REJECTED}. */
        EXHAUSTED
    }

    /** Shared by the records that were first delivered together. */
    static final class Origin {
        long size;
    }

    final long first;
    long last;
    State state = State.AVAILABLE;
    int count;
    long time;
    String member;
    /** Whether its latest delivery was a last attempt, which has one record. The limit may have changed since. */
    boolean lastAttempt;
    /** Null before the first delivery. */
    Origin origin;

    Span(long first, long last) {
        this.first = first;
        this.last = last;
    }

    long size() {
        return last - first + 1;
    }
}
