package io.millrace.streams.job;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * When a worker commits, and how many records it processes between two looks at the clock. Both begin with one record and grow while that is quick: a
 * function may take a microsecond or a minute, and a transaction has its time. Times are those of {@link System#nanoTime}.
 */
final class CommitPace {

    /** Bounds what a function that becomes slow at once can do to a transaction. */
    private static final int LONGEST_STRIDE = 100;
    private static final long STRIDE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** For handing on aggregates, which waits for the commit and cannot be cut short. */
    private static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(1);


    /** With a backlog, a transaction lasts this many times as long as the last commit waited for the broker, but no longer than the limit. */
    private static final int BACKLOG_FACTOR = 10;
    private static final long BACKLOG_LIMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final long intervalNanos;
    private final boolean adapts;
    /** By how much the open transaction may still be extended. */
    private long extensionNanos;
    private int stride = 1;
    private long mostRecords = 1;
    private long records;
    private long dueAt;

    CommitPace(long intervalNanos) {
        this(intervalNanos, false);
    }

    /** @param adapts whether a backlog may extend the interval, because nobody has chosen it */
    CommitPace(long intervalNanos, boolean adapts) {
        this.intervalNanos = intervalNanos;
        this.adapts = adapts;
    }

    /**
     * What the broker is told that a transaction may take: the interval, and {@code slack} for a function that is slow, and for the commit itself.
     *
     * @param longest what the broker allows
     * @throws IllegalStateException if the interval is longer
     */
    static long transactionMillis(long intervalMillis, Duration slack, long longest) {
        if (intervalMillis >= longest) {
            throw new IllegalStateException("commit.interval.ms is " + intervalMillis + ", but the node's transaction.max.timeout.ms aborts transactions after "
                    + longest + " ms; lower commit.interval.ms or raise transaction.max.timeout.ms");
        }
        return Math.min(longest, intervalMillis + slack.toMillis());
    }

    int stride() {
        return stride;
    }

    /** @param processed at most a stride */
    void processed(int processed, long nanos, long now) {
        if (processed == 0) {
            return;
        }
        if (records == 0) {
            dueAt = now - nanos + intervalNanos;
        }
        records += processed;
        stride = nanos > STRIDE_NANOS ? (int) Math.max(1, processed * STRIDE_NANOS / nanos) : Math.min(LONGEST_STRIDE, stride * 2);
    }

    /** Schedules a commit for work that was done without processing a record. */
    void requireCommit(long now) {
        if (records == 0) {
            records = 1;
            dueAt = now + intervalNanos;
        }
    }

    boolean isPending() {
        return records > 0;
    }

    boolean isDue(long now) {
        return records > 0 && (records >= mostRecords || now - dueAt >= 0);
    }

    /**
     * Postpones a commit that is due, once, if commits are slow and the results are late by more than an interval anyway.
     *
     * @param lag the records that wait to be processed
     * @return whether it did
     */
    boolean postpone(long lag) {
        if (extensionNanos <= 0 || lag <= records || records >= mostRecords) {
            return false;
        }
        dueAt += extensionNanos;
        extensionNanos = 0;
        return true;
    }

    /** @param nanos how long the last commit waited for the broker */
    void acknowledged(long nanos) {
        extensionNanos = adapts ? Math.min(BACKLOG_LIMIT_NANOS, BACKLOG_FACTOR * nanos) - intervalNanos : 0;
    }

    long untilDue(long now) {
        return Math.max(0, dueAt - now);
    }

    /** @param flushNanos what handing on the aggregates of all records since the last commit took */
    void committed(long flushNanos) {
        if (flushNanos > FLUSH_NANOS) {
            mostRecords = (long) Math.max(1, records * ((double) FLUSH_NANOS / flushNanos));
        } else if (records >= mostRecords) {
            mostRecords = Math.min(Long.MAX_VALUE / 2, mostRecords * 2);
        }
        records = 0;
    }
}
