package io.millrace.broker.replica;

/** Port: the state of a log that replication needs. */
public interface ReplicaLog {

    long startOffset();

    /** Returns the log end offset. */
    long endOffset();

    /** Returns the offset up to which the log is on stable storage. */
    long journaledEnd();

    /**
     * Returns the leader epoch of the last record, or a later one in which this node led without writing; -1 if
     * unknown.
     */
    int latestEpoch();

    /**
     * Returns the largest leader epoch up to {@code epoch} and its end offset (KIP-101); {@code (-1, -1)} if the log
     * has only earlier epochs.
     */
    EpochEnd endOfEpoch(int epoch);
}
