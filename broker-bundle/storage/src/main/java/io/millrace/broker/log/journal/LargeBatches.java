package io.millrace.broker.log.journal;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides whether new bytes of a log go through the journal or are only synced in the log's own segment. The journal
 * acknowledges sooner, because its writes do not wait for other file system work, but the disk writes every byte twice.
 * That does not matter while the disk keeps up. Many large rounds in a row show that it does not. Large batches then
 * bypass the journal, as long as few logs wait for an fsync.
 *
 * <p>Changed by the journal's writer, read by any thread.
 */
final class LargeBatches {

    /** From this size on, an fsync takes about as long as writing the bytes a second time. */
    static final int LARGE_BYTES = 48 * 1024;
    /**
     * A round that collects this much while the previous one is written shows that the disk is slower than the input.
     */
    static final int SATURATED_BYTES = 256 * 1024;
    /** The disk counts as saturated only after this many such rounds in a row. */
    static final int SATURATED_ROUNDS = 8;
    /**
     * After this many bytes have bypassed the journal, it takes everything again, to probe whether the disk keeps up.
     */
    static final long BYPASS_BYTES = 1024 * 1024 * 1024;
    /** If more logs than this wait for an fsync, one journal write for all of them is faster. */
    static final int MAX_PENDING_SYNCS = 8;

    private int saturatedRounds;
    private final AtomicLong remainingBypassBytes = new AtomicLong();

    /** @param pendingSyncs the number of logs that wait for an fsync of their own segments */
    boolean isForJournal(long bytes, int pendingSyncs) {
        return bytes < LARGE_BYTES || remainingBypassBytes.get() <= 0 || pendingSyncs > MAX_PENDING_SYNCS;
    }

    /** Records that this many bytes of a log bypassed the journal. */
    void bypassed(long bytes) {
        remainingBypassBytes.addAndGet(-bytes);
    }

    void roundWritten(int bytes) {
        saturatedRounds = bytes < SATURATED_BYTES ? 0 : saturatedRounds + 1;
        if (saturatedRounds == SATURATED_ROUNDS) {
            saturatedRounds = 0;
            remainingBypassBytes.set(BYPASS_BYTES);
        }
    }
}
