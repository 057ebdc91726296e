package io.millrace.broker.balance;

import java.util.Set;

/**
 * What the balancer must know besides the metadata.
 *
 * @param balancingDue whether automatic balancing is enabled and the nodes have been stable for long enough
 * @param absent the nodes that have been offline for longer than a restart takes
 * @param dead the nodes that have been offline for so long that their replicas and votes go to other nodes
 * @param needed the nodes that must not be unregistered yet, because they vote or run stream jobs
 */
public record Conditions(boolean balancingDue, Set<Integer> absent, Set<Integer> dead, Set<Integer> needed) {

    public static final Conditions NONE = new Conditions(false, Set.of(), Set.of(), Set.of());

    public Conditions {
        absent = Set.copyOf(absent);
        dead = Set.copyOf(dead);
        needed = Set.copyOf(needed);
    }
}
