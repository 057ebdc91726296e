package io.millrace.broker.metadata;

import io.millrace.broker.log.PartitionLog;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** Starts and stops replication for the local replicas as their roles change. Called by one thread at a time. */
public interface ReplicaRoles {

    /** The roles on a standalone node, where each log is the only replica. */
    ReplicaRoles STANDALONE = new ReplicaRoles() {

        @Override
        public void becomeLeader(PartitionLog log, ClusterImage image, TopicImage topic) {}

        @Override
        public void becomeFollower(PartitionLog log, ClusterImage image, TopicImage topic) {}

        @Override
        public void stopReplica(TopicPartition partition) {}

        @Override
        public CompletableFuture<Errors> onRecordsDeleted(PartitionLog log, long offset) {
            return CompletableFuture.completedFuture(Errors.NONE);
        }
    };

    /**
     * Makes this node the leader in the image's leader epoch. Called before any write is accepted, and again on each
     * change of the partition state.
     */
    void becomeLeader(PartitionLog log, ClusterImage image, TopicImage topic);

    /**
     * Makes this node a follower; the partition may have no leader. Called once clients are no longer served, and again
     * on each change.
     */
    void becomeFollower(PartitionLog log, ClusterImage image, TopicImage topic);

    /**
     * Returns whether consumers may read this follower's log in that leader epoch, and asks the leader to send its high
     * watermark without delay from now on. May be called by any thread.
     */
    default boolean serveConsumers(PartitionLog log, int leaderEpoch) {
        return false;
    }

    /** Returns whether a follower of this leader has not deleted the offset yet. May be called by any thread. */
    default boolean followerRetains(PartitionLog log, int follower, long offset) {
        return false;
    }

    /** Stops the replica, because this node no longer hosts it. Its log is deleted afterwards. */
    void stopReplica(TopicPartition partition);

    /**
     * Reports that this node, as leader, has deleted the records before the offset. May be called by any thread.
     *
     * @return a future that completes when the whole ISR has deleted them, or with an error if leadership ends first
     */
    CompletableFuture<Errors> onRecordsDeleted(PartitionLog log, long offset);
}
