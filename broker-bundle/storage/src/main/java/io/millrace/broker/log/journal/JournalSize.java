package io.millrace.broker.log.journal;

/**
 * Decides how large a journal file should be, from what the last one held.
 *
 * <p>Reusing a file takes one fsync for each of its logs, and commits wait behind those. So a file has room for one
 * full round per log. A busy log gets more: most of its pages have been written back by then, so a larger file makes
 * its fsyncs rarer, but no longer.
 */
final class JournalSize {

    static final int ROUNDS_PER_BUSY_LOG = 6;
    /** A log is busy if it fills this fraction of a round in one file. */
    private static final int BUSY_DIVISOR = 4;

    private JournalSize() {}

    /** Returns the size in rounds. */
    static int rounds(int logs, long writtenBytes, int roundBytes) {
        int busyLogs = (int) Math.min(logs, writtenBytes * BUSY_DIVISOR / roundBytes);
        return logs + busyLogs * (ROUNDS_PER_BUSY_LOG - 1);
    }
}
