package io.millrace.broker.quorum;

/**
 * What the log consists of.
 *
 * @param term  of the leader that appended it
 * @param bytes what the machine is given, or the members
 */
record Entry(long term, Kind kind, byte[] bytes) {

    /** The order is that of the numbers in files and messages. */
    enum Kind {
        /** Begins a leadership: a leader may only count replicas of entries of its own term. */
        LEADERSHIP,
        DATA,
        MEMBERS
    }

    private static final byte[] NOTHING = {};

    static Entry leadership(long term) {
        return new Entry(term, Kind.LEADERSHIP, NOTHING);
    }

    static Entry of(long term, Members members) {
        return new Entry(term, Kind.MEMBERS, members.encoded());
    }
}
