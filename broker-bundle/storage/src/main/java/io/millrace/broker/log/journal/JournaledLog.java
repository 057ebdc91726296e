package io.millrace.broker.log.journal;

import org.apache.kafka.common.Uuid;

/** A log whose records may be durable in the journal before they are in its segments. Thread-safe. */
public interface JournaledLog {

    Uuid topicId();

    int partition();

    /** Returns whether the records before the offset can leave the journal: they are synced, truncated or deleted. */
    boolean isSynced(long offset);

    /** Syncs the segments, and blocks for that. After a failure the log is offline and {@link #isSynced} stays false. */
    void sync();
}
