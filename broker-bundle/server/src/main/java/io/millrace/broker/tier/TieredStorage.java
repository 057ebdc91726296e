package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.log.PartitionLog;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** A node's tiered storage. Exists only if the node has a store, or the cluster has tiered topics. Thread-safe. */
public interface TieredStorage {

    /** Does not block. @throws IOException if this node has no {@code remote.storage.url} */
    ObjectStore store() throws IOException;

    PartitionKeys keys(Uuid topicId, int partition);

    /**
     * Returns the remote tier of a partition that this node leads or is about to lead, also if the topic is not tiered
     * yet; the same one for the same log and epoch. Does not block.
     */
    TieredPartition lead(PartitionLog local, int leaderEpoch);

    /** Empty unless this node leads the partition, and its topic is tiered. */
    Optional<TieredPartition> partition(TopicPartition partition);
}
