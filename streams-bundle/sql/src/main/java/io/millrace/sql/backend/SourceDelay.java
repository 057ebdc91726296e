package io.millrace.sql.backend;

import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * How far a source is behind its database, from the times at which the database's log was at known positions. Times are
 * in nanoseconds. Thread-safe.
 */
final class SourceDelay {
    /** Over an hour of checks. Beyond that, the delay is overestimated until the source reaches the newest mark. */
    private static final int MAX_MARKS = 1024;

    /** The times of the positions that the source has not reached. */
    private final NavigableMap<Long, Long> marks = new TreeMap<>();
    /** The source has all that was committed before this time, or it was first seen then. */
    private long completeAt;

    private boolean lastCheckFailed = true;

    SourceDelay(long now) {
        completeAt = now;
    }

    synchronized void marked(long position, long now) {
        // The log goes back when a database is restored.
        marks.tailMap(position).clear();
        if (marks.size() == MAX_MARKS) {
            marks.pollLastEntry();
        }
        marks.put(position, now);
        lastCheckFailed = false;
    }

    /** The database may have changes that no mark covers. */
    synchronized void missed() {
        lastCheckFailed = true;
    }

    /** Returns zero if the source has reached the mark of the last check. */
    synchronized Duration at(long position, long now) {
        while (!marks.isEmpty() && marks.firstKey() <= position) {
            completeAt = marks.pollFirstEntry().getValue();
        }
        return marks.isEmpty() && !lastCheckFailed ? Duration.ZERO : Duration.ofNanos(Math.max(1, now - completeAt));
    }

    /** Whether the only mark that the source lacks is too new to expect it. */
    synchronized boolean isWithin(Duration grace, long now) {
        return marks.size() == 1 && now - marks.firstEntry().getValue() < grace.toNanos();
    }
}
