package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.control.StorageReport;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** The state that a node's data directory records: the clean shutdown marker, recovery points and start history. */
final class DataDirectory {

    private final Set<Uuid> incarnations = new HashSet<>();
    private final Set<TopicPartition> unreportedLoss = new HashSet<>();
    private final long[] recoveryPoints;
    private boolean closedCleanly = true;
    private LogCondition unreported = LogCondition.CLEAN;

    DataDirectory(int partitions) {
        this.recoveryPoints = new long[partitions];
    }

    DataDirectory copy() {
        DataDirectory copy = new DataDirectory(recoveryPoints.length);
        copy.incarnations.addAll(incarnations);
        copy.unreportedLoss.addAll(unreportedLoss);
        System.arraycopy(recoveryPoints, 0, copy.recoveryPoints, 0, recoveryPoints.length);
        copy.closedCleanly = closedCleanly;
        copy.unreported = unreported;
        return copy;
    }

    void checkpoint(int partition, SimulatedLog log) {
        recoveryPoints[partition] = log.journaledEnd();
    }

    void closeCleanly(SimulatedLog[] logs) {
        Arrays.setAll(recoveryPoints, partition -> logs[partition].endOffset());
        closedCleanly = true;
    }

    /** Log recovery. */
    void open(SimulatedLog[] logs) {
        for (int partition = 0; partition < logs.length; partition++) {
            if (logs[partition].endOffset() < recoveryPoints[partition] || logs[partition].hasHole()) {
                unreportedLoss.add(new TopicPartition(SimulatedCluster.TOPIC, partition));
            }
            checkpoint(partition, logs[partition]);
        }
        if (!closedCleanly) {
            unreported = LogCondition.UNCLEAN;
        }
        closedCleanly = false;
    }

    LogCondition kept() {
        return unreported;
    }

    StorageReport report(Uuid incarnation) {
        incarnations.add(incarnation);
        Set<TopicPartition> present = new HashSet<>();
        for (int partition = 0; partition < recoveryPoints.length; partition++) {
            present.add(new TopicPartition(SimulatedCluster.TOPIC, partition));
        }
        return new StorageReport(incarnations, present, unreportedLoss);
    }

    void registered(Uuid incarnation) {
        incarnations.retainAll(Set.of(incarnation));
        unreportedLoss.clear();
        unreported = LogCondition.CLEAN;
    }
}
