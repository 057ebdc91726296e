package io.millrace.api.cluster;

import java.util.Map;
import java.util.Set;

/**
 * Assigns tasks ("parts") to nodes, each task to one node at a time. The leader declares the tasks, and every node runs
 * those assigned to it. {@link Cluster#onChange} reports changes. Thread-safe and non-blocking.
 */
public interface SharedWork {

    /**
     * One task.
     *
     * @param work    the name of the work that the task belongs to, such as a connector
     * @param version the work's generation; a task starts only after all tasks of other generations have stopped
     * @param number  the task number, from 0
     */
    record Part(String work, long version, int number) {}

    /** Whether tasks may run on any node. If not, the leader runs all of them. Once true, it stays true. */
    default boolean isSpread() {
        return true;
    }

    /** Declares the tasks to run. Only the leader's call counts; until then all nodes keep their current tasks. */
    void plan(Set<Part> parts);

    /** Returns this node's current assignment; empty while it cannot reach the other nodes. */
    Set<Part> own();

    /** Reports the tasks running on this node. A revoked task starts elsewhere only after it is absent here. */
    void does(Set<Part> parts);

    /** Returns the node id that each task is assigned to. Only the leader knows the full assignment. */
    Map<Part, Integer> places();
}
