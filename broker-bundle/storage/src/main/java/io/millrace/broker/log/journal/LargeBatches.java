package io.millrace.broker.log.journal;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Which new bytes of a log are for the journal, and which are synced in the log's own file only. Whoever waits for a record hears of it sooner through the
 * journal, since its writes do not wait for what the file system does besides. But the disk writes every byte twice. While it keeps up, that is no
 * matter. When round after round is large, it does not, and then large batches are written once, as long as few logs wait for their sync.
 *
 * <p>Changed by whoever writes the journal, asked by anybody.
 */
final class LargeBatches {

    /** From so many bytes of a log on, an fsync takes about as long as writing them a second time. */
    static final int LARGE_BYTES = 48 * 1024;
    /** A round that gathers so much while the one before it is written: the disk is slower than what arrives. */
    static final int CROWDED_BYTES = 256 * 1024;
    /** It is not if that happens now and then. */
    static final int CROWDED_ROUNDS = 8;
    /** So much is written once, then the journal gets all again, to see whether the disk keeps up. */
    static final long WRITTEN_ONCE_BYTES = 1024 * 1024 * 1024;
    /** With more logs that wait to be synced, one write for all of them is better. */
    static final int FEW_SYNCS = 8;

    private int crowdedRounds;
    private final AtomicLong left = new AtomicLong();

    /** @param waiting logs that wait to be synced in their own files */
    boolean isForJournal(long bytes, int waiting) {
        return bytes < LARGE_BYTES || left.get() <= 0 || waiting > FEW_SYNCS;
    }

    /** The journal did not take so many bytes of a log. */
    void writtenOnce(long bytes) {
        left.addAndGet(-bytes);
    }

    void roundWritten(int bytes) {
        crowdedRounds = bytes < CROWDED_BYTES ? 0 : crowdedRounds + 1;
        if (crowdedRounds == CROWDED_ROUNDS) {
            crowdedRounds = 0;
            left.set(WRITTEN_ONCE_BYTES);
        }
    }
}
