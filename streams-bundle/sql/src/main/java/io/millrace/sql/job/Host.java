package io.millrace.sql.job;

import io.millrace.api.broker.Identity;
import io.millrace.sql.epoch.Epochs;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.RelationName;
import java.util.Optional;

/** What the job of a view needs of its node. Thread-safe. */
public interface Host {

    StateSpace space();

    Epochs epochs();

    /** Returns a reader for the schemas that the principal may see; null stands for the platform. */
    RegistryJson registry(Identity principal);

    /** Returns the table of a database source that the job reads with this format, if any. */
    default Optional<RelationName> databaseTable(ViewJob job, TopicFormat format) {
        return Optional.empty();
    }

    /** Returns the key of the job's results in the epoch log: the id of its topic, unless other sinks may share that. */
    default String resultKey(ViewJob job) {
        return epochs().id(job.dataflow().output().topic());
    }

    /** Returns how to repair a topic that has lost rows, and then its readers, if its owner can write the rows again. */
    default Optional<String> refillAdvice(String topic) {
        return Optional.empty();
    }

    /** Returns why the job must wait: its creator may no longer run it, or a table that it reads has changed. */
    Optional<String> denial(ViewJob job);

    /**
     * After how many records of a transaction the watermark moves. A transaction can cover hours of a backlog, and the
     * state would hold all of their windows.
     */
    default int advanceRecords() {
        return 5_000;
    }
}
