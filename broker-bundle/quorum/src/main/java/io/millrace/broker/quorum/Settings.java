package io.millrace.broker.quorum;

/**
 * Times in milliseconds, sizes in bytes.
 *
 * @param heartbeat      how often a leader is heard if nothing happens
 * @param shortestSilence after which a member looks for another leader, at the earliest; until then it gives nobody else its vote
 * @param longestSilence after which it does so at the latest, and after which a leader that hears no majority steps down
 * @param pieceSize      of a message's entries, if there are several, and of a snapshot's pieces
 * @param snapshotAfter  the log since the last snapshot is as long, and longer than that snapshot
 * @param keptSize       of the log before a snapshot, for members that are a little behind
 */
record Settings(int heartbeat, int shortestSilence, int longestSilence, int pieceSize, int snapshotAfter, int keptSize) {

    static final Settings STANDARD = new Settings(100, 300, 600, 1 << 20, 1 << 20, 1 << 18);
    /** Of an entry. */
    static final int MAX_ENTRY = 16 << 20;
}
