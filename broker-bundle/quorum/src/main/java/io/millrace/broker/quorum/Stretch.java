package io.millrace.broker.quorum;

import java.util.List;

/** Consecutive log entries, with the index and term of the entry before them. */
record Stretch(long previous, long previousTerm, List<Entry> entries) {

    static final Stretch NONE = new Stretch(0, 0, List.of());

    long end() {
        return previous + entries.size();
    }
}
