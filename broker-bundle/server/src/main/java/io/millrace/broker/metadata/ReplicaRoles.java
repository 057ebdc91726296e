package io.millrace.broker.metadata;

import io.millrace.broker.log.PartitionLog;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** Port: what a node of a cluster does with the partitions that it has, beside keeping their logs. Called by one thread at a time. */
public interface ReplicaRoles {

    /** Of a node that is alone: each log is the only copy. */
    ReplicaRoles ALONE = new ReplicaRoles() {

        @Override
        public void lead(PartitionLog log, ClusterImage image, TopicImage topic) {
        }

        @Override
        public void follow(PartitionLog log, ClusterImage image, TopicImage topic) {
        }

        @Override
        public void leave(TopicPartition partition) {
        }

        @Override
        public CompletableFuture<Errors> deleted(PartitionLog log, long offset) {
            return CompletableFuture.completedFuture(Errors.NONE);
        }
    };

    /** This node leads the partition, in the epoch of the image. Called before anybody may write, and again with each change of the partition's state. */
    void lead(PartitionLog log, ClusterImage image, TopicImage topic);

    /** Another node leads it, or nobody. Called when no client is served any more, and again with each change. */
    void follow(PartitionLog log, ClusterImage image, TopicImage topic);

    /** This node does not have the partition any more. Its log goes after this. */
    void leave(TopicPartition partition);

    /**
     * As the leader this node has deleted the records before the offset. Called by any thread.
     *
     * @return complete when all replicas in sync have done so; with an error if the leadership ends before
     */
    CompletableFuture<Errors> deleted(PartitionLog log, long offset);
}
