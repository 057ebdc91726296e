package io.millrace.broker.quorum;

/** The state after an entry, instead of all entries up to it. */
record Snapshot(long index, long term, Members members, byte[] bytes) {

    static final Snapshot NONE = new Snapshot(0, 0, Members.NONE, new byte[0]);
}
