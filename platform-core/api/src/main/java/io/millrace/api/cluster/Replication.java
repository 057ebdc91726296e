package io.millrace.api.cluster;

import java.util.Map;
import java.util.Set;

/**
 * A summary of partition leadership and replica health in a cluster. Immutable.
 *
 * @param partitions the total number of partitions
 * @param leads      the leader count by node id; nodes that lead no partition may be absent
 * @param lacking    the number of under-replicated partitions
 * @param leaderless the number of offline partitions
 * @param awaited    the nodes that hold the data of the offline partitions, which get a leader when these return
 */
public record Replication(
        int partitions, Map<Integer, Integer> leads, int lacking, int leaderless, Set<Integer> awaited) {

    static final Replication UNKNOWN = new Replication(0, Map.of(), 0, 0, Set.of());

    public Replication {
        leads = Map.copyOf(leads);
        awaited = Set.copyOf(awaited);
    }
}
