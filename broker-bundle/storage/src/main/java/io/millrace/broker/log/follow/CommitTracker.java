package io.millrace.broker.log.follow;

/**
 * Port: decides when the records of a replicated log are committed. A log without one is the only copy, and its records
 * are committed once they are on disk. Thread-safe.
 */
public interface CommitTracker {

    /**
     * Called before a client's record with {@code acks=all} is written.
     *
     * @throws org.apache.kafka.common.errors.NotEnoughReplicasException if the ISR is too small
     */
    void checkMinIsr();

    /**
     * Whether the high watermark covers all that consumers may have read from previous leaders (KIP-207). Until then,
     * the latest offset must not be returned to them.
     */
    boolean isLatestOffsetKnown();

    /** Whether another replica should have every committed record, so that it can take over as the leader. */
    default boolean hasOtherCompleteReplica() {
        return false;
    }

    /**
     * Called after an append, even of duplicates.
     *
     * @param awaited whether a producer will wait for the records to be committed
     */
    void appended(boolean awaited);

    /** Called after the start offset of a tiered log has moved. Its followers have no retention of their own. */
    default void startMoved() {}

    /**
     * Blocks until everything before the offset is committed.
     *
     * @throws org.apache.kafka.common.errors.NotLeaderOrFollowerException if leadership ends first; the records may or
     *     may not survive
     */
    void await(long offset) throws InterruptedException;

    /**
     * Runs a callback once, as soon as {@link #await} would no longer block.
     *
     * @param callback runs on any thread, possibly before this method returns; must be quick and must not block
     * @return false if {@link #await} already would not block; the callback is then not run
     */
    boolean whenCommitted(long offset, Runnable callback);
}
