package io.millrace.broker.cluster;

import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.log.file.OffsetCheckpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marker files for data loss that log recovery found and the controller does not know of yet. Recovery repairs the
 * logs, so a node that restarts before it has registered would otherwise report complete logs and could be elected
 * leader. The node-wide markers are empty, so that they can be created on a full disk.
 */
public final class UnreportedLoss {

    private static final Logger LOG = LoggerFactory.getLogger(UnreportedLoss.class);

    private final Path directory;
    private final Path lostRecords;
    private final Path uncleanShutdown;
    private final OffsetCheckpoint lostPartitions;

    public UnreportedLoss(Path directory) {
        this.directory = directory;
        this.lostRecords = directory.resolve("unreported-lost-records");
        this.uncleanShutdown = directory.resolve("unreported-unclean-shutdown");
        this.lostPartitions = new OffsetCheckpoint(directory.resolve("unreported-lost-partitions"));
    }

    /** @return the worst of {@code found} and of what earlier starts found since the last {@link #reported} */
    public LogCondition record(LogCondition found) {
        try {
            switch (found) {
                case DAMAGED -> DurableFile.replace(lostRecords, "");
                case UNCLEAN -> DurableFile.replace(uncleanShutdown, "");
                case CLEAN -> {}
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot record the result of log recovery in " + directory + ": " + e, e);
        }
        return condition();
    }

    LogCondition condition() {
        return Files.exists(lostRecords)
                ? LogCondition.DAMAGED
                : Files.exists(uncleanShutdown) ? LogCondition.UNCLEAN : LogCondition.CLEAN;
    }

    /**
     * If the list cannot be stored, all partitions count as lost.
     *
     * @return the partitions that lack records: these, and those of earlier starts since the last {@link #reported}
     */
    public Set<TopicPartition> record(Set<TopicPartition> found) {
        Map<TopicPartition, Long> all = new HashMap<>();
        try {
            all.putAll(lostPartitions.read());
            if (all.isEmpty() && Files.exists(lostPartitions.file())) {
                throw new IOException("it is corrupt");
            }
            if (!all.keySet().containsAll(found)) {
                found.forEach(partition -> all.put(partition, 0L));
                lostPartitions.write(all);
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot update {}, so all partitions count as incomplete: {}", lostPartitions.file(), e.toString());
            record(LogCondition.DAMAGED);
        }
        return Set.copyOf(all.keySet());
    }

    /** Deletes the markers once the node's registration is committed. */
    public void reported() {
        try {
            boolean lost = Files.deleteIfExists(lostRecords);
            lost |= Files.deleteIfExists(lostPartitions.file());
            if (Files.deleteIfExists(uncleanShutdown) || lost) {
                DurableFile.syncFolder(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the markers of log recovery in " + directory + ": " + e, e);
        }
    }
}
