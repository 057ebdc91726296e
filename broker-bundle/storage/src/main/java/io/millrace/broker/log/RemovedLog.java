package io.millrace.broker.log;

import io.millrace.broker.log.journal.JournaledLog;
import org.apache.kafka.common.Uuid;

/** Names a log that has left its directory, so that the journal can drop its records. */
record RemovedLog(Uuid topicId, int partition) implements JournaledLog {

    @Override
    public boolean isSynced(long offset) {
        return true;
    }

    @Override
    public void sync() {
        // It has no files.
    }
}
