package io.millrace.hosted.store;

import org.apache.kafka.common.utils.Bytes;

/** An entry of a window or session store. */
final class TimedCell extends Cell {

    final Bytes key;
    /** The time that decides expiry: the start of a window or the end of a session. */
    final long time;
    /** Distinguishes entries with the same time: the start of a session or the sequence number of a join record. */
    final long minor;
    /** The next older entry with the same key in the same segment. */
    TimedCell older;

    TimedCell(Bytes key, long time, long minor) {
        this.key = key;
        this.time = time;
        this.minor = minor;
    }

    boolean isAfter(long otherTime, long otherMinor) {
        return time > otherTime || time == otherTime && minor > otherMinor;
    }
}
