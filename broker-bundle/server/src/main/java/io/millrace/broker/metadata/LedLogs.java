package io.millrace.broker.metadata;

import io.millrace.broker.log.PartitionLog;

/** Decides which log the clients of a led partition see: the local one, or one that also covers the remote tier. */
@FunctionalInterface
public interface LedLogs {

    /** Called once for each leadership. Must not block. */
    PartitionLog of(PartitionLog local, int leaderEpoch);
}
