package io.millrace.broker.log.follow;

/**
 * Port: when records of a log are committed that others have, too. A log without one is the only copy, and what is on its disk is committed.
 * Thread-safe.
 */
public interface Commitment {

    /** Asked before a client's record is written that is to be committed. @throws org.apache.kafka.common.errors.NotEnoughReplicasException if that cannot be now */
    void check();

    /**
     * Whether the high watermark has reached all that consumers of former leaders may have read (KIP-207): before that nobody can tell them where the log ends.
     */
    boolean knowsEnd();

    /** Whether another replica should have every committed record, so that it can take over as the leader. */
    default boolean hasOtherCompleteReplica() {
        return false;
    }

    /** Records were appended, or were there already. @param awaited whether somebody will ask for them to be committed */
    void appended(boolean awaited);

    /**
     * Blocks until everything before the offset is committed.
     *
     * @throws org.apache.kafka.common.errors.NotLeaderOrFollowerException if the leadership ended before: then it is unknown what becomes of it
     */
    void await(long offset) throws InterruptedException;

    /**
     * Has {@code then} run, once, as soon as {@link #await} returns or throws at once.
     *
     * @param then run by any thread, maybe before this returns: quick, does not block
     * @return false if it does so already; then nothing is run
     */
    boolean whenCommitted(long offset, Runnable then);
}
