package io.millrace.broker.replica;

import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.control.ReplicaLogInfo.Epoch;
import io.millrace.broker.log.PartitionLog;
import java.util.ArrayList;
import java.util.List;

/** Describes a log for an election that compares logs. */
final class LogDescription {

    /** Replicas that are worth comparing differ in their last few epochs. */
    private static final int MAX_EPOCHS = 32;

    private LogDescription() {}

    static ReplicaLogInfo of(PartitionLog log, int leaderEpoch, long highWatermark) {
        long end = log.endOffset();
        List<Epoch> epochs = new ArrayList<>();
        long before = end;
        while (before > 0 && epochs.size() < MAX_EPOCHS) {
            int epoch = log.epochAt(before - 1);
            if (epoch < 0) {
                break;
            }
            // An epoch starts where the one before it ends.
            before = epoch == 0 ? 0 : log.endOfEpoch(epoch - 1).endOffset();
            epochs.add(new Epoch(epoch, before));
        }
        if (epochs.isEmpty() && end > 0 && log.epochAt(end) >= 0) {
            // All records have expired. Without an epoch any shorter log would win, and offsets would be reused.
            // Epochs that start after the end belong to lost segments, and must not count.
            epochs.add(new Epoch(log.epochAt(end), end - 1));
        }
        return new ReplicaLogInfo(
                leaderEpoch,
                end,
                Math.min(highWatermark, end),
                epochs,
                log.replica().damagedFrom().isPresent(),
                Boolean.parseBoolean(log.config().get("write.caching")));
    }
}
