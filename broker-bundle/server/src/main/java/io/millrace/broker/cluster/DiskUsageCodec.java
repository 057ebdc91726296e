package io.millrace.broker.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.broker.balance.DiskUsage;
import io.millrace.broker.log.LogDirStatus;
import io.millrace.broker.log.LogStore;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Measures a node's disk usage, and encodes it as the response to {@link io.millrace.broker.peer.Call#DISK_USAGE}. */
final class DiskUsageCodec {

    private DiskUsageCodec() {}

    static DiskUsage measure(LogStore store) {
        long total = 0;
        long free = 0;
        Map<TopicPartition, Long> logs = new HashMap<>();
        for (LogDirStatus dir : store.dirs()) {
            if (dir.failure().isEmpty()) {
                total += Math.max(0, dir.totalBytes());
                // A cordoned directory takes no new replicas.
                free += dir.cordoned() ? 0 : Math.max(0, dir.usableBytes());
                dir.replicas().forEach(replica -> logs.merge(replica.partition(), replica.bytes(), Math::max));
            }
        }
        return new DiskUsage(total, free, logs);
    }

    static byte[] encode(DiskUsage usage) {
        // Topic names are ASCII.
        int entries = usage.logBytes().keySet().stream()
                .mapToInt(partition -> Short.BYTES + partition.topic().length() + Integer.BYTES + Long.BYTES)
                .sum();
        ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES + entries)
                .putLong(usage.totalBytes())
                .putLong(usage.freeBytes())
                .putInt(usage.logBytes().size());
        usage.logBytes()
                .forEach((partition, size) -> bytes.putShort(
                                (short) partition.topic().length())
                        .put(partition.topic().getBytes(UTF_8))
                        .putInt(partition.partition())
                        .putLong(size));
        return bytes.array();
    }

    static DiskUsage decode(ByteBuffer bytes) {
        long total = bytes.getLong();
        long free = bytes.getLong();
        Map<TopicPartition, Long> logs = new HashMap<>();
        for (int remaining = bytes.getInt(); remaining > 0; remaining--) {
            byte[] topic = new byte[bytes.getShort()];
            bytes.get(topic);
            logs.put(new TopicPartition(new String(topic, UTF_8), bytes.getInt()), bytes.getLong());
        }
        return new DiskUsage(total, free, logs);
    }
}
