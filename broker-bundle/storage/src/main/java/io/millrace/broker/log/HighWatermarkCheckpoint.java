package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.log.file.OffsetCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The high watermarks of the replicas in one log directory, in Kafka's {@code replication-offset-checkpoint}. A value
 * may be too low, but never too high. A single node has no such file. Thread-safe.
 */
final class HighWatermarkCheckpoint {

    private static final Logger LOG = LoggerFactory.getLogger(HighWatermarkCheckpoint.class);

    private final OffsetCheckpoint file;
    private final Collection<SegmentedLog> logs;
    private Map<TopicPartition, Long> stored = Map.of();
    private boolean hasFailed;

    /** @param logs a live view of the logs in the directory */
    HighWatermarkCheckpoint(Path directory, Collection<SegmentedLog> logs) {
        this.file = new OffsetCheckpoint(directory.resolve("replication-offset-checkpoint"));
        this.logs = logs;
    }

    synchronized void read() throws IOException {
        stored = file.read();
    }

    synchronized long stored(TopicPartition partition) {
        return stored.getOrDefault(partition, 0L);
    }

    /**
     * Stores the current values. On failure the earlier ones stay, so a restart only begins with lower high watermarks.
     */
    synchronized void update() {
        try {
            write();
        } catch (IOException e) {
            LOG.debug("cannot write {}, will retry: {}", file.file(), e.toString());
        }
    }

    /** Stores the current values, unless the partition's stored one has reached that offset. */
    synchronized void raise(TopicPartition partition, long offset) throws IOException {
        if (stored(partition) < offset) {
            write();
        }
    }

    /** Whether the last attempt to store the values has failed. */
    synchronized boolean hasFailed() {
        return hasFailed;
    }

    /** Makes sure that no stored value is above the current one, as before a log is truncated. Needs no free space. */
    synchronized void lower() throws IOException {
        if (stored.isEmpty()) {
            return;
        }
        Map<TopicPartition, Long> current = current();
        if (stored.entrySet().stream().allMatch(old -> old.getValue() <= current.getOrDefault(old.getKey(), 0L))) {
            return;
        }
        try {
            write();
        } catch (IOException e) {
            LOG.debug("cannot write {}, so it is deleted: {}", file.file(), e.toString());
            Files.deleteIfExists(file.file());
            DurableFile.syncFolder(file.file().getParent());
            stored = Map.of();
        }
    }

    private void write() throws IOException {
        Map<TopicPartition, Long> current = current();
        hasFailed = true;
        if (!current.equals(stored)) {
            file.write(current);
            stored = current;
        }
        hasFailed = false;
    }

    private Map<TopicPartition, Long> current() {
        Map<TopicPartition, Long> current = new HashMap<>();
        for (SegmentedLog log : logs) {
            long highWatermark = log.replica().highWatermarkToStore();
            if (highWatermark > 0) {
                current.put(log.topicPartition(), highWatermark);
            }
        }
        return current;
    }
}
