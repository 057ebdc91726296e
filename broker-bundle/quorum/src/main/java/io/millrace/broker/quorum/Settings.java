package io.millrace.broker.quorum;

/**
 * Raft's timeouts in milliseconds and sizes in bytes.
 *
 * @param heartbeatInterval the time between an idle leader's heartbeats
 * @param minElectionTimeout the lower bound of the election timeout; for this long after contact with its leader, a
 *     member grants no vote to another
 * @param maxElectionTimeout the upper bound of the election timeout, and the leader's check quorum timeout
 * @param chunkSize the maximum size of a batch of several entries, and of a snapshot chunk
 * @param snapshotThreshold a snapshot is taken when the log since the last one exceeds this and that snapshot's size
 * @param retainedBytes how much of the log before a snapshot is retained for members that lag slightly
 */
record Settings(
        int heartbeatInterval,
        int minElectionTimeout,
        int maxElectionTimeout,
        int chunkSize,
        int snapshotThreshold,
        int retainedBytes) {

    static final Settings DEFAULT = new Settings(100, 300, 600, 1 << 20, 1 << 20, 1 << 18);
    static final int MAX_ENTRY_BYTES = 16 << 20;
}
