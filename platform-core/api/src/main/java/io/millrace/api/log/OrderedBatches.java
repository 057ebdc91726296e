package io.millrace.api.log;

/**
 * Finds the batches at the start of a read whose offsets are plausible. No CRC covers a batch's base offset, so it is
 * compared with the neighboring batches and the log's end. Not thread-safe.
 */
public final class OrderedBatches {

    private final long endOffset;
    private int bytes;
    private long nextOffset;

    /** Leaves out a last batch that follows a gap, which is either compaction or a wrong base offset. */
    private int certainBytes;

    private long certainNextOffset;

    /**
     * @param offset where the read began
     * @param endOffset no batch of the read may end after it
     */
    public OrderedBatches(long offset, long endOffset) {
        this.endOffset = endOffset;
        this.nextOffset = offset;
        this.certainNextOffset = offset;
    }

    /** Adds the next batch of the read. Returns false if it or the previous one is misplaced; add no more then. */
    public boolean add(long batchBaseOffset, long batchNextOffset, int batchBytes) {
        if (bytes == 0 ? batchNextOffset <= nextOffset : batchBaseOffset < nextOffset) {
            bytes = certainBytes;
            nextOffset = certainNextOffset;
            return false;
        }
        if (batchNextOffset > endOffset) {
            return false;
        }
        boolean followsGap = batchBaseOffset > nextOffset;
        certainBytes = followsGap ? bytes : bytes + batchBytes;
        certainNextOffset = followsGap ? nextOffset : batchNextOffset;
        bytes += batchBytes;
        nextOffset = batchNextOffset;
        return true;
    }

    /** Returns the size of the accepted batches. */
    public int bytes() {
        return bytes;
    }

    /** Returns the offset after the accepted batches, or that of the read if there are none. */
    public long nextOffset() {
        return nextOffset;
    }
}
