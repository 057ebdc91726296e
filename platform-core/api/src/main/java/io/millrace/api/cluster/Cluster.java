package io.millrace.api.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The cluster of this node, which may be of one node. Registered as a service together with the broker. Thread-safe.
 *
 * <p>A node that is alone keeps no values: who has something to share does so when {@link #isShared} becomes true, which {@link #onChange} tells.
 */
public interface Cluster {

    /** Whether there are, or were, other nodes. Never becomes false again. */
    boolean isShared();

    /** This one among them, by id. */
    List<ClusterNode> nodes();

    /**
     * What all nodes have under that kind, by name. The arrays are not to be changed.
     *
     * @param kind such as {@code job}; whoever uses it knows what the values mean
     */
    Map<String, byte[]> values(String kind);

    /**
     * Sets a value; blocks until all nodes have agreed and this one sees it.
     *
     * @param value at most 1 MB; null removes it
     * @throws RuntimeException if it is unknown whether it is or will be there: too few nodes are
     * @throws IllegalStateException if this node is alone
     */
    void put(String kind, String name, byte[] value);

    /**
     * Whether this node is the one that does what is to be done once in the cluster. A duty stays where it is as long as its node is there; when that dies,
     * another node has it within seconds. A node that is cut off from the others has none. Who asks for the first time may be told no, and then is told of
     * the change.
     *
     * @param duty such as {@code connect}
     */
    boolean has(String duty);

    /** The node that has the duty; null as long as nobody has. */
    ClusterNode holder(String duty);

    /** Those that somebody has asked for. */
    default Set<String> duties() {
        return Set.of();
    }

    /** How the nodes divide the tasks of connectors; empty if all of them run on the node that has the duty. */
    default Optional<SharedWork> sharedWork() {
        return Optional.empty();
    }

    /** Looks at every partition. */
    default Replication replication() {
        return Replication.UNKNOWN;
    }

    /** The first so many of the partitions that {@link Replication#lacking} counts, by topic and number. */
    default List<Lagging> lagging(int most) {
        return List.of();
    }

    /**
     * Has {@code changed} run after each change of what this interface tells; changes that come at once may be told once. Called by one thread, which
     * others wait for, too.
     *
     * @return to be closed by who does not want to know any more
     */
    Subscription onChange(Runnable changed);

    /** Ends with {@link #close}, which never fails. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
