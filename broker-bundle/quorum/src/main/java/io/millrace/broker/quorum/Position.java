package io.millrace.broker.quorum;

/** The end of a log, ordered as Raft compares logs: by term, then by index. */
record Position(long term, long index) {

    static final Position NONE = new Position(0, 0);

    boolean isBefore(Position other) {
        return term < other.term || term == other.term && index < other.index;
    }
}
