package io.millrace.broker.log;

/**
 * Decides whether a log's commits go through the journal or sync its segment directly. Both are equally durable.
 *
 * <p>The journal needs one disk operation for all logs, but the disk writes each byte twice. A direct sync writes each
 * byte once, but needs several operations for each log. So it pays for a log whose batches queue up for the disk. The
 * measure is the moving average of the bytes that a commit covers beyond its first append. A log that the disk keeps up
 * with has none, however large its batches are, and keeps the journal's lower latency.
 *
 * <p>Guarded by the log's append lock, except for {@link #isDirect}.
 */
final class CommitPath {

    /** A single stall of the disk must not change the path. */
    static final int AVERAGED_COMMITS = 16;

    private int queuedBytes;
    private boolean hasAppend;
    private int averageQueuedBytes;
    private volatile boolean direct;

    boolean isDirect() {
        return direct;
    }

    /** Records an append whose acknowledgement waits for a commit. */
    void appended(int bytes) {
        if (hasAppend) {
            queuedBytes = (int) Math.min(Integer.MAX_VALUE, (long) queuedBytes + bytes);
        }
        hasAppend = true;
    }

    /**
     * Records the start of a commit, on either path, that covers all appends so far.
     *
     * @param threshold the average from which the log is synced directly, until it falls below three quarters of that
     */
    void commitStarted(int threshold) {
        int sample = (int) Math.min(queuedBytes, 4L * threshold);
        averageQueuedBytes += Math.floorDiv(sample - averageQueuedBytes, AVERAGED_COMMITS);
        direct = averageQueuedBytes >= (direct ? threshold / 4 * 3 : threshold);
        queuedBytes = 0;
        hasAppend = false;
    }
}
