package io.millrace.api.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * This node's view of its cluster: membership, a replicated key-value store, and leader election for cluster-wide
 * roles ("duties"). Registered as a service together with the broker, also on a single node. Thread-safe.
 *
 * <p>A single node stores no values. Callers publish theirs when {@link #isShared} becomes true, which
 * {@link #onChange} reports.
 */
public interface Cluster {

    /** Whether the cluster has, or ever had, more than one node. Once true, it stays true. */
    boolean isShared();

    /** Returns all nodes, including this one, ordered by id. */
    List<ClusterNode> nodes();

    /**
     * Returns the replicated values of one kind, by name. Callers must not modify the arrays.
     *
     * @param kind a namespace such as {@code job}; its owner defines the format of the values
     */
    Map<String, byte[]> values(String kind);

    /**
     * Sets a replicated value. Blocks until the change is committed and visible on this node.
     *
     * @param value at most 1 MB; null removes it
     * @throws RuntimeException if the outcome is unknown because there is no quorum
     * @throws IllegalStateException on a single node
     */
    void put(String kind, String name, byte[] value);

    /**
     * Whether this node is the leader for a cluster-wide role. A role stays on its node while that node is live, and
     * fails over within seconds. A node that is partitioned from the others holds no role. The first call for a role
     * may return false; {@link #onChange} then reports the election.
     *
     * @param duty the role, such as {@code connect}
     */
    boolean has(String duty);

    /** Returns the leader for the role; null while there is none. */
    ClusterNode holder(String duty);

    /** Returns the ids of the nodes that keep their work: the live ones, and those whose lease has only just expired. */
    default Set<Integer> workerNodes() {
        return nodes().stream().filter(ClusterNode::live).map(ClusterNode::id).collect(Collectors.toSet());
    }

    /** Returns the ids of the nodes that are in maintenance or being decommissioned. Work should move off them. */
    default Set<Integer> drainingNodes() {
        return Set.of();
    }

    /** Returns the roles that have been requested. */
    default Set<String> duties() {
        return Set.of();
    }

    /** Returns the assignment of connector tasks to nodes; empty if this cluster cannot run connectors. */
    default Optional<SharedWork> sharedWork() {
        return Optional.empty();
    }

    /** Returns a replication summary. Scans every partition. */
    default Replication replication() {
        return Replication.UNKNOWN;
    }

    /** Returns up to {@code limit} under-replicated partitions, ordered by topic and partition. */
    default List<Lagging> lagging(int limit) {
        return List.of();
    }

    /**
     * Registers a listener that runs after any state of this interface changes. Changes may be coalesced. All
     * listeners share one thread, so a slow listener delays the others.
     *
     * @return a handle that unregisters the listener
     */
    Subscription onChange(Runnable listener);

    /** A listener registration. {@link #close} never fails. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
