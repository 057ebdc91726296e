package io.millrace.broker.control;

import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * What a node found on its disks when it started.
 *
 * @param incarnations the processes that may have registered last, as far as the data directory knows; if the
 *     controller knows a later one, the directory is an old copy. Empty if the directory has no such history
 * @param present the partitions of which it has a log
 * @param lost the partitions of which it is known to lack records that it once had
 */
public record StorageReport(Set<Uuid> incarnations, Set<TopicPartition> present, Set<TopicPartition> lost) {

    /** Of a release that does not report. */
    public static final StorageReport NONE = new StorageReport(Set.of(), Set.of(), Set.of());

    public StorageReport {
        incarnations = Set.copyOf(incarnations);
        present = Set.copyOf(present);
        lost = Set.copyOf(lost);
    }
}
