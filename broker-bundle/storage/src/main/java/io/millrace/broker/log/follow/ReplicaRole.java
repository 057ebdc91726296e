package io.millrace.broker.log.follow;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;

/**
 * This node's role for a log: only copy, leader or follower. It implements leader fencing for appends: a write in an
 * old leader epoch is rejected. Changed with the log's append lock held; read by any thread.
 */
public final class ReplicaRole {

    private static final int FENCE_ALL = Integer.MAX_VALUE;
    /** Fails the requests that still wait when this node has become a follower. */
    private static final CommitTracker NOT_LEADER = new CommitTracker() {

        @Override
        public void checkMinIsr() {
            // The leader epoch check rejects the write.
        }

        @Override
        public boolean hasOtherCompleteReplica() {
            return true;
        }

        @Override
        public boolean isLatestOffsetKnown() {
            return false;
        }

        @Override
        public void appended(boolean awaited) {
            // Only the leader decides what is committed.
        }

        @Override
        public void await(long offset) {
            throw new NotLeaderOrFollowerException(
                    "this node no longer leads the partition, so it is unknown whether records were committed before"
                            + " offset "
                            + offset);
        }

        @Override
        public boolean whenCommitted(long offset, Runnable then) {
            return false;
        }
    };

    private int minLeaderEpoch;
    private volatile CommitTracker commitTracker;

    /** @param tracker null if there are no other replicas */
    public void lead(int epoch, CommitTracker tracker) {
        minLeaderEpoch = epoch;
        commitTracker = tracker;
    }

    public void follow() {
        minLeaderEpoch = FENCE_ALL;
        commitTracker = NOT_LEADER;
    }

    /**
     * Must be called with the lock held, before any write.
     *
     * @throws NotLeaderOrFollowerException if the leader epoch is fenced
     */
    public void checkLeaderEpoch(TopicPartition partition, int epoch) {
        if (epoch < minLeaderEpoch) {
            throw new NotLeaderOrFollowerException(
                    partition + ": leader epoch " + epoch + " is fenced; this node no longer leads in it");
        }
    }

    /** @return null if there are no other replicas */
    public CommitTracker commitTracker() {
        return commitTracker;
    }
}
