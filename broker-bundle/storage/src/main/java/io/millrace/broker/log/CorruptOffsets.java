package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.log.file.OffsetCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores where the logs of a directory are known to be corrupt, because a start does not read the batches below the
 * recovery point. A start verifies each stored offset again, so the entry of a repaired or replaced log is harmless.
 * Thread-safe.
 */
final class CorruptOffsets {

    private static final Logger LOG = LoggerFactory.getLogger(CorruptOffsets.class);

    private final OffsetCheckpoint checkpoint;
    private final Map<TopicPartition, SegmentedLog> logs;
    /** Saves a pass over all logs at each checkpoint while none is corrupt. */
    private final AtomicBoolean mayHaveChanged = new AtomicBoolean();

    private Map<TopicPartition, Long> stored = Map.of();
    private boolean hasFailed;

    /** @param logs a live view of the directory's logs */
    CorruptOffsets(Path directory, Map<TopicPartition, SegmentedLog> logs) {
        this.checkpoint = new OffsetCheckpoint(directory.resolve("corrupt-offset-checkpoint"));
        this.logs = logs;
    }

    /** Marks the logs that are still corrupt as damaged. Called once, after the logs were opened. */
    synchronized void verifyStored() {
        try {
            stored = checkpoint.read();
        } catch (IOException e) {
            LOG.error(
                    "cannot read {}; corrupt batches are not listed until they are read: {}",
                    checkpoint.file(),
                    e.toString());
        }
        stored.forEach((partition, offset) -> {
            SegmentedLog log = logs.get(partition);
            if (log != null && log.isOnline()) {
                log.replica().verify(offset, ValidBatches.VERIFY_BYTES);
            }
        });
    }

    /** A log was found corrupt, or was added to the directory. Does not block. */
    void onChange() {
        mayHaveChanged.set(true);
    }

    /** After a failure, as on a full disk, the next call tries again. */
    synchronized void store() {
        if (!mayHaveChanged.getAndSet(false) && stored.isEmpty() && !hasFailed) {
            return;
        }
        Map<TopicPartition, Long> corrupt = new HashMap<>();
        logs.forEach(
                (partition, log) -> log.replica().corruptFrom().ifPresent(offset -> corrupt.put(partition, offset)));
        try {
            if (!corrupt.equals(stored)) {
                write(corrupt);
                stored = corrupt;
            }
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) {
                LOG.error("cannot write {}, will retry: {}", checkpoint.file(), e.toString());
            }
            hasFailed = true;
        }
    }

    private void write(Map<TopicPartition, Long> corrupt) throws IOException {
        if (!corrupt.isEmpty()) {
            checkpoint.write(corrupt);
        } else if (Files.deleteIfExists(checkpoint.file())) {
            DurableFile.syncFolder(checkpoint.file().getParent());
        }
    }
}
