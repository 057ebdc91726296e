package io.millrace.broker.metadata;

/**
 * Notified when this node gains or loses the leadership of a partition. Called by one thread at a time; must not block.
 */
public interface LeadershipListener {

    /** This node has become the leader. Clients may already be served. */
    void onElected(LedPartition led);

    /** This node is no longer the leader, and no longer serves clients. */
    void onResigned(LedPartition led);
}
