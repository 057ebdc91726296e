package io.millrace.broker.control;

import java.util.List;

/**
 * Describes a replica's log while its partition has no leader, so that the log cannot change (KIP-966).
 *
 * @param leaderEpoch the leader epoch of the leaderless partition state that the replica has applied
 * @param highWatermark the high watermark as far as the replica knows it
 * @param epochs the last leader epochs that have records in the log, newest first; the first ends at the log end offset
 * @param damaged whether records before the end are known to be missing or corrupt
 * @param writeCaching whether it acknowledges records that are only in memory
 */
public record ReplicaLogInfo(
        int leaderEpoch,
        long endOffset,
        long highWatermark,
        List<Epoch> epochs,
        boolean damaged,
        boolean writeCaching) {

    /** The offsets that one leader wrote: from {@code startOffset} to the start of the next epoch. */
    public record Epoch(int epoch, long startOffset) {}

    public ReplicaLogInfo {
        epochs = List.copyOf(epochs);
    }

    /** Returns the leader epoch of the last record; -1 if there is none. */
    int lastEpoch() {
        return epochAt(endOffset - 1);
    }

    /** Returns whether this log has all records that the other has before that offset; false if unknown. */
    boolean contains(ReplicaLogInfo other, long offset) {
        int epoch = other.epochAt(offset - 1);
        return offset == 0 || endOffset >= offset && epoch >= 0 && epochAt(offset - 1) == epoch;
    }

    private int epochAt(long offset) {
        return epochs.stream()
                .filter(epoch -> epoch.startOffset() <= offset)
                .mapToInt(Epoch::epoch)
                .findFirst()
                .orElse(-1);
    }
}
