package io.millrace.hosted.store;

import org.apache.kafka.common.utils.Bytes;

/** An entry of a window or session store. */
final class TimedEntry extends StoreEntry {

    final Bytes key;
    /** The time that decides expiry: the start of a window or the end of a session. */
    final long time;
    /** Distinguishes entries with the same time: the start of a session or the sequence number of a join record. */
    final long tieBreaker;
    /** The next older entry with the same key in the same segment. */
    TimedEntry older;

    TimedEntry(Bytes key, long time, long tieBreaker) {
        this.key = key;
        this.time = time;
        this.tieBreaker = tieBreaker;
    }

    boolean isAfter(long otherTime, long otherTieBreaker) {
        return time > otherTime || time == otherTime && tieBreaker > otherTieBreaker;
    }
}
