package io.millrace.broker.quorum;

/** The state at an index. It replaces all entries up to that index. */
record Snapshot(long index, long term, Members members, byte[] bytes) {

    static final Snapshot NONE = new Snapshot(0, 0, Members.NONE, new byte[0]);
}
