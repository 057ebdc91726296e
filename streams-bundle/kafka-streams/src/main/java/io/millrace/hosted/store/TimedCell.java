package io.millrace.hosted.store;

import org.apache.kafka.common.utils.Bytes;

/** A value of a key at a time. */
final class TimedCell extends Cell {

    final Bytes key;
    /** By which it expires: of a window its start, of a session its end. */
    final long time;
    /** Tells it from others of that time: of a session its start, of a joined record its number. */
    final long minor;
    /** The next of the same key in the same segment. */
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
