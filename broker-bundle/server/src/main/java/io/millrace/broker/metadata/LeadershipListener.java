package io.millrace.broker.metadata;

/** Hears which partitions this node leads. Called by one thread at a time, which is not to be kept. */
public interface LeadershipListener {

    /** Clients may be served already. */
    void began(LedPartition led);

    /** Clients are not served any more. */
    void ended(LedPartition led);
}
