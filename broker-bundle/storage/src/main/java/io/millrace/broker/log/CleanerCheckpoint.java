package io.millrace.broker.log;

import io.millrace.broker.log.file.OffsetCheckpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Up to where the logs of one directory are compacted, in Kafka's {@code cleaner-offset-checkpoint}. An offset may be
 * too low, but never too high: a tombstone below it would expire without removing the older values of its key.
 * Thread-safe.
 */
final class CleanerCheckpoint {

    private static final Logger LOG = LoggerFactory.getLogger(CleanerCheckpoint.class);

    private final OffsetCheckpoint file;
    /** Null until the file has been read. */
    private Map<TopicPartition, Long> stored;

    CleanerCheckpoint(Path directory) {
        this.file = new OffsetCheckpoint(directory.resolve("cleaner-offset-checkpoint"));
    }

    synchronized Map<TopicPartition, Long> offsets() {
        if (stored == null) {
            try {
                stored = Map.copyOf(file.read());
            } catch (IOException | RuntimeException e) {
                LOG.warn("cannot read {}, so its logs are compacted from the start: {}", file.file(), e.toString());
                stored = Map.of();
            }
        }
        return stored;
    }

    /** Replaces all offsets, each limited by a truncation that the cleaner has not seen yet. Durable on return. */
    synchronized void write(Map<SegmentedLog, Long> cleaned) throws IOException {
        Map<TopicPartition, Long> next = new HashMap<>();
        cleaned.forEach((log, offset) ->
                next.put(log.topicPartition(), Math.min(offset, log.files().pendingCut())));
        replace(next);
    }

    /** Must be called before the partition gets other records from that offset on. Durable on return. */
    synchronized void lower(TopicPartition partition, long offset) throws IOException {
        if (offsets().getOrDefault(partition, 0L) > offset) {
            Map<TopicPartition, Long> next = new HashMap<>(stored);
            next.put(partition, offset);
            replace(next);
        }
    }

    private void replace(Map<TopicPartition, Long> next) throws IOException {
        file.write(next);
        stored = Map.copyOf(next);
    }
}
