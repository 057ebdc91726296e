package io.millrace.broker.log.journal;

/**
 * Decides how large the journal's frames and files are.
 *
 * <p>Reusing a file takes one fsync for each of its logs, and commits wait behind those. So a file has room for one
 * full frame per log. A busy log gets more: most of its pages have been written back by then, so a larger file makes
 * its fsyncs rarer, but no longer.
 */
final class JournalSize {

    static final int FRAMES_PER_BUSY_LOG = 6;
    /** A log is busy if it fills this fraction of a frame in one file. */
    private static final int BUSY_DIVISOR = 4;

    private static final int MAX_FRAME_BYTES = 1024 * 1024;
    private static final int MIN_FRAMES_PER_JOURNAL = 16;
    private static final int MIN_FRAMES_PER_FILE = 4;
    private static final int FREE_SPACE_DIVISOR = 16;
    /** A new file is written twice, so one is replaced only if its size is wrong by these factors. */
    private static final int GROW_FACTOR = 2;

    private static final int SHRINK_FACTOR = 4;

    private final int frameBytes;
    private final long maxFileBytes;

    /** @param maxBytes the limit for both files together */
    JournalSize(long maxBytes) {
        this.frameBytes = (int) Math.min(MAX_FRAME_BYTES, alignDown(maxBytes / MIN_FRAMES_PER_JOURNAL));
        this.maxFileBytes = maxBytes / 2;
    }

    int frameBytes() {
        return frameBytes;
    }

    long minFileBytes() {
        return fileBytes(0, 0);
    }

    /** Returns the size of a file for that many logs, which together wrote that much to the last one. */
    long fileBytes(int logs, long writtenBytes) {
        long busyLogs = Math.min(logs, writtenBytes * BUSY_DIVISOR / frameBytes);
        long frames = logs + busyLogs * (FRAMES_PER_BUSY_LOG - 1);
        return Math.min(maxFileBytes, Math.max(MIN_FRAMES_PER_FILE, frames) * frameBytes);
    }

    static long limitToFreeSpace(long fileBytes, long freeBytes) {
        return Math.min(fileBytes, alignDown(freeBytes / FREE_SPACE_DIVISOR));
    }

    static boolean isTooSmall(long fileBytes, long targetBytes) {
        return fileBytes * GROW_FACTOR <= targetBytes;
    }

    /** Returns whether a retired file is close enough to the target, and to the active file, to be recycled. */
    boolean isReusable(long fileBytes, long targetBytes, long activeBytes) {
        return !isTooSmall(fileBytes, Math.max(targetBytes, activeBytes))
                && fileBytes <= SHRINK_FACTOR * Math.max(targetBytes, minFileBytes());
    }

    private static long alignDown(long bytes) {
        return bytes / FrameFormat.BLOCK_BYTES * FrameFormat.BLOCK_BYTES;
    }
}
