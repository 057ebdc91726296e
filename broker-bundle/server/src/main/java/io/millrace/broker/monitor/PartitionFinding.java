package io.millrace.broker.monitor;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.health.HealthCheck.State;
import java.util.List;
import java.util.Optional;

/** One finding for any number of partitions with the same problem. */
final class PartitionFinding {

    private static final int MAX_LISTED = 5;

    private PartitionFinding() {}

    static Optional<Finding> of(String name, List<String> partitions, String advice) {
        if (partitions.isEmpty()) {
            return Optional.empty();
        }
        String listed = String.join(", ", partitions.subList(0, Math.min(MAX_LISTED, partitions.size())));
        String more = partitions.size() > MAX_LISTED ? " and " + (partitions.size() - MAX_LISTED) + " more" : "";
        return Optional.of(new Finding("partitions", name, State.DEGRADED, listed + more + ": " + advice));
    }
}
