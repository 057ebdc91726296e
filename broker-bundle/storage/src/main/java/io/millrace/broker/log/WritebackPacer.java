package io.millrace.broker.log;

import java.util.Optional;

/**
 * Decides when the kernel starts to write back which part of a segment whose records the journal has made durable.
 *
 * <p>Left to the fsync that frees a journal file, megabytes reach the disk at once. Commits queue behind them, and
 * producers run out of requests in flight. A small chunk instead passes while the producers prepare their next
 * requests. Partitions tend to fill in step, so the chunks are also spaced: there is at most one for each commit and
 * for each {@link #CHUNK_BYTES} committed, from the segment that is furthest behind.
 *
 * <p>Durability does not depend on it. Confined to the thread that commits.
 */
final class WritebackPacer<S> {

    static final int CHUNK_BYTES = 256 * 1024;
    /** What lies further back is left to the fsync. */
    static final int MAX_CHUNK_BYTES = 2 * CHUNK_BYTES;
    /** Chunks end before the page that is being appended to, because an append may have to wait for its writeback. */
    static final int ALIGNMENT = 64 * 1024;

    /** The progress of one segment, in bytes. */
    static final class Cursor {
        private int committed;
        private int started;

        private int lag() {
            return committed - started;
        }
    }

    record Chunk<S>(S segment, int from, int to) {}

    private long committedSinceChunk;
    private S furthestBehind;
    private Cursor itsCursor;

    /** Records that the current commit covers the segment up to the position, which a truncation may have lowered. */
    void committed(S segment, Cursor cursor, int position) {
        committedSinceChunk += Math.max(0, position - cursor.committed);
        cursor.committed = position;
        cursor.started = Math.min(cursor.started, alignDown(position));
        if (itsCursor == null || cursor.lag() > itsCursor.lag()) {
            furthestBehind = segment;
            itsCursor = cursor;
        }
    }

    /**
     * Ends the current commit, and returns the chunk to write back now.
     *
     * @param busy whether the previous chunk is still being submitted
     */
    Optional<Chunk<S>> endCommit(boolean busy) {
        S segment = furthestBehind;
        Cursor cursor = itsCursor;
        furthestBehind = null;
        itsCursor = null;
        if (busy || cursor == null || cursor.lag() < CHUNK_BYTES || committedSinceChunk < CHUNK_BYTES) {
            return Optional.empty();
        }
        int to = alignDown(cursor.committed);
        Chunk<S> chunk = new Chunk<>(segment, Math.max(cursor.started, to - MAX_CHUNK_BYTES), to);
        cursor.started = chunk.to();
        committedSinceChunk = Math.min(committedSinceChunk - CHUNK_BYTES, CHUNK_BYTES - 1);
        return Optional.of(chunk);
    }

    private static int alignDown(int position) {
        return position / ALIGNMENT * ALIGNMENT;
    }
}
