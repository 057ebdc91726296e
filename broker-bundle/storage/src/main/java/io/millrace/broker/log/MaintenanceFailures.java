package io.millrace.broker.log;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/** The logs whose last attempt at one kind of background work has failed, for the node's status. Thread-safe. */
final class MaintenanceFailures {

    private record Failure(SegmentedLog log, String reason) {}

    private final String kind;
    private final Map<TopicPartition, Failure> failures = new ConcurrentHashMap<>();

    MaintenanceFailures(String kind) {
        this.kind = kind;
    }

    void add(SegmentedLog log, String reason) {
        failures.put(log.topicPartition(), new Failure(log, reason));
    }

    void clear(TopicPartition partition) {
        failures.remove(partition);
    }

    /** Leaves out deleted logs, and offline ones, which have a finding of their own. */
    List<LogTrouble> troubles() {
        failures.values().removeIf(failure -> !failure.log.isOnline());
        return failures.values().stream()
                .map(failure ->
                        new LogTrouble(kind, failure.log.topicPartition().toString(), false, failure.reason))
                .toList();
    }
}
