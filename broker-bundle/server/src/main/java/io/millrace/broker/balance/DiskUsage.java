package io.millrace.broker.balance;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * What a node stores, over all its working log directories.
 *
 * @param logBytes the size of each of its replicas
 */
public record DiskUsage(long totalBytes, long freeBytes, Map<TopicPartition, Long> logBytes) {

    private static final long MAX_RESERVE_BYTES = 5L << 30;

    public DiskUsage {
        // Map.copyOf takes quadratic time here, because the hash codes of partitions lie close together.
        logBytes = Collections.unmodifiableMap(new HashMap<>(logBytes));
    }

    /** Returns the space that moves may fill. The rest is left for the records that producers write meanwhile. */
    long availableBytes() {
        return freeBytes - Math.min(totalBytes / 20, MAX_RESERVE_BYTES);
    }

    long usedBytes() {
        return logBytes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the size of a node's replica; 0 if it is unknown. */
    static long logBytes(Map<Integer, DiskUsage> disks, int node, TopicPartition partition) {
        DiskUsage disk = disks.get(node);
        return disk == null ? 0 : disk.logBytes.getOrDefault(partition, 0L);
    }
}
