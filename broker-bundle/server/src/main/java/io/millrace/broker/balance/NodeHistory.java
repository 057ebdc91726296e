package io.millrace.broker.balance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeMode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks how long each node has been in its state. A new controller starts with an empty history, so a failover can
 * delay healing but never hasten it. Confined to one thread at a time.
 */
public final class NodeHistory {

    /** A job that is defined only by a file on a node never leaves it, so the wait is bounded. */
    private static final long JOB_HANDOVER_MILLIS = 120_000;

    /** The kind of the values that list, per stream job, the node of each shard. */
    private static final String JOB_PLACES = "job-places";

    /** A restart changes the broker epoch even if no observation saw the node offline. */
    private record State(long epoch, boolean fenced, NodeMode mode) {}

    private record Since(State state, long time) {}

    private Map<Integer, Since> nodes = Map.of();

    /**
     * Records the nodes' current states, and returns the conditions that follow from them.
     *
     * @param now monotonic time in milliseconds
     */
    public Conditions observe(ClusterImage image, Set<Integer> voters, BalancerSettings settings, long now) {
        Map<Integer, Since> next = new HashMap<>();
        Set<Integer> absent = new HashSet<>();
        Set<Integer> dead = new HashSet<>();
        Set<Integer> needed = new HashSet<>(voters);
        boolean isStable = true;
        for (NodeImage node : image.nodes().all()) {
            State state = new State(node.epoch(), node.fenced(), NodeMode.of(image, node.id()));
            Since known = nodes.get(node.id());
            Since since = known != null && known.state.equals(state) ? known : new Since(state, now);
            next.put(node.id(), since);
            long age = now - since.time;
            isStable &= age >= settings.delayMs();
            if (state.fenced && age >= settings.delayMs()) {
                absent.add(node.id());
            }
            if (state.fenced
                    && state.mode != NodeMode.MAINTENANCE
                    && settings.healAfterMs() >= 0
                    && age >= settings.healAfterMs()) {
                absent.add(node.id());
                dead.add(node.id());
            }
            if (!state.fenced
                    && state.mode == NodeMode.DECOMMISSIONING
                    && age < JOB_HANDOVER_MILLIS
                    && runsJobs(image, node.id())) {
                needed.add(node.id());
            }
        }
        nodes = next;
        return new Conditions(settings.enabled() && isStable, absent, dead, needed);
    }

    static boolean runsJobs(ClusterImage image, int node) {
        return image.values().of(JOB_PLACES).values().stream()
                .anyMatch(
                        places -> List.of(new String(places, UTF_8).split(",")).contains(Integer.toString(node)));
    }
}
