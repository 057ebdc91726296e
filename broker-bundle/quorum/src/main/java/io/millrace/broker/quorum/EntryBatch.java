package io.millrace.broker.quorum;

import java.util.List;

/** Consecutive log entries, with the index and term of the entry before them. */
record EntryBatch(long prevLogIndex, long prevLogTerm, List<Entry> entries) {

    static final EntryBatch NONE = new EntryBatch(0, 0, List.of());

    long lastIndex() {
        return prevLogIndex + entries.size();
    }
}
