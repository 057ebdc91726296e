package io.millrace.broker.monitor;

import io.millrace.api.health.HealthCheck;
import io.millrace.broker.log.clean.CleanerStatus;
import io.millrace.broker.log.clean.LogCleaner;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Says which logs cannot be compacted. One that can be is not worth a word. */
public record CleanerHealth(LogCleaner cleaner) implements HealthCheck {

    @Override
    public List<Finding> findings() {
        CleanerStatus status = cleaner.status();
        List<Finding> findings = new ArrayList<>();
        if (status.deadThreads() > 0) {
            findings.add(new Finding("log cleaner", "threads", State.FAILED, status.deadThreads() + " died; see the log, and restart the node to replace them"));
        }
        for (CleanerStatus.Uncleanable one : status.uncleanable()) {
            findings.add(new Finding("partition", one.partition().toString(), State.DEGRADED, "cannot be compacted and keeps growing: " + one.reason() + "; tried "
                    + one.failures() + (one.failures() == 1 ? " time" : " times") + ", next retry at " + Instant.ofEpochMilli(one.retryAt())));
        }
        return findings;
    }
}
