package io.millrace.broker.quorum;

import java.util.OptionalInt;

/**
 * Port: what the entries mean. Called by the quorum's thread only, in the log's order; {@link #restore} also by the thread that opens the quorum, before
 * the other one starts. While a call lasts the quorum stands still, so none may wait for anything that the quorum does.
 */
public interface Machine {

    /**
     * What it does depends on the entries so far and on nothing else. An entry can come again after thousands of others, if whoever proposed it did not hear
     * of the first time for so long; then it is to have no effect.
     *
     * @return whether the entry was in force or refused, the same on every member; told to who proposed it
     * @throws RuntimeException if this member cannot apply it; the member then leaves the quorum, since others may have applied it
     */
    boolean apply(long index, byte[] entry);

    /** All that was applied, so that the entries are not needed any more. */
    byte[] snapshot();

    /**
     * Begins again with that state, whatever was applied before.
     *
     * @param index of the last entry that is in it
     */
    void restore(long index, byte[] snapshot);

    /**
     * Another leader, another term, or none; and once more when this node, which leads, has caught up. Until the first call there is none, and the first one
     * can come before the method that opens the quorum has returned.
     *
     * @param leading whether this node leads and has applied everything that was committed before its term
     */
    void led(OptionalInt leaderNode, long term, boolean leading);
}
