package io.millrace.broker.log.follow;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;

/** What this node does with a log: keep the only copy, lead or follow. Changed with the log's lock for appending held; seen by any thread. */
public final class Role {

    private static final int NOBODY = Integer.MAX_VALUE;
    /** Of whoever still waits when this node follows. */
    private static final Commitment OVER = new Commitment() {

        @Override
        public void check() {
            // Whoever writes is refused.
        }

        @Override
        public boolean hasOtherCompleteReplica() {
            return true;
        }

        @Override
        public boolean knowsEnd() {
            return false;
        }

        @Override
        public void appended(boolean awaited) {
            // By the leader's will.
        }

        @Override
        public void await(long offset) {
            throw new NotLeaderOrFollowerException("this node does not lead the partition any more; it is unknown what becomes of records before offset " + offset);
        }

        @Override
        public boolean whenCommitted(long offset, Runnable then) {
            return false;
        }
    };

    private int leastEpoch;
    private volatile Commitment commitment;

    /** @param with null if there are no other copies */
    public void lead(int epoch, Commitment with) {
        leastEpoch = epoch;
        commitment = with;
    }

    public void follow() {
        leastEpoch = NOBODY;
        commitment = OVER;
    }

    /** To be asked with the lock held, before anything is written. @throws NotLeaderOrFollowerException if the epoch is of a leadership that is over */
    public void check(TopicPartition partition, int epoch) {
        if (epoch < leastEpoch) {
            throw new NotLeaderOrFollowerException(partition + ": this node's leadership in epoch " + epoch + " is over");
        }
    }

    /** @return null if there are no other copies */
    public Commitment commitment() {
        return commitment;
    }
}
