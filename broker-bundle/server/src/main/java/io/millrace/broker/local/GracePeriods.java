package io.millrace.broker.local;

import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.metadata.ClusterNodes;
import io.millrace.broker.metadata.NodeImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides which nodes keep their tasks and roles: the live ones, and for {@link LeaseTimes#WORK_GRACE_MS} those that
 * were just fenced. Times are monotonic milliseconds. Confined to one thread at a time.
 */
final class GracePeriods {

    private record Incarnation(int node, long epoch) {}

    private Set<Incarnation> live = Set.of();
    private final Map<Incarnation, Long> endsAt = new HashMap<>();

    /** Returns the nodes whose grace period starts now. A node that was never seen live gets none. */
    List<NodeImage> observe(ClusterNodes nodes, long now) {
        List<NodeImage> started = new ArrayList<>();
        Set<Incarnation> nowLive = new HashSet<>();
        Set<Incarnation> fenced = new HashSet<>();
        for (NodeImage node : nodes.all()) {
            Incarnation incarnation = new Incarnation(node.id(), node.epoch());
            (node.fenced() ? fenced : nowLive).add(incarnation);
            if (node.fenced() && live.contains(incarnation)) {
                endsAt.put(incarnation, now + LeaseTimes.WORK_GRACE_MS);
                started.add(node);
            }
        }
        live = nowLive;
        endsAt.entrySet().removeIf(grace -> !fenced.contains(grace.getKey()) || grace.getValue() <= now);
        return started;
    }

    /** Ends a grace period early, because the process is known to be dead. */
    void end(NodeImage node) {
        endsAt.remove(new Incarnation(node.id(), node.epoch()));
    }

    /** Returns the ids of the nodes that keep their work, as of the last {@link #observe}. */
    Set<Integer> workers() {
        Set<Integer> ids = new HashSet<>();
        live.forEach(incarnation -> ids.add(incarnation.node));
        endsAt.keySet().forEach(incarnation -> ids.add(incarnation.node));
        return ids;
    }
}
