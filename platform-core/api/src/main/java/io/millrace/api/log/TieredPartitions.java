package io.millrace.api.log;

import java.util.List;
import java.util.Optional;

/** The partitions of the cluster's tiered topics. A service of the built-in broker. Thread-safe; does not block. */
public interface TieredPartitions {

    /**
     * @param localBytes on the leader's disk
     * @param remoteBytes in the object store; a segment that is also local counts for both
     * @param pendingBytes in closed segments that are not uploaded yet
     */
    record Usage(long localBytes, long remoteBytes, long pendingBytes) {}

    /** @param usage empty unless this node leads the partition and knows what the store holds */
    record Partition(String topic, String topicId, int partition, Optional<Usage> usage) {}

    /** Returns them by topic and partition. */
    List<Partition> list();
}
