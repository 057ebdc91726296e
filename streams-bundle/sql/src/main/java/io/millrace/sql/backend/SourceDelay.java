package io.millrace.sql.backend;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How far a source is behind its database, from where the database's log ended at each check. A source that has all up to
 * the previous check has no delay. Times are in nanoseconds. Thread-safe.
 */
final class SourceDelay {
    /** Over an hour of checks. Beyond that, the delay is overestimated until the source reaches the newest end. */
    private static final int MAX_ENDS = 1024;
    /** A source that has caught up passes a mark in much less. */
    private static final long GRACE = Duration.ofSeconds(1).toNanos();

    private record End(long position, long time) {}

    /** Those that the source has not reached, oldest first. */
    private final Deque<End> ends = new ArrayDeque<>();
    /** The source has all that was committed before this time, or it was first seen then. */
    private long completeAt;
    /** It has no delay if it is complete at this time. */
    private long due;

    private long lastCheck;
    private boolean lastCheckFailed = true;
    /** Null if the source has passed the last mark. */
    private End mark;

    SourceDelay(long now) {
        completeAt = now;
    }

    synchronized void checked(long end, long now) {
        // The log goes back when a database is restored.
        ends.removeIf(earlier -> earlier.position > end);
        mark = mark != null && mark.position > end ? null : mark;
        if (ends.size() == MAX_ENDS) {
            ends.removeLast();
        }
        ends.add(new End(end, now));
        due = lastCheckFailed ? now : lastCheck;
        lastCheck = now;
        lastCheckFailed = false;
    }

    /** The database may have changes that no check has seen. */
    synchronized void missed() {
        lastCheckFailed = true;
    }

    synchronized Duration at(long position, long now) {
        while (!ends.isEmpty() && ends.getFirst().position <= position) {
            completeAt = ends.removeFirst().time;
        }
        mark = mark != null && mark.position <= position ? null : mark;
        return !lastCheckFailed && completeAt - due >= 0
                ? Duration.ZERO
                : Duration.ofNanos(Math.max(1, now - completeAt));
    }

    /** A source that seems behind may only have had nothing to read. A mark in the log tells, and one is enough. */
    synchronized boolean needsMark(long position, long now) {
        return !at(position, now).isZero() && mark == null;
    }

    synchronized void marked(long position, long now) {
        mark = new End(position, now);
    }

    /** Whether the source may be about to pass the mark. */
    synchronized boolean awaitsMark(long position, long now) {
        return !at(position, now).isZero() && mark != null && now - mark.time < GRACE;
    }
}
