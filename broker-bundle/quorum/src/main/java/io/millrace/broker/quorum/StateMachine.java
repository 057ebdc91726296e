package io.millrace.broker.quorum;

import java.util.OptionalInt;

/**
 * The replicated state machine. Only the quorum thread calls it, in log order; {@link #restore} is also called by the
 * thread that opens the quorum, before the quorum thread starts. A call blocks the quorum, so it must never wait for
 * the quorum.
 */
public interface StateMachine {

    /**
     * Applies a committed entry. The effect must depend only on the entries so far. An entry can be delivered again
     * after thousands of others, if its proposer did not learn the result for that long; the duplicate must have no
     * effect.
     *
     * @return whether the entry was accepted, which must be the same on every member; the proposer gets this result
     * @throws RuntimeException if this member cannot apply the entry; it then leaves the quorum, because other members
     *     may have applied it
     */
    boolean apply(long index, byte[] entry);

    /** Serializes the applied state, so that the log can be compacted. */
    byte[] snapshot();

    /**
     * Replaces the current state with the snapshot.
     *
     * @param index the last index included in the snapshot
     */
    void restore(long index, byte[] snapshot);

    /**
     * Called when the leader or the term changes, and again when this node, as leader, has caught up. There is no
     * leader before the first call, which can happen before the method that opens the quorum returns.
     *
     * @param isLeader whether this node is the leader and has applied all entries committed before its term
     */
    void onLeaderChange(OptionalInt leaderNode, long term, boolean isLeader);
}
