package io.millrace.broker.log.journal;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides whether new bytes of a log go through the journal or are only synced in the log's own segment. The journal
 * acknowledges sooner, because its writes do not wait for other file system work, but the disk writes every byte twice.
 * That does not matter while the disk keeps up. Many large rounds in a row show that it does not. Large batches then
 * bypass the journal, as long as few logs wait for an fsync and those fsyncs are clearly faster than the rounds were.
 * They are not on a disk that is short of operations rather than bandwidth, because an fsync of a growing file also
 * writes its metadata.
 *
 * <p>Thread-safe. Has no clock: the callers pass durations.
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
    /** The mean duration of the fsyncs is compared with that of the large rounds once there are this many. */
    static final int SAMPLED_SYNCS = 512;
    /** The length of the moving average of large rounds. Single rounds vary by more than the two paths differ. */
    static final int AVERAGED_ROUNDS = 64;
    /** Segment fsyncs cost more CPU time than a round, so they must take at most this fraction of its duration. */
    static final double MAX_SYNC_RATIO = 0.75;
    /** After fsyncs were too slow, the journal takes this many bytes before they are tried again. */
    static final long BACKOFF_BYTES = 512 * 1024 * 1024;

    private int saturatedRounds;
    private int averagedRounds;
    private double meanRoundNanos;
    private int syncs;
    private long syncNanos;
    private long remainingBackoffBytes;
    private final AtomicLong remainingBypassBytes = new AtomicLong();

    /** @param pendingSyncs the number of logs that wait for an fsync of their own segments */
    boolean isForJournal(long bytes, int pendingSyncs) {
        return bytes < LARGE_BYTES || remainingBypassBytes.get() <= 0 || pendingSyncs > MAX_PENDING_SYNCS;
    }

    /** Records that this many bytes of a log bypassed the journal. */
    void bypassed(long bytes) {
        remainingBypassBytes.addAndGet(-bytes);
    }

    synchronized void roundWritten(int bytes, long nanos) {
        remainingBackoffBytes = Math.max(0, remainingBackoffBytes - bytes);
        if (bytes < SATURATED_BYTES) {
            saturatedRounds = 0;
            return;
        }
        averagedRounds = Math.min(averagedRounds + 1, AVERAGED_ROUNDS);
        meanRoundNanos += (nanos - meanRoundNanos) / averagedRounds;
        if (remainingBackoffBytes == 0 && ++saturatedRounds == SATURATED_ROUNDS) {
            saturatedRounds = 0;
            syncs = 0;
            syncNanos = 0;
            remainingBypassBytes.set(BYPASS_BYTES);
        }
    }

    /** Records the duration of an fsync of a log's own segment. */
    synchronized void segmentSynced(long nanos) {
        if (remainingBypassBytes.get() <= 0) {
            return;
        }
        syncNanos += nanos;
        if (++syncs >= SAMPLED_SYNCS && syncNanos > MAX_SYNC_RATIO * meanRoundNanos * syncs) {
            remainingBypassBytes.set(0);
            remainingBackoffBytes = BACKOFF_BYTES;
            saturatedRounds = 0;
        }
    }
}
