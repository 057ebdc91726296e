package io.millrace.broker.log;

/**
 * Where a log's next journal entry must start, so that a replay leaves no gap. Everything before it is synced, or has
 * been added to the journal. It enters a segment only with a sync, which makes the file's name durable.
 *
 * <p>Guarded by the log's append lock.
 */
final class JournalCursor {

    /** Null until the next sync. */
    private LogPosition next;

    private boolean isCopying;
    private boolean isSuspended;

    boolean isIn(Segment segment) {
        return next != null && next.segment() == segment;
    }

    /** Only valid if it {@link #isIn} a segment. */
    LogPosition get() {
        return next;
    }

    /** Returns whether an append at this position can go straight into the journal. */
    boolean canStage(Segment segment, int position) {
        return isIn(segment) && next.position() == position && !isCopying;
    }

    void advance(LogPosition to) {
        if (!isSuspended && (!isIn(to.segment()) || next.position() < to.position())) {
            next = to;
        }
    }

    /** A commit copies batches from the segment without the lock. An append must not overtake them. */
    void setCopying(boolean copying) {
        isCopying = copying;
    }

    /** Keeps the log out of the journal until the first sync after {@link #resume}. */
    void suspend() {
        isSuspended = true;
        next = null;
    }

    void resume() {
        isSuspended = false;
    }
}
