package io.millrace.sql.job;

import io.millrace.api.broker.Identity;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.state.StateSpace;
import java.util.Optional;

/** What the job of a view needs of its node. Thread-safe. */
public interface Host {

    StateSpace space();

    /** Returns a reader for the schemas that the principal may see; null stands for the platform. */
    RegistryJson registry(Identity principal);

    /** Returns why the job's creator may no longer run it, or empty if it may. */
    Optional<String> denial(ViewJob job);

    /**
     * After how many records of a transaction the watermark moves. A transaction can cover hours of a backlog, and the
     * state would hold all of their windows.
     */
    default int advanceRecords() {
        return 5_000;
    }
}
