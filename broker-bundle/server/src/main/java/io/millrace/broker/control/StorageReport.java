package io.millrace.broker.control;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The state of a node's disks at startup.
 *
 * @param incarnations the processes that may have registered last, according to the data directory; if the controller
 *     knows a later one, the directory is a stale copy. Empty if the directory has no start history
 * @param present the partitions for which it has a log
 * @param lost the partitions for which it is known to have lost records
 */
public record StorageReport(Set<Uuid> incarnations, Set<TopicPartition> present, Set<TopicPartition> lost) {

    /** The report of a release that sends none. */
    public static final StorageReport NONE = new StorageReport(Set.of(), Set.of(), Set.of());

    public StorageReport {
        incarnations = Set.copyOf(incarnations);
        // Set.copyOf takes quadratic time here, because the hash codes of partitions lie close together.
        present = Collections.unmodifiableSet(new HashSet<>(present));
        lost = Collections.unmodifiableSet(new HashSet<>(lost));
    }
}
