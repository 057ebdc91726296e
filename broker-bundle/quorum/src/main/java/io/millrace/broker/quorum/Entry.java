package io.millrace.broker.quorum;

/**
 * An entry of the Raft log.
 *
 * @param term the term of the leader that appended it
 * @param bytes the command for the state machine, or the encoded members
 */
record Entry(long term, Kind kind, byte[] bytes) {

    /** The ordinals are written to files and messages; do not reorder. */
    enum Kind {
        /** The first entry of a leader's term. A leader may commit by counting replicas only for its own term. */
        NO_OP,
        DATA,
        MEMBERS
    }

    private static final byte[] EMPTY = {};

    static Entry noOp(long term) {
        return new Entry(term, Kind.NO_OP, EMPTY);
    }

    static Entry of(long term, Members members) {
        return new Entry(term, Kind.MEMBERS, members.encode());
    }
}
