package io.millrace.broker.log.follow;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/** The state and operations that a log needs as one of several replicas. Thread-safe. */
public interface ReplicaStorage {

    /** The high watermark that the last process stored, at most the log's end; 0 if there is none. */
    long checkpointedHighWatermark();

    /** While set, compaction keeps tombstones and transaction markers, because another replica has yet to copy them. */
    void retainTombstones(boolean retain);

    /** Whether compaction, here or on a replica from which this one has copied, may have removed records. */
    boolean mayHaveBeenCompacted();

    /** Whether the cleanup policy includes compaction, or this log was compacted under an earlier one. */
    boolean isOrWasCompacted();

    /** The base offset of the first missing or short segment that may have had records at or after the offset. */
    OptionalLong lostSegmentFrom(long offset);

    /** The first offset from which records may be missing or corrupt; empty if no damage is known. */
    OptionalLong damagedFrom();

    /** The offset after the last missing or short segment, up to which deleting records removes every gap. */
    OptionalLong gapsEnd();

    /** Marks the log as damaged: it must be copied again from that offset on. */
    void markDamaged(long offset);

    /** Sets the listener that runs whenever damage is found. It must not block. */
    void onDamage(Runnable listener);

    /**
     * Checks the CRCs of the batches from that offset on, and marks the log as damaged if one is wrong.
     *
     * @return what was checked; no bytes if there are no more records or the first batch is corrupt
     */
    Verified verify(long offset, int maxBytes);

    /** @param nextOffset the offset after the last batch that was checked */
    record Verified(long nextOffset, int bytes) {}

    /**
     * Truncates the log to before the damage, so that it can follow a leader from there. The removed segments are kept
     * until {@link #repaired}. Only for a replica that the controller does not rely on for any record.
     *
     * @throws org.apache.kafka.common.errors.KafkaStorageException if that is not possible now
     */
    void truncateDamage();

    /** The replica is in sync, so the segments that {@link #truncateDamage} kept are deleted, unless it lacks their records. */
    void repaired();

    /**
     * Empties the log and restarts it with that state. Durable on return. After a crash the log has the state, or ends
     * no later than it did before.
     *
     * @param state of an offset after the log's end
     * @throws org.apache.kafka.common.KafkaException if the state is invalid, or cannot be written now
     */
    void restartWith(LogState state);

    /** Whether the log is empty, and knows nothing of the producers before its start. */
    boolean lacksState();

    /**
     * Copies the records from that offset on into files that the log never reads or deletes.
     *
     * @throws org.apache.kafka.common.errors.KafkaStorageException if they cannot be written
     */
    List<Path> copyFrom(long offset);
}
