package io.millrace.broker.balance;

import io.millrace.broker.balance.Layout.Node;
import io.millrace.broker.balance.Layout.Partition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Equalizes the number of preferred leaders by reordering replicas, which copies no data. If two nodes share no
 * partition, leadership is passed along the shortest chain of nodes between them (an augmenting path).
 */
final class LeaderPlanner {

    /** Each leader change makes clients refresh their metadata. */
    private static final int MAX_CHANGES = 1_000;

    private final Layout layout;
    /** By preferred leader and follower, the partitions in which the two can swap. */
    private final Map<Node, Map<Node, Deque<Partition>>> shared = new HashMap<>();

    private LeaderPlanner(Layout layout) {
        this.layout = layout;
        for (Partition partition : layout.partitions) {
            for (int i = 1; partition.isMovable && i < partition.replicas.length; i++) {
                shared.computeIfAbsent(partition.replicas[0], _ -> new HashMap<>())
                        .computeIfAbsent(partition.replicas[i], _ -> new ArrayDeque<>())
                        .add(partition);
            }
        }
    }

    static void equalize(Layout layout) {
        var counts =
                layout.targets.stream().mapToInt(node -> node.preferredLeaders).summaryStatistics();
        if (counts.getMax() - counts.getMin() < 2) {
            return;
        }
        LeaderPlanner planner = new LeaderPlanner(layout);
        List<Node> sources = new ArrayList<>(layout.targets);
        while (!sources.isEmpty() && layout.changed.size() < MAX_CHANGES) {
            Node busiest = sources.stream()
                    .max(Comparator.comparingInt(node -> node.preferredLeaders))
                    .orElseThrow();
            if (!planner.relieve(busiest)) {
                sources.remove(busiest);
            }
        }
    }

    /** Passes one leadership on to a node that has at least two fewer. Returns false if none can be reached. */
    private boolean relieve(Node source) {
        Map<Node, Node> reachedFrom = new HashMap<>(Map.of(source, source));
        List<Node> frontier = List.of(source);
        while (!frontier.isEmpty()) {
            List<Node> next = new ArrayList<>();
            for (Node from : frontier) {
                for (Node to : layout.targets) {
                    if (!reachedFrom.containsKey(to) && swappable(from, to) != null) {
                        reachedFrom.put(to, from);
                        next.add(to);
                    }
                }
            }
            Node sink = next.stream()
                    .min(Comparator.comparingInt(node -> node.preferredLeaders))
                    .orElse(source);
            if (source.preferredLeaders - sink.preferredLeaders >= 2) {
                for (Node to = sink; to != source; to = reachedFrom.get(to)) {
                    layout.prefer(swappable(reachedFrom.get(to), to), to);
                }
                return true;
            }
            frontier = next;
        }
        return false;
    }

    /** Returns null if there is no such partition. */
    private Partition swappable(Node leader, Node follower) {
        Deque<Partition> partitions = shared.getOrDefault(leader, Map.of()).get(follower);
        while (partitions != null && !partitions.isEmpty() && !partitions.peek().isMovable) {
            partitions.remove();
        }
        return partitions == null ? null : partitions.peek();
    }
}
