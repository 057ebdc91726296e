package io.millrace.broker.cluster;

import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.control.StorageReport;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.PartitionLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects what a node reports to the controller about its logs when it registers. One instance per start. */
public final class StorageEvidence {

    private static final Logger LOG = LoggerFactory.getLogger(StorageEvidence.class);

    private final Path directory;
    private final LogStore store;
    private final UnreportedLoss loss;
    private StartHistory history;
    private LogCondition logCondition = LogCondition.CLEAN;
    private Set<TopicPartition> lost = Set.of();
    private StorageReport report = StorageReport.NONE;

    /** Touches no file. @param directory the broker's data directory */
    public StorageEvidence(Path directory, LogStore store) {
        this.directory = directory;
        this.store = store;
        this.loss = new UnreportedLoss(directory);
    }

    /** Persists the findings of log recovery before a clean shutdown could hide them. For cluster members only. */
    public synchronized void recordRecovery() {
        // First, because a start that fails from here on closes the logs cleanly.
        loss.record(store.isAsClosed() ? LogCondition.CLEAN : LogCondition.UNCLEAN);
        Set<TopicPartition> found = new HashSet<>(store.lostPartitions());
        try {
            for (Path logDirectory : store.onlineFolders()) {
                if (history().isStaleCopy(logDirectory)) {
                    LOG.error(
                            "log directory {} is older than this node's last start, probably restored from a backup or"
                                    + " replaced; its replicas will not lead before they have caught up with the others",
                            logDirectory);
                    found.addAll(store.partitionsIn(logDirectory));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the start history of the log directories: " + e, e);
        }
        lost = loss.record(found);
        logCondition = loss.condition();
    }

    /** Records that this process is about to register. Durable on return. */
    synchronized void registering(Uuid incarnation) {
        Set<TopicPartition> present =
                store.logs().stream().map(PartitionLog::topicPartition).collect(Collectors.toSet());
        report = new StorageReport(history().started(incarnation, store.onlineFolders()), present, lost);
    }

    /** Records that this process's registration is committed. */
    synchronized void registered(Uuid incarnation) {
        history().registered(incarnation);
        loss.reported();
        report = StorageReport.NONE;
    }

    synchronized LogCondition logCondition() {
        return logCondition;
    }

    synchronized StorageReport report() {
        return report;
    }

    private StartHistory history() {
        try {
            history = history == null ? new StartHistory(directory) : history;
            return history;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the start history in " + directory + ": " + e, e);
        }
    }
}
