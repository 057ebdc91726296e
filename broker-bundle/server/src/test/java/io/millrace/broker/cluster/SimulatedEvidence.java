package io.millrace.broker.cluster;

import io.millrace.broker.control.Registration.LogCondition;
import io.millrace.broker.control.StorageReport;
import io.millrace.broker.log.LogStore;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;

/** Gives a simulation the steps of a registration that {@link Cluster} performs on the real {@link StorageEvidence}. */
public final class SimulatedEvidence {

    private final StorageEvidence evidence;
    private boolean isRegistering;

    public SimulatedEvidence(Path dataDirectory, LogStore store) {
        evidence = new StorageEvidence(dataDirectory, store);
        evidence.recordRecovery();
    }

    public LogCondition logCondition() {
        return evidence.logCondition();
    }

    public StorageReport report(Uuid incarnation) {
        if (!isRegistering) {
            evidence.registering(incarnation);
            isRegistering = true;
        }
        return evidence.report();
    }

    public void registered(Uuid incarnation) {
        isRegistering = false;
        evidence.registered(incarnation);
    }
}
