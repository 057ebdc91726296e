package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.log.file.OffsetCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions in which a start found synced records missing. Only that start sees the evidence, so the list is
 * stored until a process has reported it and stops cleanly. Each log directory has a copy, in the format of an
 * {@link OffsetCheckpoint} whose offsets are unused. Thread-safe.
 */
final class IncompleteLogs {

    private static final Logger LOG = LoggerFactory.getLogger(IncompleteLogs.class);

    private final LogDirSet dirs;
    private final Set<TopicPartition> partitions = ConcurrentHashMap.newKeySet();
    private Set<TopicPartition> ofEarlierStarts = Set.of();
    private volatile boolean isReported;

    IncompleteLogs(LogDirSet dirs) {
        this.dirs = dirs;
    }

    /** Adds the losses of this start to those of earlier ones. */
    synchronized void load(Set<TopicPartition> found) {
        for (LogDir dir : dirs.online()) {
            try {
                partitions.addAll(checkpoint(dir).read().keySet());
            } catch (IOException e) {
                dir.fail(e);
            }
        }
        ofEarlierStarts = Set.copyOf(partitions);
        if (partitions.addAll(found)) {
            store();
        }
    }

    boolean contains(TopicPartition partition) {
        return partitions.contains(partition);
    }

    /** For a log that this start could not open at first, and that has lost nothing since the last one. */
    synchronized void retract(TopicPartition partition) {
        if (!ofEarlierStarts.contains(partition)) {
            remove(Set.of(partition));
        }
    }

    /** For new logs, which only share their names with incomplete ones. */
    synchronized void remove(Collection<TopicPartition> created) {
        if (partitions.removeAll(created)) {
            store();
        }
    }

    void markReported() {
        isReported = true;
    }

    synchronized void close() {
        if (isReported) {
            remove(Set.copyOf(partitions));
        }
    }

    /** A full disk must not keep the node from serving what is left. */
    private void store() {
        for (LogDir dir : dirs.online()) {
            OffsetCheckpoint checkpoint = checkpoint(dir);
            try {
                if (!partitions.isEmpty()) {
                    checkpoint.write(partitions.stream().collect(Collectors.toMap(partition -> partition, _ -> 0L)));
                } else if (Files.deleteIfExists(checkpoint.file())) {
                    DurableFile.syncFolder(dir.path());
                }
            } catch (IOException e) {
                LOG.error("cannot record in {} that {} lack records: {}", checkpoint.file(), partitions, e.toString());
            }
        }
    }

    private static OffsetCheckpoint checkpoint(LogDir dir) {
        return new OffsetCheckpoint(dir.path().resolve("incomplete-partitions"));
    }
}
