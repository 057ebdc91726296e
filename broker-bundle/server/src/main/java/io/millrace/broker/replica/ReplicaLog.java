package io.millrace.broker.replica;

/** Port: what a replica must know of its log. */
public interface ReplicaLog {

    long startOffset();

    /** Offset behind the last record. */
    long endOffset();

    /** How much is on stable storage. */
    long journaledEnd();

    /** Of the last record, or of a leadership of this node that wrote none; -1 if nothing is known. */
    int latestEpoch();

    /** Largest epoch at most {@code epoch}, and where the next one begins (KIP-101); {@code (-1, -1)} if the log knows only earlier ones. */
    EpochEnd endOfEpoch(int epoch);
}
