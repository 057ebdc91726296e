package io.millrace.broker.metadata;

import io.millrace.broker.log.PartitionLog;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnknownLeaderEpochException;

/** A partition that this node leads, in the epoch of its leadership. */
public record LedPartition(PartitionLog log, int leaderEpoch) {

    /**
     * Blocks until everything before the offset is durable, as {@link PartitionLog#awaitDurable}.
     *
     * @throws NotLeaderOrFollowerException also if others led the partition meanwhile, and other records may have the offset
     */
    public void awaitDurable(long offset) throws InterruptedException {
        // Beforehand, too: a log that was cut may not come to the offset again for long.
        checkKept(offset);
        log.awaitDurable(offset);
        checkKept(offset);
    }

    /** Records that took the place of this leadership's may be of an earlier epoch, too: the next leader had more of that one than this node. */
    private void checkKept(long offset) {
        if (log.leaderEpoch() > leaderEpoch && log.epochAt(offset - 1) != leaderEpoch) {
            throw new NotLeaderOrFollowerException(log.topicPartition() + ": records before offset " + offset + " may have been truncated, because another node may have been the leader in the meantime");
        }
    }

    /**
     * Fences a client whose knowledge of the leader is older, and makes one wait whose knowledge is newer (KIP-320).
     *
     * @param known the epoch the client knows; negative if it does not say
     */
    public void checkEpoch(int known) {
        if (known < 0 || known == leaderEpoch) {
            return;
        }
        String what = log.topicPartition() + ": the request has leader epoch " + known + ", but the current leader epoch is " + leaderEpoch;
        throw known < leaderEpoch ? new FencedLeaderEpochException(what) : new UnknownLeaderEpochException(what);
    }
}
