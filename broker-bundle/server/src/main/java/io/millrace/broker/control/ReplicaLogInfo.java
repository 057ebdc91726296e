package io.millrace.broker.control;

import java.util.List;

/**
 * A replica's log while its partition has no leader, so that it does not change (KIP-966).
 *
 * @param leaderEpoch of the partition state without a leader that the replica has applied
 * @param highWatermark as far as the replica knows it
 * @param epochs the last leader epochs that have records in the log, the newest first; the first ends where the log ends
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

    /** Of the last record; -1 if there is none. */
    int lastEpoch() {
        return epochAt(endOffset - 1);
    }

    /** Whether this log has the records that the other has before that offset; false if that is unknown. */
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
